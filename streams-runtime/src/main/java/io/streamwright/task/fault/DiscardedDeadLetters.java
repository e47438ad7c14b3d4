package io.streamwright.task.fault;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.processor.api.Record;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps exception handlers to discard their dead letters, for global and restoring stores, which have no transaction to
 * write them in. Implements {@link RecordHandlers#withoutDeadLetters}.
 */
final class DiscardedDeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(DiscardedDeadLetters.class);

    private static final String NO_RESPONSE = "the handler returned null";

    private DiscardedDeadLetters() {}

    static RecordHandlers of(RecordHandlers handlers) {
        return new RecordHandlers(
                new Deserialization(handlers.deserialization()),
                new Processing(handlers.processing()),
                handlers.production(),
                handlers.classifier(),
                handlers.listener());
    }

    /**
     * Returns the application's exception handler inside {@code handler} if that is a wrapper created by {@link #of};
     * otherwise {@code handler} itself.
     */
    static Object unwrap(Object handler) {
        if (handler instanceof Deserialization wrapper) {
            return wrapper.delegate();
        }
        return handler instanceof Processing wrapper ? wrapper.delegate() : handler;
    }

    private static void discard(ErrorHandlerContext context, List<ProducerRecord<byte[], byte[]>> deadLetters) {
        if (!deadLetters.isEmpty()) {
            LOG.warn(
                    "dead letters={} are discarded for a global or restoring store: topic={} partition={}"
                            + " offset={} processor={}",
                    deadLetters.size(),
                    context.topic(),
                    context.partition(),
                    context.offset(),
                    context.processorNodeId());
        }
    }

    private record Deserialization(DeserializationExceptionHandler delegate)
            implements DeserializationExceptionHandler {
        @Override
        public DeserializationExceptionHandler.Response handleError(
                ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
            DeserializationExceptionHandler.Response response =
                    requireNonNull(delegate.handleError(context, record, exception), NO_RESPONSE);
            discard(context, response.deadLetterQueueRecords());
            return switch (response.result()) {
                case RESUME -> DeserializationExceptionHandler.Response.resume();
                case FAIL -> DeserializationExceptionHandler.Response.fail();
            };
        }
    }

    private record Processing(ProcessingExceptionHandler delegate) implements ProcessingExceptionHandler {
        @Override
        public ProcessingExceptionHandler.Response handleError(
                ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
            ProcessingExceptionHandler.Response response =
                    requireNonNull(delegate.handleError(context, record, exception), NO_RESPONSE);
            discard(context, response.deadLetterQueueRecords());
            return switch (response.result()) {
                case RESUME -> ProcessingExceptionHandler.Response.resume();
                case FAIL -> ProcessingExceptionHandler.Response.fail();
            };
        }
    }
}
