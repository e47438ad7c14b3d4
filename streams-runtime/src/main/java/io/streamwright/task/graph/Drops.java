package io.streamwright.task.graph;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogRecord;
import io.streamwright.metrics.DropSite;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.HeldResult;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accounts for the records that a task's operators drop. The counts include aborted transactions.
 *
 * <p>Confined to the task's thread.
 */
public final class Drops implements TransactionalState {
    static final Logger LOG = LoggerFactory.getLogger(Drops.class);
    private static final int FIRST_WARNINGS = 5;
    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final String HEADER_PREFIX = "__streams.errors.";

    private final @Nullable String lateTopic;
    private final LongSupplier clockMs;
    private final Map<String, Map<DropReason, Count>> counts = new HashMap<>();

    private Predicate<String> hasUnreadRows = _ -> false;
    private long total;
    private long late;
    private @Nullable LogRecord lastWritten;

    Drops(@Nullable String lateTopic, LongSupplier clockMs) {
        this.lateTopic = lateTopic;
        this.clockMs = clockMs;
    }

    /** Sets the test of whether the table of a stream-table join has unread rows, given the join's name. */
    public void warnOfUnmatchedWhile(Predicate<String> hasUnreadRows) {
        this.hasUnreadRows = hasUnreadRows;
    }

    /**
     * Counts a record that the processor {@code node} dropped, and rate-limits the warnings about it.
     *
     * @return the number of drops so far for this processor and reason if the caller should log a warning; otherwise 0
     */
    long count(String node, DropReason reason) {
        Count count = counts.computeIfAbsent(node, _ -> new EnumMap<>(DropReason.class))
                .computeIfAbsent(reason, _ -> new Count(node, reason));
        count.records++;
        late += reason == DropReason.LATE ? 1 : 0;
        if (!reason.isIntended()) {
            total++;
        } else if (reason != DropReason.UNMATCHED) {
            return 0;
        }
        long nowMs = clockMs.getAsLong();
        boolean isDue = nowMs >= count.nextWarningMs;
        boolean warns = reason == DropReason.UNMATCHED
                ? isDue && hasUnreadRows.test(node)
                : isDue || count.records <= FIRST_WARNINGS;
        if (!warns) {
            return 0;
        }
        count.nextWarningMs = nowMs + WARNING_INTERVAL_MS;
        return count.records;
    }

    /**
     * Builds the dead letter for the current record, which the processor {@code node} dropped as late. A result that
     * was cached or buffered has lost the bytes of its input record, so its dead letter has its own key and no value.
     *
     * @param detail why the record is late, for the message header
     * @return empty if no topic for late records is configured, or the input record already has a dead letter
     */
    @SuppressWarnings("ReferenceEquality") // the same fetched record, late for several windows
    Optional<ProducerRecord<byte[], byte[]>> deadLetter(String node, Cursor cursor, String detail) {
        LogRecord input = cursor.ownInput();
        if (lateTopic == null || (input != null && input == lastWritten)) {
            return Optional.empty();
        }
        lastWritten = input;
        Headers headers = new RecordHeaders(input == null ? LogRecord.NO_HEADERS : input.headers());
        add(headers, "message", "late at " + node + ": " + detail);
        Optional<HeldResult> held = Optional.ofNullable(cursor.held()).map(Supplier::get);
        held.map(HeldResult::origin).orElseGet(cursor::recordMetadata).ifPresent(origin -> {
            add(headers, "topic", origin.topic());
            add(headers, "partition", origin.partition());
            add(headers, "offset", origin.offset());
        });
        return Optional.of(new ProducerRecord<>(
                lateTopic,
                null,
                cursor.timestamp(),
                input != null ? input.key() : held.isPresent() ? held.get().key() : null,
                input == null ? null : input.value(),
                headers));
    }

    private static void add(Headers headers, String name, Object value) {
        headers.add(HEADER_PREFIX + name, value.toString().getBytes(UTF_8));
    }

    @Override
    public void rewound() {
        lastWritten = null;
    }

    /** Returns how many records were dropped as late. */
    public long late() {
        return late;
    }

    long total() {
        return total;
    }

    public Map<DropSite, Long> bySite() {
        Map<DropSite, Long> bySite = new HashMap<>();
        counts.values().forEach(ofNode -> ofNode.values().forEach(count -> bySite.put(count.site, count.records)));
        return bySite;
    }

    private static final class Count {
        private final DropSite site;
        private long records;
        private long nextWarningMs = Long.MIN_VALUE;

        Count(String node, DropReason reason) {
            this.site = new DropSite(node, reason.name().toLowerCase(Locale.ROOT));
        }
    }
}
