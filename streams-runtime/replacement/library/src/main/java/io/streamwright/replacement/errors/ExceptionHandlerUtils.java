package io.streamwright.replacement.errors;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.DefaultProductionExceptionHandler;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProductionExceptionHandler.SerializationExceptionOrigin;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/** Gives custom exception handlers the dead letters of the built-in ones (KIP-1034). */
public final class ExceptionHandlerUtils {
    public static final String HEADER_ERRORS_EXCEPTION_NAME = "__streams.errors.exception";
    public static final String HEADER_ERRORS_EXCEPTION_MESSAGE_NAME = "__streams.errors.message";
    public static final String HEADER_ERRORS_STACKTRACE_NAME = "__streams.errors.stacktrace";
    public static final String HEADER_ERRORS_TOPIC_NAME = "__streams.errors.topic";
    public static final String HEADER_ERRORS_PARTITION_NAME = "__streams.errors.partition";
    public static final String HEADER_ERRORS_OFFSET_NAME = "__streams.errors.offset";

    private ExceptionHandlerUtils() {}

    /** Returns whether a dead letter topic is given. */
    public static boolean shouldBuildDeadLetterQueueRecord(@Nullable String topic) {
        return topic != null;
    }

    /** Returns one dead letter, or none if the topic is null. */
    public static List<ProducerRecord<byte[], byte[]>> maybeBuildDeadLetterQueueRecords(
            @Nullable String topic,
            byte @Nullable [] key,
            byte @Nullable [] value,
            ErrorHandlerContext context,
            Exception exception) {
        return topic == null ? List.of() : List.of(buildDeadLetterQueueRecord(topic, key, value, context, exception));
    }

    /**
     * Returns a dead letter with the given key and value.
     *
     * @throws InvalidConfigurationException if the topic is null
     */
    public static ProducerRecord<byte[], byte[]> buildDeadLetterQueueRecord(
            @Nullable String topic,
            byte @Nullable [] key,
            byte @Nullable [] value,
            ErrorHandlerContext context,
            Exception exception) {
        String setting = StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG;
        if (topic == null) {
            throw new InvalidConfigurationException("a dead letter needs a topic: set " + setting);
        }
        // This call of a built-in handler neither logs nor depends on the exception's type.
        var handler = new DefaultProductionExceptionHandler();
        handler.configure(Map.of(setting, topic));
        ProducerRecord<byte[], byte[]> builtIn = handler.handleSerializationError(
                        context, new ProducerRecord<>(topic, key, value), exception, SerializationExceptionOrigin.VALUE)
                .deadLetterQueueRecords()
                .get(0);
        return new ProducerRecord<>(topic, null, builtIn.timestamp(), key, value, builtIn.headers());
    }
}
