package io.streamwright.replay;

import com.google.common.hash.HashCode;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.streamwright.change.command.History;
import io.streamwright.control.Origin;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.HeldRecord;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** A record in a dead letter topic, with what the headers of the built-in handlers say about it. Immutable. */
public final class DeadLetter {
    private final TopicPartition partition;
    private final LogRecord record;
    private final DeadLetterHeaders headers;
    private final Status status;

    /** Whether a replay would write a dead letter. */
    public enum Status {
        /** It would. */
        WAITING(""),
        /** Its input record has been replayed, for this dead letter or another. */
        REPLAYED("the record has been replayed"),
        /** Its input record has been replayed, but an operator has dropped it, as when its window had closed. */
        LATE("the record has been replayed, and was dropped as late"),

        /** Its task failed without skipping the record, so the application reads that again by itself. */
        NOT_SKIPPED("the task failed, and reads the record again by itself"),
        /** It names no input record, or has none of its content. */
        NO_SOURCE("there is no input record"),
        /** A result failed, such as a closed window, whose input records have been counted. */
        DERIVED("a derived result failed, whose input records have been counted"),
        /** Another application wrote it. */
        OTHER_APPLICATION("the record failed in another application"),
        /** A restore or reset has undone the work in which the record failed. */
        VOID("a restore or reset has gone back to before the failure"),
        /** The record, or the one that a call had got from it, did not fit into the dead letter, and no topic has it. */
        UNAVAILABLE("the record did not fit into the dead letter, and no topic has it"),
        /** The record is a row of a table or of a compacted input or output, and its key has a later record or edit. Only operators that read it as a stream of events get it, and none if its key was erased. */
        SUPERSEDED("its table or output has a newer row or a deletion"),
        /** A table, or an output in which only the last record of a key counts, may have a newer record, and the topics do not tell. Or an edit may have outdated the record. */
        UNORDERED(
                "a table or output may have a newer record of its key, and neither the topics nor the notes of edits tell."
                        + " If it has none, replay the record with --accept " + DeadLetterQueue.UNORDERED_ROWS
                        + ". Otherwise leave it out, or replay it so and then write the newest record of that key to the input again");

        private final String reason;

        Status(String reason) {
            this.reason = reason;
        }

        /** Returns why a replay leaves such a dead letter out; empty if it does not. */
        public String reason() {
            return reason;
        }
    }

    DeadLetter(TopicPartition partition, LogRecord record) {
        this(partition, record, new DeadLetterHeaders(record.headers()), Status.WAITING);
    }

    private DeadLetter(TopicPartition partition, LogRecord record, DeadLetterHeaders headers, Status status) {
        this.partition = partition;
        this.record = record;
        this.headers = headers;
        this.status = status;
    }

    DeadLetter with(Status other) {
        return new DeadLetter(partition, record, headers, other);
    }

    /** Returns the dead letter itself, which has the key, value and timestamp of the failed record if its topic accepts them. */
    public LogRecord record() {
        return record;
    }

    /** Returns the partition of the dead letter topic that has it. */
    public TopicPartition partition() {
        return partition;
    }

    /** Returns whether a replay would write it. */
    public Status status() {
        return status;
    }

    /** Returns the partition of the input record; for a delayed record, an input of its task. */
    public Optional<TopicPartition> source() {
        if (held().isPresent()) {
            return held().map(HeldRecord::source);
        }
        String topic = headers.text(DeadLetterHeaders.TOPIC);
        Integer partition = Ints.tryParse(headers.text(DeadLetterHeaders.PARTITION));
        return topic.isEmpty() || partition == null || partition < 0 || sourceOffset() < 0
                ? Optional.empty()
                : Optional.of(new TopicPartition(topic, partition));
    }

    /** Returns the offset of the input record; -1 if there is none. */
    public long sourceOffset() {
        return held().map(HeldRecord::offset)
                .orElse(Objects.requireNonNullElse(Longs.tryParse(headers.text(DeadLetterHeaders.OFFSET)), -1L));
    }

    /** Returns when the record failed. If no header says that, as with Kafka Streams, it is its own timestamp. */
    public Instant failureTime() {
        return Instant.ofEpochMilli(
                Objects.requireNonNullElse(Longs.tryParse(headers.text(DeadLetterHeaders.TIME)), record.timestamp()));
    }

    /** Returns the class of the exception, a colon and its message. */
    public String error() {
        return headers.text(DeadLetterHeaders.EXCEPTION) + ": " + headers.text(DeadLetterHeaders.MESSAGE);
    }

    /** Returns the name of the node that failed; empty if no header has it, as with Kafka Streams. */
    public String operator() {
        return headers.text(DeadLetterHeaders.OPERATOR);
    }

    /** Returns the id of the application that wrote it; empty if no header has it, as with Kafka Streams. */
    public String application() {
        return headers.text(DeadLetterHeaders.APPLICATION);
    }

    /** Returns the key at the node that failed, as text that may be cut; empty if it is null or was not recorded. */
    public String keyText() {
        return headers.text(DeadLetterHeaders.KEY);
    }

    /** Returns whether work for the record may have been committed, which a replay would repeat. */
    public boolean mayHaveEffects() {
        // A table's update is repeated only for the aggregations that lack it.
        boolean isUpdate = held().isPresent()
                && !headers.text(DeadLetterHeaders.AGGREGATIONS).isEmpty();
        return !isUpdate
                && !isNoted()
                && !headers.text(DeadLetterHeaders.EFFECTS).equals("none");
    }

    /** Returns whether it is a table's update that a replay gives only to the aggregations which still lack it. */
    boolean isNoted() {
        return !headers.text(DeadLetterHeaders.AGGREGATIONS).isEmpty()
                && new RecordHeaders(record.headers()).lastHeader(DeadLetterHeaders.NOTED) != null;
    }

    long lastEdit() {
        return Objects.requireNonNullElse(Longs.tryParse(headers.text(DeadLetterHeaders.EDIT)), 0L);
    }

    DeadLetterHeaders headers() {
        return headers;
    }

    Origin origin(History history) {
        return new Origin(
                source().orElseThrow(),
                sourceOffset(),
                headers.text(DeadLetterHeaders.TOPIC_ID),
                history.positionOf(headers, partition, record.offset()));
    }

    /** Returns the failed record's timestamp. */
    long timestamp() {
        return headers.timestamp(record.timestamp());
    }

    /** Returns the input record; empty if it did not fit. */
    Optional<LogRecord> input() {
        byte[] key = headers.keyIn(record);
        return headers.text(DeadLetterHeaders.INPUT_ID).isEmpty()
                ? Optional.of(new LogRecord(sourceOffset(), timestamp(), key, record.value(), headers.ofInput()))
                : Optional.empty();
    }

    HashCode inputId() {
        return headers.inputIdIn(record, timestamp());
    }

    Optional<HeldRecord> held() {
        return Optional.of(headers.text(DeadLetterHeaders.HELD))
                .filter(text -> !text.isEmpty())
                .map(HeldRecord::parse);
    }
}
