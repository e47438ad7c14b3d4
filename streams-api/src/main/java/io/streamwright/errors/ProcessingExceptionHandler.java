package io.streamwright.errors;

import io.streamwright.processor.api.Record;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens when a processor throws (KIP-1033, KIP-1034).
 *
 * <p>Set by {@code processing.exception.handler}. Called on the task's thread. Each task creates its own from a class, but all share an object,
 * which must be thread-safe.
 */
@FunctionalInterface
public interface ProcessingExceptionHandler extends Configurable {

    /**
     * Returns how to handle an exception from a processor or punctuator.
     *
     * @param record the processor's input; null in a punctuation
     */
    Response handleError(ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception);

    /**
     * Configures the handler with all application settings, including custom ones. Called once, before the first error.
     * Does nothing by default.
     */
    @Override
    default void configure(Map<String, ?> configs) {}

    /**
     * Returns how to handle an exception from a processor or punctuator. Called only if the handler implements {@link
     * Legacy}.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    default ProcessingHandlerResponse handle(
            ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
        throw new UnsupportedOperationException(getClass().getName() + " must override handleError");
    }

    /** What happens to the record. */
    enum Result {
        /**
         * Processing continues, skipping the rest of the failed {@code process} or punctuator call. Records already
         * forwarded and store writes already made are kept, including those of other processors for the same input
         * record.
         */
        RESUME(1, "RESUME"),
        /** The task fails and aborts its transaction. */
        FAIL(2, "FAIL");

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
         * Goes on with the next record, with dead letters that commit in the same transaction.
         *
         * @param deadLetterQueueRecords null for none
         */
        public static Response resume(@Nullable List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords) {
            return new Response(Result.RESUME, deadLetterQueueRecords);
        }

        /** Goes on with the next record. */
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
    interface Legacy extends ProcessingExceptionHandler {
        @Override
        default Response handleError(ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
            return handle(context, record, exception).toResponse();
        }
    }

    /**
     * The response of a deprecated handler method.
     *
     * @deprecated use {@link Response}
     */
    @Deprecated
    enum ProcessingHandlerResponse {
        /** Skips the record. */
        CONTINUE(1),
        /** Fails the task. */
        FAIL(2);

        /** The name of the constant. */
        public final String name = name();

        /** A stable numeric id. */
        public final int id;

        ProcessingHandlerResponse(int id) {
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
