package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * The forms of a dead letter, in order of preference. The texts are cut first, since the record's own topic may have deleted
 * it by the time of a replay. The record is never cut: it is whole or left out.
 */
enum DeadLetterForm {
    WHOLE(Integer.MAX_VALUE, true),
    SHORT_TEXTS(2_048, true),
    SHORTEST_TEXTS(64, true),
    WITHOUT_RECORD(2_048, false),
    SHORTEST(64, false);

    private static final Set<String> TEXTS =
            Set.of(DeadLetterHeaders.MESSAGE, DeadLetterHeaders.STACK_TRACE, DeadLetterHeaders.KEY);

    private final int maxFieldBytes;
    private final boolean hasRecord;

    DeadLetterForm(int maxFieldBytes, boolean hasRecord) {
        this.maxFieldBytes = maxFieldBytes;
        this.hasRecord = hasRecord;
    }

    LogRecord of(LogRecord whole) {
        if (this == WHOLE) {
            return whole;
        }
        var parts = new DeadLetterHeaders(whole.headers());
        Headers headers = new RecordHeaders(hasRecord ? parts.ofInput() : LogRecord.NO_HEADERS);
        for (Header header : parts.ofError()) {
            if (TEXTS.contains(header.key()) && header.value() != null) {
                headers.add(header.key(), cut(header.value(), maxFieldBytes));
            } else if (hasRecord || !header.key().equals(DeadLetterHeaders.INHERITED)) {
                headers.add(header);
            }
        }
        headers.add(DeadLetterHeaders.SHORTENED, (hasRecord ? "text" : "record").getBytes(UTF_8));
        byte[] key = whole.key();
        if (hasRecord) {
            return new LogRecord(-1, whole.timestamp(), key, whole.value(), headers.toArray());
        }
        headers.add(
                DeadLetterHeaders.INPUT_ID,
                parts.inputId(whole.timestamp(), key, whole.value()).toString().getBytes(UTF_8));
        // The value is empty, since a compacted topic would delete a tombstone.
        return new LogRecord(
                -1,
                whole.timestamp(),
                key == null || key.length <= maxFieldBytes
                        ? key
                        : parts.position().getBytes(UTF_8),
                new byte[0],
                headers.toArray());
    }

    /** Cuts UTF-8 text between two characters, and marks the cut with three dots. */
    static byte[] cut(byte[] text, int maxBytes) {
        if (text.length <= maxBytes) {
            return text;
        }
        int end = maxBytes;
        while (end > 0 && (text[end] & 0xC0) == 0x80) {
            end--;
        }
        return (new String(text, 0, end, UTF_8) + "...").getBytes(UTF_8);
    }
}
