package io.streamwright.task.fault;

import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * An exception handler's decision to skip a record, with the dead letters that are still to be written.
 *
 * @param key the deserialized key at the failing node; null if there is none
 */
public record Skip(
        FaultKind kind,
        FaultContext at,
        Exception error,
        @Nullable Object key,
        List<ProducerRecord<byte[], byte[]>> deadLetters) {}
