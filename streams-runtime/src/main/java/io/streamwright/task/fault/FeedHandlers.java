package io.streamwright.task.fault;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.processor.api.Record;
import io.streamwright.task.output.Output;
import io.streamwright.topology.NetworkFailures;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the application's exception handlers to global and restoring stores. Dead letters are discarded, since every
 * restore and every instance would write them again. A skip can be held back until the record is known to be at fault.
 * The record may run many times meanwhile, but a handler is asked again only about another type of error.
 *
 * <p>Confined to the thread that owns the store.
 */
public final class FeedHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(FeedHandlers.class);
    private static final String NO_RESPONSE = "the handler returned null";

    private final RecordHandlers given;
    private final RecordFaults faults;

    /** The failures that a handler would skip, until their store has passed the record. */
    private final Set<Failure> skippable = new HashSet<>();

    private Mode mode = Mode.OBEY;
    private @Nullable Exception held;

    public FeedHandlers(RecordHandlers given, Output output, Clock clock) {
        FaultListener unlessHeld = (task, kind, location, error, attempt, fate) -> {
            if (held == null) {
                given.listener().recordFailed(task, kind, location, error, attempt, fate);
            }
        };
        this.given = given;
        this.faults = new RecordFaults(
                new RecordHandlers(
                        new Deserialization(), new Processing(), given.production(), given.classifier(), unlessHeld),
                output,
                clock);
    }

    public RecordFaults faults() {
        return faults;
    }

    /** Runs a step that reports to {@link #faults}, and returns the error that was held back; null if there was none. */
    public @Nullable Exception run(Mode ofStep, Runnable step) {
        mode = ofStep;
        try {
            step.run();
            faults.check();
            return null;
        } catch (RecordFault fault) {
            if (held == null) {
                throw fault;
            }
            faults.rewound();
            return held;
        } finally {
            mode = Mode.OBEY;
            held = null;
        }
    }

    /** Forgets the handlers' decisions on the records before an offset. */
    public void passed(TopicPartition partition, long offset) {
        skippable.removeIf(failure -> failure.offset < offset && failure.partition.equals(partition));
    }

    /** Forgets all decisions, because the same offsets may now have other records. */
    public void forget() {
        skippable.clear();
    }

    private boolean resumes(ErrorHandlerContext at, Exception error, BooleanSupplier handler) {
        return switch (mode) {
            case OBEY -> handler.getAsBoolean();
            case ASK -> {
                boolean skips = askOnce(at, error, handler);
                held = skips && NetworkFailures.isIn(error) ? error : null;
                yield skips && held == null;
            }
            case SKIP -> true;
            case ASK_AND_HOLD, HOLD -> {
                held = mode == Mode.HOLD || askOnce(at, error, handler) ? error : null;
                yield false;
            }
        };
    }

    private boolean askOnce(ErrorHandlerContext at, Exception error, BooleanSupplier handler) {
        if (at.topic() == null) { // a derived result, such as an expired row
            return handler.getAsBoolean();
        }
        var failure = new Failure(
                new TopicPartition(at.topic(), at.partition()),
                at.offset(),
                at.processorNodeId(),
                Causes.of(error).<Class<?>>map(Throwable::getClass).toList());
        return skippable.contains(failure) || (handler.getAsBoolean() && skippable.add(failure));
    }

    /** Returns the application's handler inside {@code handler} if that is an adapter; otherwise {@code handler}. */
    static Object unwrap(Object handler) {
        if (handler instanceof Deserialization adapter) {
            return adapter.delegate();
        }
        return handler instanceof Processing adapter ? adapter.delegate() : handler;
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

    private record Failure(TopicPartition partition, long offset, String node, List<Class<?>> causes) {}

    /** The treatment of an error that has no category. */
    public enum Mode {
        /** The handler decides. */
        OBEY,
        /** The handler decides, but a network error that it would skip is held back. */
        ASK,
        /** The handler may fail the store. If it would skip the record, the error is held back. */
        ASK_AND_HOLD,
        /** The error is held back, and the handler is not asked. */
        HOLD,
        /** The record is skipped, as the handler has decided before. */
        SKIP
    }

    private final class Deserialization implements DeserializationExceptionHandler {
        DeserializationExceptionHandler delegate() {
            return given.deserialization();
        }

        @Override
        public DeserializationExceptionHandler.Response handleError(
                ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
            boolean skips = resumes(context, exception, () -> {
                DeserializationExceptionHandler.Response response =
                        requireNonNull(delegate().handleError(context, record, exception), NO_RESPONSE);
                discard(context, response.deadLetterQueueRecords());
                return response.result() == DeserializationExceptionHandler.Result.RESUME;
            });
            return skips
                    ? DeserializationExceptionHandler.Response.resume()
                    : DeserializationExceptionHandler.Response.fail();
        }
    }

    private final class Processing implements ProcessingExceptionHandler {
        ProcessingExceptionHandler delegate() {
            return given.processing();
        }

        @Override
        public ProcessingExceptionHandler.Response handleError(
                ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
            boolean skips = resumes(context, exception, () -> {
                ProcessingExceptionHandler.Response response =
                        requireNonNull(delegate().handleError(context, record, exception), NO_RESPONSE);
                discard(context, response.deadLetterQueueRecords());
                return response.result() == ProcessingExceptionHandler.Result.RESUME;
            });
            return skips ? ProcessingExceptionHandler.Response.resume() : ProcessingExceptionHandler.Response.fail();
        }
    }
}
