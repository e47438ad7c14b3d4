package io.streamwright.errors;

import io.streamwright.processor.ProcessorContext;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to an input record that cannot be deserialized (KIP-161, KIP-1034).
 *
 * <p>Set by {@code deserialization.exception.handler}. Called on the task's thread. Each task creates its own from a class, but all share an object,
 * which must be thread-safe.
 */
@FunctionalInterface
public interface DeserializationExceptionHandler extends Configurable {

    /** Returns how to handle an input record whose deserializer threw an exception. */
    Response handleError(ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception);

    /**
     * Configures the handler with all application settings, including custom ones. Called once, before the first error.
     * Does nothing by default.
     */
    @Override
    default void configure(Map<String, ?> configs) {}

    /**
     * Returns how to handle an input record that cannot be deserialized. Called only if the handler implements {@link
     * Legacy}.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    @SuppressWarnings("NullAway") // a context that a test created has no processor context
    default DeserializationHandlerResponse handle(
            ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
        return handle(context.processorContext().orElse(null), record, exception);
    }

    /**
     * Returns how to handle an input record that cannot be deserialized. Called only if the handler implements {@link
     * Legacy}.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    default DeserializationHandlerResponse handle(
            ProcessorContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
        throw new UnsupportedOperationException(getClass().getName() + " must override handleError");
    }

    /** What happens to the record. */
    enum Result {
        /** The record is skipped; its offset is committed. */
        RESUME(0, "RESUME"),
        /** The task fails and aborts its transaction. */
        FAIL(1, "FAIL");

        /** The name of this constant, for log messages. */
        public final String name;

        /** The numeric id of this constant, which is stable across releases. */
        public final int id;

        Result(int id, String name) {
            this.id = id;
            this.name = name;
        }
    }

    /** The handler's decision about a failed record, with the dead letters to write. Immutable. */
    final class Response {

        private final Result result;
        private final List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords;

        private Response(Result result, @Nullable List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords) {
            this.result = result;
            this.deadLetterQueueRecords =
                    deadLetterQueueRecords == null ? List.of() : List.copyOf(deadLetterQueueRecords);
        }

        /**
         * Fails the task. The given dead letter records are written even though the task's transaction is aborted.
         *
         * @param deadLetterQueueRecords null for none
         */
        public static Response fail(@Nullable List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords) {
            return new Response(Result.FAIL, deadLetterQueueRecords);
        }

        /** Fails the task. */
        public static Response fail() {
            return fail(List.of());
        }

        /**
         * Skips the record, with dead letters that commit in the same transaction.
         *
         * @param deadLetterQueueRecords null for none
         */
        public static Response resume(@Nullable List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords) {
            return new Response(Result.RESUME, deadLetterQueueRecords);
        }

        /** Skips the record. */
        public static Response resume() {
            return resume(List.of());
        }

        /** Returns what happens to the record. */
        public Result result() {
            return result;
        }

        /** Returns the dead letters, each to be written to the topic that it names. */
        public List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords() {
            return deadLetterQueueRecords;
        }
    }

    /**
     * The interface for Kafka Streams handlers that still override the deprecated {@code handle}. It implements {@link
     * #handleError}, which is otherwise abstract so that a handler can be a lambda. The command that ports Kafka
     * Streams code switches such handlers to this interface.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    interface Legacy extends DeserializationExceptionHandler {
        @Override
        default Response handleError(
                ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
            return handle(context, record, exception).toResponse();
        }
    }

    /**
     * The response of a deprecated handler method.
     *
     * @deprecated use {@link Response}
     */
    @Deprecated
    enum DeserializationHandlerResponse {
        /** Skips the record. */
        CONTINUE(0),
        /** Fails the task. */
        FAIL(1);

        /** The name of the constant. */
        public final String name = name();

        /** A stable numeric id. */
        public final int id;

        DeserializationHandlerResponse(int id) {
            this.id = id;
        }

        private Response toResponse() {
            return switch (this) {
                case CONTINUE -> Response.resume();
                case FAIL -> Response.fail();
            };
        }
    }
}
