package io.streamwright.errors;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.streamwright.StreamsConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Creates the built-in handlers' dead letters in the Kafka Streams format (KIP-1034): the raw input record, with string
 * headers appended that describe the error and its location.
 */
final class DeadLetters {

    /** Creates no dead letters; used when no dead letter topic is configured. */
    static final DeadLetters NONE = new DeadLetters(null);

    private static final String PREFIX = "__streams.errors.";

    private final @Nullable String topic;

    private DeadLetters(@Nullable String topic) {
        this.topic = topic;
    }

    /** Returns an instance for the configured dead letter topic, or {@link #NONE} if there is none. */
    static DeadLetters configuredBy(Map<String, ?> configs) {
        Object topic = configs.get(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
        return topic == null ? NONE : new DeadLetters(topic.toString());
    }

    /** Returns the dead letter for the current record, or an empty list if no topic is configured. */
    List<ProducerRecord<byte[], byte[]>> of(ErrorHandlerContext context, Exception exception) {
        if (topic == null) {
            return List.of();
        }
        Long timestamp = context.timestamp() < 0 ? null : Long.valueOf(context.timestamp());
        var deadLetter = new ProducerRecord<>(
                topic, null, timestamp, context.sourceRawKey(), context.sourceRawValue(), context.headers());
        Headers headers = deadLetter.headers();
        headers.add(PREFIX + "exception", bytes(exception.getClass().getName()));
        headers.add(PREFIX + "message", bytes(exception.getMessage()));
        headers.add(PREFIX + "stacktrace", bytes(Throwables.getStackTraceAsString(exception)));
        headers.add(PREFIX + "topic", bytes(context.topic()));
        headers.add(PREFIX + "partition", bytes(String.valueOf(context.partition())));
        headers.add(PREFIX + "offset", bytes(String.valueOf(context.offset())));
        return List.of(deadLetter);
    }

    /**
     * Encodes the value of a dead letter header as UTF-8. Null stays null, as for an exception without a message, or
     * the topic in a punctuation.
     */
    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}
