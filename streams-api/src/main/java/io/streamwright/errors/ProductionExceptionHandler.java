package io.streamwright.errors;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to an output record that cannot be serialized or is rejected when sent (KIP-210, KIP-399,
 * KIP-1034).
 *
 * <p>Set by {@code production.exception.handler}. Called on the task's thread. Each task creates its own from a class, but all share an object,
 * which must be thread-safe.
 */
@FunctionalInterface
public interface ProductionExceptionHandler extends Configurable {

    /**
     * Returns how to handle an output record that could not be sent.
     *
     * @param context the task, node and input record for which the error occurred
     * @param record the serialized output record
     * @param exception why the send failed
     */
    Response handleError(ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception);

    /**
     * Returns how to handle a serialization failure; fails the task by default. {@link Result#RETRY} is not valid, as
     * it would repeat the same failure.
     */
    default Response handleSerializationError(
            ErrorHandlerContext context,
            ProducerRecord<?, ?> record,
            Exception exception,
            SerializationExceptionOrigin origin) {
        return handleSerializationException(context, record, exception, origin).toResponse();
    }

    /**
     * Configures the handler with all application settings, including custom ones. Called once, before the first error.
     * Does nothing by default.
     */
    @Override
    default void configure(Map<String, ?> configs) {}

    /**
     * Returns how to handle an output record that could not be sent. Called only if the handler implements {@link
     * Legacy}.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    default ProductionExceptionHandlerResponse handle(
            ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
        return handle(record, exception);
    }

    /**
     * Returns how to handle an output record that could not be sent. Called only if the handler implements {@link
     * Legacy}.
     *
     * @deprecated override {@link #handleError}
     */
    @Deprecated
    default ProductionExceptionHandlerResponse handle(ProducerRecord<byte[], byte[]> record, Exception exception) {
        throw new UnsupportedOperationException(getClass().getName() + " must override handleError");
    }

    /**
     * Handles a serialization failure.
     *
     * @deprecated override {@link #handleSerializationError}
     */
    @Deprecated
    default ProductionExceptionHandlerResponse handleSerializationException(
            ErrorHandlerContext context,
            ProducerRecord<?, ?> record,
            Exception exception,
            SerializationExceptionOrigin origin) {
        return handleSerializationException(record, exception);
    }

    /**
     * Handles a serialization failure.
     *
     * @deprecated override {@link #handleSerializationError}
     */
    @Deprecated
    default ProductionExceptionHandlerResponse handleSerializationException(
            ProducerRecord<?, ?> record, Exception exception) {
        return ProductionExceptionHandlerResponse.FAIL;
    }

    /** What happens to the record. */
    enum Result {
        /** The output record is left out; the work on its input record goes on. */
        RESUME(0, "RESUME"),
        /** The task fails and aborts its transaction. */
        FAIL(1, "FAIL"),
        /** The record is sent again. */
        RETRY(2, "RETRY");

        /** The name of this constant, for log messages. */
        public final String name;

        /** The numeric id of this constant, which is stable across releases. */
        public final int id;

        Result(int id, String name) {
            this.id = id;
            this.name = name;
        }
    }

    /** Which of a record's two serializers failed. */
    enum SerializationExceptionOrigin {
        /** The key serializer. */
        KEY,
        /** The value serializer. */
        VALUE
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
         * Leaves the record out, with dead letters that commit in the same transaction.
         *
         * @param deadLetterQueueRecords null for none
         */
        public static Response resume(@Nullable List<ProducerRecord<byte[], byte[]>> deadLetterQueueRecords) {
            return new Response(Result.RESUME, deadLetterQueueRecords);
        }

        /** Leaves the record out. */
        public static Response resume() {
            return resume(List.of());
        }

        /** Sends the record again. */
        public static Response retry() {
            return new Response(Result.RETRY, List.of());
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
    interface Legacy extends ProductionExceptionHandler {
        @Override
        default Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return handle(context, record, exception).toResponse();
        }
    }

    /**
     * The response of a deprecated handler method.
     *
     * @deprecated use {@link Response}
     */
    @Deprecated
    enum ProductionExceptionHandlerResponse {
        /** Skips the record. */
        CONTINUE(0),
        /** Fails the task. */
        FAIL(1),
        /** Sends the record again. */
        RETRY(2);

        /** The name of the constant. */
        public final String name = name();

        /** A stable numeric id. */
        public final int id;

        ProductionExceptionHandlerResponse(int id) {
            this.id = id;
        }

        private Response toResponse() {
            return switch (this) {
                case CONTINUE -> Response.resume();
                case FAIL -> Response.fail();
                case RETRY -> Response.retry();
            };
        }
    }
}
