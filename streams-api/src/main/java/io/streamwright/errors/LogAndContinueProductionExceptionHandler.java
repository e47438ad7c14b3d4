package io.streamwright.errors;

import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Skips output that cannot be serialized, or that the log or a transactional sink rejects. It writes a dead letter if
 * {@code errors.dead.letter.queue.topic.name} is set, and never skips a record for an error that may be temporary. The
 * task logs and counts the skipped records. This is a Streamwright extension.
 */
public class LogAndContinueProductionExceptionHandler implements ProductionExceptionHandler {
    private DeadLetters deadLetters = DeadLetters.NONE;

    /** Creates a handler, which {@link #configure} tells the dead letter topic. */
    public LogAndContinueProductionExceptionHandler() {}

    @Override
    public void configure(Map<String, ?> configs) {
        deadLetters = DeadLetters.configuredBy(configs);
    }

    @Override
    public Response handleError(
            ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
        return exception instanceof RetriableException
                ? Response.retry()
                : Response.resume(deadLetters.of(context, exception));
    }

    @Override
    public Response handleSerializationError(
            ErrorHandlerContext context,
            ProducerRecord<?, ?> record,
            Exception exception,
            SerializationExceptionOrigin origin) {
        return Response.resume(deadLetters.of(context, exception));
    }
}
