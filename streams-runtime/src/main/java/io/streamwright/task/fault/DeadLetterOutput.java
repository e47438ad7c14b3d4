package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.loop.Clock;
import io.streamwright.task.output.Output;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.jspecify.annotations.Nullable;

/** Writes dead letters into a task's transaction. Confined to the task's thread. */
public final class DeadLetterOutput {
    private final Output output;
    private final Clock clock;

    public DeadLetterOutput(Output output, Clock clock) {
        this.output = output;
        this.clock = clock;
    }

    /** Adds the task's headers to a dead letter of the built-in format. Any other stays as its handler made it. */
    ProducerRecord<byte[], byte[]> describe(
            ProducerRecord<byte[], byte[]> deadLetter, FaultContext at, DeadLetterFacts facts) {
        if (deadLetter.headers().lastHeader("__streams.errors.exception") == null) {
            return deadLetter;
        }
        var copy = new ProducerRecord<>(
                deadLetter.topic(),
                deadLetter.partition(),
                deadLetter.timestamp(),
                deadLetter.key(),
                deadLetter.value(),
                deadLetter.headers());
        copy.headers()
                .add("__streamwright.errors.operator", at.processorNodeId().getBytes(UTF_8))
                .add("__streamwright.errors.failed", (facts.isDerived() ? "derived" : "input").getBytes(UTF_8))
                .add("__streamwright.errors.effects", (facts.hasEffects() ? "kept" : "none").getBytes(UTF_8));
        if (facts.key() != null) {
            copy.headers()
                    .add("__streamwright.errors.key", facts.key().toString().getBytes(UTF_8));
        }
        return copy;
    }

    /** Returns the reason for a rejection, or null if the dead letter was written. */
    @Nullable
    KafkaException send(ProducerRecord<byte[], byte[]> deadLetter, long defaultTimestamp) {
        Long timestamp = deadLetter.timestamp();
        KafkaException refusal = sendAt(deadLetter, timestamp == null ? Math.max(0, defaultTimestamp) : timestamp);
        // A dead letter inherits its record's timestamp, which may be the very reason for it.
        return refusal instanceof InvalidTimestampException ? sendAt(deadLetter, clock.nowMs()) : refusal;
    }

    private @Nullable KafkaException sendAt(ProducerRecord<byte[], byte[]> record, long timestamp) {
        return output.send(
                record.topic(),
                record.partition(),
                timestamp,
                record.key(),
                record.value(),
                record.headers().toArray());
    }
}
