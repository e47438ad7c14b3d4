package io.streamwright.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogRecord;
import io.streamwright.metrics.DropSite;
import io.streamwright.topology.DropReason;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the records that a task's operators drop. The counts include aborted transactions.
 *
 * <p>Confined to the task's thread.
 */
final class Drops {
    private static final int FIRST_WARNINGS = 5;
    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final String HEADER_PREFIX = "__streams.errors.";

    private final @Nullable String lateTopic;
    private final LongSupplier clockMs;
    private final Map<DropSite, Long> counts = new HashMap<>();
    private final Map<DropSite, Long> warnedAtMs = new HashMap<>();

    private long total;
    private @Nullable LogRecord lastWritten;

    Drops(@Nullable String lateTopic, LongSupplier clockMs) {
        this.lateTopic = lateTopic;
        this.clockMs = clockMs;
    }

    /** Counts a drop, and returns the count of its operator and reason if a warning is due; otherwise 0. */
    long count(String node, DropReason reason) {
        total++;
        var site = new DropSite(node, reason.name().toLowerCase(Locale.ROOT));
        long count = counts.merge(site, 1L, Long::sum);
        long nowMs = clockMs.getAsLong();
        if (count > FIRST_WARNINGS && nowMs - warnedAtMs.getOrDefault(site, nowMs) < WARNING_INTERVAL_MS) {
            return 0;
        }
        warnedAtMs.put(site, nowMs);
        return count;
    }

    /**
     * Returns the dead letter of a late record, unless none is wanted or its input record has one already. A result that
     * was cached or buffered has lost the bytes of its input record, so its dead letter has only the headers.
     */
    @SuppressWarnings("ReferenceEquality") // the same fetched record, late for several windows
    Optional<ProducerRecord<byte[], byte[]>> deadLetter(String node, Cursor cursor, String detail) {
        LogRecord input = cursor.elsewhere() == null ? cursor.raw() : null;
        if (lateTopic == null || (input != null && input == lastWritten)) {
            return Optional.empty();
        }
        lastWritten = input;
        Headers headers = new RecordHeaders(input == null ? LogRecord.NO_HEADERS : input.headers());
        add(headers, "message", "late at " + node + ": " + detail);
        cursor.recordMetadata().ifPresent(origin -> {
            add(headers, "topic", origin.topic());
            add(headers, "partition", origin.partition());
            add(headers, "offset", origin.offset());
        });
        return Optional.of(new ProducerRecord<>(
                lateTopic,
                null,
                cursor.timestamp(),
                input == null ? null : input.key(),
                input == null ? null : input.value(),
                headers));
    }

    private static void add(Headers headers, String name, Object value) {
        headers.add(HEADER_PREFIX + name, value.toString().getBytes(UTF_8));
    }

    void rewound() {
        lastWritten = null;
    }

    long total() {
        return total;
    }

    Map<DropSite, Long> bySite() {
        return Collections.unmodifiableMap(counts);
    }
}
