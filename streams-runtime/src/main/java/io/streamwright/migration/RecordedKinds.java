package io.streamwright.migration;

import static java.util.Objects.requireNonNull;

import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.StateDescription;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.RowFormat;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.StoreRole;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Tells the kind of a recorded store or topic. This is the only place that guesses: earlier releases recorded no kind or a coarser one,
 * so for their records it follows from the name and the rows.
 */
public final class RecordedKinds {
    private static final Pattern OF_UNMATCHED =
            Pattern.compile("(KSTREAM-OUTERSHARED-\\d{10}|.+-(left|outer)-shared-join)-store");
    private static final Pattern OF_SUBSCRIPTIONS =
            Pattern.compile("KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-\\d{10}|.+-subscription-store");

    private static final Pattern OF_REQUESTS = Pattern.compile("(?i).+subscription-registration(-\\d+)?-topic");
    private static final Pattern OF_RESPONSES = Pattern.compile("(?i).+subscription-response(-\\d+)?-topic");

    private static final Pattern OF_DELAYED = Pattern.compile("(?s).*[0-9a-f]{16}");

    /** The length of a timer's type and due time. */
    private static final int DUE_BYTES = 1 + Long.BYTES;

    private RecordedKinds() {}

    /**
     * Returns the kind of a store.
     *
     * @param firstRows some of its rows, without tombstones; they decide if the kind is not recorded
     */
    public static RowKind of(String name, StateDescription store, List<LogRecord> firstRows) {
        Optional<Partitioning> recorded = store.partitioning();
        if (recorded.isPresent() && recorded.get().isDeclared()) {
            return recorded.get().kind();
        }
        RowKind kind = recorded.map(Partitioning::kind).orElseGet(() -> switch (store.shape()) {
            case StoreRole.KEY_VALUE_STORE -> ofKeyValues(name, store.serdes(), firstRows);
            case StoreRole.VERSIONED_STORE -> RowKind.VERSIONS;
            case StoreRole.SUPPRESSION_BUFFER -> RowKind.SUPPRESSED;
            case StoreRole.JOIN_BUFFER -> RowKind.JOIN_BUFFER;
            default -> store.shape().startsWith("session") ? RowKind.SESSIONS : RowKind.WINDOWS;
        });
        return kind == RowKind.TIMERS
                        && name.endsWith("-timers")
                        && firstRows.stream().filter(RowFormat::hasPayload).allMatch(RecordedKinds::isDelayed)
                ? RowKind.DELAYED
                : kind;
    }

    /** Returns the kind of a repartition topic; empty if its rows may be either records or the updates of a grouped table. */
    public static Optional<RowKind> ofTopic(String topic, StateDescription record, List<LogRecord> firstRows) {
        Optional<RowKind> declared =
                record.partitioning().filter(Partitioning::isDeclared).map(Partitioning::kind);

        if (declared.isPresent()) {
            return declared;
        }
        if (hasSubscriptions(topic) || hasResponses(topic)) {
            return Optional.of(hasResponses(topic) ? RowKind.RESPONSES : RowKind.REQUESTS);
        }
        if (topic.endsWith(SinkDefinition.TOPIC_SUFFIX)) {
            boolean isShared = firstRows.stream()
                    .anyMatch(row -> !new RowFormat(RowKind.SINKS).partOf(row).isEmpty());
            return Optional.of(isShared ? RowKind.SINKS : RowKind.RECORDS);
        }
        if (topic.endsWith("-combined-repartition")) {
            return Optional.of(RowKind.COMBINED);
        }
        boolean haveFlags = !firstRows.isEmpty()
                && firstRows.stream()
                        .map(row -> requireNonNull(row.value()))
                        .allMatch(value -> hasByte(value, value.length - 1, 0, 5));
        return haveFlags ? Optional.empty() : Optional.of(RowKind.RECORDS);
    }

    public static boolean hasSubscriptions(String topic) {
        return OF_REQUESTS.matcher(topic).matches();
    }

