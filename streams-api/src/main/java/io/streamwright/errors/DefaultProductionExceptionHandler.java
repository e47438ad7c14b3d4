package io.streamwright.errors;

import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Retries an output record after a retriable error, and fails the task otherwise. On failure, the input record goes to
 * {@code errors.dead.letter.queue.topic.name}, if set (KIP-1034). Thread-safe once configured.
 */
public class DefaultProductionExceptionHandler implements ProductionExceptionHandler {

    private DeadLetters deadLetters = DeadLetters.NONE;

    /** Creates a handler, which produces no dead letters until it is configured. */
    public DefaultProductionExceptionHandler() {}

    @Override
    public void configure(Map<String, ?> configs) {
        deadLetters = DeadLetters.configuredBy(configs);
    }

    @Override
    public Response handleError(
            ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
        return exception instanceof RetriableException
                ? Response.retry()
                : Response.fail(deadLetters.of(context, exception));
    }

    @Override
    public Response handleSerializationError(
            ErrorHandlerContext context,
            ProducerRecord<?, ?> record,
            Exception exception,
            SerializationExceptionOrigin origin) {
        return Response.fail(deadLetters.of(context, exception));
    }
}
