package io.streamwright.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogRecord;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** A record in a dead letter topic, with what the headers of the built-in handlers say about it. Immutable. */
public final class DeadLetter {
    private static final String KAFKA_PREFIX = "__streams.errors.";
    private static final String OWN_PREFIX = "__streamwright.errors.";

    private final LogRecord record;
    private final Status status;

    /** Whether a replay would write a dead letter. */
    public enum Status {
        /** It would. */
        WAITING,
        /** Its input record has been replayed, for this dead letter or another. */
        REPLAYED,
        /** Its task failed without skipping the record, so the application reads that again by itself. */
        NOT_SKIPPED,
        /** It names no input record, as after an error in a punctuation. */
        NO_SOURCE
    }

    DeadLetter(LogRecord record, Set<HashCode> replayed) {
        this.record = record;
        if (source().isEmpty()) {
            this.status = Status.NO_SOURCE;
        } else if (!text(OWN_PREFIX + "attempt").isEmpty()) {
            this.status = Status.NOT_SKIPPED;
        } else {
            this.status = replayed.contains(inputId()) ? Status.REPLAYED : Status.WAITING;
        }
    }

    /** Returns the dead letter itself, which has the key, value and timestamp of the input record. */
    public LogRecord record() {
        return record;
    }

    /** Returns whether a replay would write it. */
    public Status status() {
        return status;
    }

    /** Returns the partition of the input record. */
    public Optional<TopicPartition> source() {
        String topic = text(KAFKA_PREFIX + "topic");
        Integer partition = Ints.tryParse(text(KAFKA_PREFIX + "partition"));
        return topic.isEmpty() || partition == null || partition < 0 || sourceOffset() < 0
                ? Optional.empty()
                : Optional.of(new TopicPartition(topic, partition));
    }

    /** Returns the offset of the input record; -1 if there is none. */
    public long sourceOffset() {
        return Objects.requireNonNullElse(Longs.tryParse(text(KAFKA_PREFIX + "offset")), -1L);
    }

    /** Returns the class of the exception, a colon and its message. */
    public String error() {
        return text(KAFKA_PREFIX + "exception") + ": " + text(KAFKA_PREFIX + "message");
    }

    /** Returns the name of the node that failed; empty in the dead letters of Kafka Streams and of earlier releases. */
    public String operator() {
        return text(OWN_PREFIX + "operator");
    }

    Header[] inputHeaders() {
        return Arrays.stream(record.headers())
                .filter(header ->
                        !header.key().startsWith(KAFKA_PREFIX) && !header.key().startsWith(OWN_PREFIX))
                .toArray(Header[]::new);
    }

    /** Identifies the input record, also among those of a recreated topic. It is stored, so it must not change. */
    HashCode inputId() {
        Hasher hash = Hashing.sha256()
                .newHasher()
                .putString(source().orElseThrow() + "@" + sourceOffset() + " ", UTF_8)
                .putLong(record.timestamp());
        add(hash, record.key());
        add(hash, record.value());
        return hash.hash();
    }

    private static void add(Hasher hash, byte @Nullable [] bytes) {
        hash.putInt(bytes == null ? -1 : bytes.length).putBytes(bytes == null ? new byte[0] : bytes);
    }

    private String text(String name) {
        Header header = new RecordHeaders(record.headers()).lastHeader(name);
        return header == null || header.value() == null ? "" : new String(header.value(), UTF_8);
    }
}
