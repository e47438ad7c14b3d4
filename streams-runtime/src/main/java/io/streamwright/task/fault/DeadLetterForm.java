package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * The forms of a dead letter, in order of preference. The texts are cut first, since the record's own topic may have deleted
 * it by the time of a replay. The record is never cut: it is whole or left out. A table's update loses its old value first.
 */
enum DeadLetterForm {
    WHOLE(Integer.MAX_VALUE, Loss.TEXT),
    SHORT_TEXTS(2_048, Loss.TEXT),
    SHORTEST_TEXTS(64, Loss.TEXT),
    WITHOUT_CALL(2_048, Loss.CALL),
    SHORTEST_WITHOUT_CALL(64, Loss.CALL),
    WITHOUT_OLD_VALUE(2_048, Loss.OLD_VALUE),
    SHORTEST_WITHOUT_OLD_VALUE(64, Loss.OLD_VALUE),
    WITHOUT_RECORD(2_048, Loss.RECORD),
    SHORTEST(64, Loss.RECORD);

    /** The most that a form leaves out. The names are stored in lower case. */
    private enum Loss {
        TEXT,
        CALL,
        OLD_VALUE,
        RECORD
    }

    private static final Set<String> TEXTS =
            Set.of(DeadLetterHeaders.MESSAGE, DeadLetterHeaders.STACK_TRACE, DeadLetterHeaders.KEY);

    private final int maxFieldBytes;
    private final Loss loss;

    DeadLetterForm(int maxFieldBytes, Loss loss) {
        this.maxFieldBytes = maxFieldBytes;
        this.loss = loss;
    }

    boolean appliesTo(LogRecord whole) {
        Predicate<String> has =
                name -> !new DeadLetterHeaders(whole.headers()).text(name).isEmpty();
        return switch (loss) {
            case TEXT, RECORD -> true;
            case CALL -> has.test(DeadLetterHeaders.CALL);
            case OLD_VALUE -> has.test(DeadLetterHeaders.HELD) && has.test(DeadLetterHeaders.AGGREGATIONS);
        };
    }

    LogRecord of(LogRecord whole) {
        if (this == WHOLE) {
            return whole;
        }
        var parts = new DeadLetterHeaders(whole.headers());
        boolean hasRecord = loss != Loss.RECORD;
        Headers headers = new RecordHeaders(hasRecord ? parts.ofInput() : LogRecord.NO_HEADERS);
        for (Header header : parts.ofError()) {
            if (TEXTS.contains(header.key()) && header.value() != null) {
                headers.add(header.key(), cut(header.value(), maxFieldBytes));
            } else if (hasRecord || !header.key().equals(DeadLetterHeaders.INHERITED)) {
                headers.add(header);
            }
        }
        if (loss != Loss.TEXT && !parts.text(DeadLetterHeaders.CALL).isEmpty()) {
            // A replay must not take it for one that can start at its input.
            headers.remove(DeadLetterHeaders.CALL)
                    .add(DeadLetterHeaders.CALL, DeadLetterHeaders.OMITTED.getBytes(UTF_8));
        }
        if (loss == Loss.OLD_VALUE) {
            // Half an update must not be replayed. Without a holder, it is a derived result like any other.
            headers.remove(DeadLetterHeaders.OLD_VALUE).remove(DeadLetterHeaders.HELD);
        }
        headers.add(DeadLetterHeaders.SHORTENED, Ascii.toLowerCase(loss.name()).getBytes(UTF_8));
        byte[] key = whole.key();
        if (hasRecord) {
            return new LogRecord(-1, whole.timestamp(), key, whole.value(), headers.toArray());
        }
        headers.add(
                DeadLetterHeaders.INPUT_ID,
                parts.inputId(parts.timestamp(whole.timestamp()), key, whole.value())
                        .toString()
                        .getBytes(UTF_8));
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