    /** Returns whether a topic has the responses of a foreign-key join, whose keys are those of its left table. */
    public static boolean hasResponses(String topic) {
        return OF_RESPONSES.matcher(topic).matches();
    }

    /** Returns whether a table passes the headers of a row to its serdes. */
    public static boolean hasHeaders(StateDescription store, RowFormat format, LogRecord row) {
        return store.partitioning().filter(Partitioning::isDeclared).isPresent()
                ? store.serdes().hasHeaders()
                : format.hasPlainValues()
                        && Arrays.stream(row.headers())
                                .anyMatch(header -> !header.key().startsWith("streamwright."));
    }

    /** Returns the kinds that a store may be of. If there are several, {@link #allows} decides. */
    public static List<RowKind> candidates(String name, StateDescription store) {
        RowKind kind = of(name, store, List.of());
        return store.partitioning().isEmpty() && (kind == RowKind.TABLE || kind == RowKind.CALLS)
                ? List.of(kind, RowKind.TIMERS)
                : List.of(kind);
    }

    private static RowKind ofKeyValues(String name, RecordedSerdes serdes, List<LogRecord> rows) {
        // The library's own stores have these key serdes.
        boolean mayHaveBytes =
                serdes.accepted().isEmpty() || serdes.type("key.type").equals("Bytes");
        boolean mayHaveNumbers = serdes.accepted().isEmpty()
                || (serdes.type("key.type").equals("Integer")
                        && serdes.type("value.type").equals("ByteArray"));
        if (mayHaveBytes && OF_UNMATCHED.matcher(name).matches()) {
            return RowKind.UNMATCHED;
        }
        if (mayHaveBytes && OF_SUBSCRIPTIONS.matcher(name).matches()) {
            return RowKind.SUBSCRIPTIONS;
        }
        if (mayHaveNumbers && name.endsWith("-pending") && areAll(rows, RowKind.CALLS)) {
            return RowKind.CALLS;
        }
        return mayHaveBytes && !rows.isEmpty() && areAll(rows, RowKind.TIMERS) ? RowKind.TIMERS : RowKind.TABLE;
    }

    private static boolean areAll(List<LogRecord> rows, RowKind kind) {
        return rows.stream().allMatch(row -> canHave(kind, requireNonNull(row.key()), requireNonNull(row.value())));
    }

    /** Returns whether a record leaves a store to be of one of its {@link #candidates}. No record refutes a kind that is on record. */
    public static boolean allows(StateDescription store, RowKind kind, LogRecord row) {
        byte[] key = row.key();
        byte[] value = row.value();
        return store.partitioning().isPresent() || key == null || value == null || canHave(kind, key, value);
    }

    /** Returns whether a store of a kind can have a record. {@code NumberedRows} and {@code StoredTimers} have the formats. */
    private static boolean canHave(RowKind kind, byte[] key, byte[] value) {
        if (kind.hasTimers()) {
            return hasByte(key, 0, 0, 0)
                    ? key.length > Integer.BYTES && value.length == DUE_BYTES && hasByte(value, 0, 1, 2)
                    : hasByte(key, 0, 1, 2) && (key.length == 1 || key.length >= DUE_BYTES + Integer.BYTES);
        }
        return kind != RowKind.CALLS || (key.length == Integer.BYTES && hasByte(value, 0, 0, 5));
    }

    /** The timer of a delayed record is named by a number, and its payload has a timestamp, a value and headers. */
    private static boolean isDelayed(LogRecord timer) {
        byte[] value = requireNonNull(timer.value());
        int room = value.length - DUE_BYTES - 2 * Integer.BYTES;
        return room >= 0
                && ByteBuffer.wrap(value).getInt(DUE_BYTES) <= room
                && OF_DELAYED
                        .matcher(new String(requireNonNull(timer.key()), StandardCharsets.ISO_8859_1))
                        .matches();
    }

    private static boolean hasByte(byte[] bytes, int index, int min, int max) {
        return bytes.length > 0 && bytes[index] >= min && bytes[index] <= max;
    }
}
