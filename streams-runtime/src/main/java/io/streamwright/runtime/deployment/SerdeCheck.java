package io.streamwright.runtime.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import io.streamwright.DslStoreFormat;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.deployment.RoundTrips.Finding;
import io.streamwright.state.OperatorRows;
import io.streamwright.state.StoreSpec;
import io.streamwright.store.buffer.BufferedUpdate;
import io.streamwright.topology.WindowSuffix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a store's serdes read its rows as they were meant. Kafka's own serdes are compared by type, since most of them
 * read any bytes. All others make {@link RoundTrips} with the latest rows.
 *
 * <p>Only the deployment that causes a finding is refused. Old rows stay, so the findings with which the application has
 * run are recorded. Confined to the lock of the {@link DeploymentCheck}.
 */
final class SerdeCheck {
    private static final Pattern OF_KAFKA =
            Pattern.compile("org\\.apache\\.kafka\\.common\\.serialization\\.(?!List)(\\w+)Serializer");
    private static final Set<String> TEXT_TYPES = Set.of("String", "UUID");

    private final LogClient log;
    private final Supplier<@Nullable Serde<?>> defaultKeys;
    private final Supplier<@Nullable Serde<?>> defaultValues;
    private final Map<String, Collection<Finding>> sampled = new HashMap<>();

    /** What to record if the application starts, and what to report. */
    record Result(RecordedSerdes serdes, Optional<String> conflict, List<String> warnings) {}

    SerdeCheck(LogClient log, StreamsConfig config) {
        this.log = log;
        this.defaultKeys = Suppliers.<@Nullable Serde<?>>memoize(config::defaultKeySerde);
        this.defaultValues = Suppliers.<@Nullable Serde<?>>memoize(config::defaultValueSerde);
    }

    /**
     * Checks one store.
     *
     * @param before null if no earlier run has described the store
     * @param hasChangelog whether a changelog of its own exists, with rows of this kind of store
     */
    Result check(DeclaredStore store, @Nullable StoreRecord before, boolean hasChangelog) {
        StoreSpec<?> spec = store.spec();
        Serde<?> keys = spec.keySerde() == null ? defaultKeys.get() : spec.keySerde();
        Serde<?> given = spec.valueSerde() instanceof OperatorRows.Holding rows ? rows.values() : spec.valueSerde();
        Serde<?> values = given == null ? defaultValues.get() : given;
        if (keys == null || values == null) {
            return new Result(RecordedSerdes.UNKNOWN, Optional.empty(), List.of());
        }
        RecordedSerdes old = before == null ? RecordedSerdes.UNKNOWN : before.serdes();
        String keyType = typeOf(keys);
        String valueType = typeOf(values);
        boolean isUnchanged = !keyType.isEmpty()
                && !valueType.isEmpty()
                && (old.accepted().isEmpty() || (keyType.equals(old.keyType()) && valueType.equals(old.valueType())));
        Collection<Finding> findings = hasChangelog && !isUnchanged
                ? sampled.computeIfAbsent(store.spec().name(), any -> sample(store, keys, values))
                : List.of();

        List<String> conflicts = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        changedType("keys", old.keyType(), keyType).ifPresent(conflicts::add);
        changedType("values", old.valueType(), valueType).ifPresent(conflicts::add);
        Set<String> accepted = new HashSet<>(old.accepted().orElse(Set.of()));
        if (hasChangelog && findings.isEmpty()) {
            // These name no field, so an old one would hide the next.
            accepted.removeAll(Set.of(idOf("keys"), idOf("values")));
        }
        for (Finding finding : findings) {
            if (accepted.add(idOf(finding.subject()))) {
                // Without a record, the application may have run with it for years.
                (finding.isHarmful() && old.accepted().isPresent() ? conflicts : warnings).add(finding.text());
            }
        }
        return new Result(
                new RecordedSerdes(keyType, valueType, WindowSuffix.of(keys.serializer()), Optional.of(accepted)),
                conflicts.stream().reduce((first, next) -> first + ". Also, " + next),
                warnings);
    }

    private static String idOf(String subject) {
        return Hashing.crc32c().hashString(subject, UTF_8).toString();
    }

    private static String typeOf(Serde<?> serde) {
        Serializer<?> serializer = serde.serializer();
        Matcher name =
                OF_KAFKA.matcher(serializer == null ? "" : serializer.getClass().getName());
        return name.matches() ? name.group(1) : "";
    }

    private static Optional<String> changedType(String part, String before, String now) {
        boolean mayFit = before.equals(now)
                || TEXT_TYPES.containsAll(List.of(before, now))
                || Stream.of(before, now).anyMatch(type -> type.isEmpty() || type.startsWith("Byte"));
        return mayFit
                ? Optional.empty()
                : Optional.of("its " + part + " were written as " + before + " and would be read as " + now
                        + ". Keep the former serde, or convert the store in a savepoint");
    }

    private Collection<Finding> sample(DeclaredStore store, Serde<?> keys, Serde<?> values) {
        RowKind kind = store.partitioning().kind();
        OperatorRows.Holding holding = store.spec().valueSerde() instanceof OperatorRows.Holding rows ? rows : null;
        var trips =
                new RoundTrips(store.topic(), holding != null || store.spec().format() == DslStoreFormat.HEADERS);
        for (LogRecord row : kind.hasUserValues() || kind == RowKind.JOIN_BUFFER || holding != null
                ? ChangelogSample.of(log, store.topic())
                : List.<LogRecord>of()) {
            byte[] value = requireNonNull(row.value());
            byte[] key = kind.keyOf(row);
            if (holding != null) {
                holding.finder()
                        .apply(requireNonNull(row.key()), value)
                        .ifPresent(held -> trips.tryValue(values, held.value(), held.headers()));
            } else if (key != null) {
                // A windowed key is checked in the store of its aggregation.
                if (WindowSuffix.of(keys.serializer()) == 0) {
                    trips.tryKey(keys, key, row.headers());
                }
                trips.tryValue(
                        values,
                        kind == RowKind.JOIN_BUFFER
                                ? requireNonNull(BufferedUpdate.of(value).now())
                                : value,
                        row.headers());
            }
        }
        return trips.findings();
    }
}
