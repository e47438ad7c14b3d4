package io.streamwright.dsl.operator.async;

import io.streamwright.kstream.AsyncCall;
import io.streamwright.kstream.AsyncMapper;
import io.streamwright.kstream.BatchMapper;
import io.streamwright.kstream.BlockingMapper;
import io.streamwright.topology.Tracer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Starts the user's function for a batch of records, whatever its form. */
@FunctionalInterface
public interface Caller<K extends @Nullable Object, V extends @Nullable Object> {

    /**
     * Starts a call.
     *
     * @param blocking runs blocking functions
     * @param outcome receives the results or the failure, on any thread
     */
    Control start(List<AsyncCall<K, V>> records, Executor blocking, Outcome outcome) throws Exception;

    /** Returns the caller for one call, during which a span is current in the function. The span ends with the call. */
    default Caller<K, V> within(Tracer.Span span) {
        return (records, blocking, outcome) -> {
            Runnable leave = span.enter();
            try {
                return start(records, call -> blocking.execute(() -> run(span, call)), (results, failure) -> {
                    end(span, failure);
                    outcome.ended(results, failure);
                });
            } catch (Throwable e) {
                end(span, e);
                throw e;
            } finally {
                leave.run();
            }
        };
    }

    private static void run(Tracer.Span span, Runnable call) {
        Runnable leave = span.enter();
        try {
            call.run();
        } finally {
            leave.run();
        }
    }

    private static void end(Tracer.Span span, @Nullable Throwable failure) {
        if (failure != null) {
            span.failed(failure);
        }
        span.end();
    }

    /** Returns the caller of a function that starts a call for one record. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> of(
            AsyncMapper.WithCall<? super K, ? super V, ?> mapper) {
        return (records, _, outcome) -> {
            AsyncCall<K, V> call = records.getFirst();
            return StageControl.await(
                    mapper.apply(call.key(), call.value(), call), Collections::singletonList, outcome);
        };
    }

    /** Returns the caller of a function that starts a call for several records. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> ofBatches(
            BatchMapper<K, V, ?> mapper) {
        return (records, _, outcome) ->
                StageControl.await(mapper.apply(records), results -> (List<?>) results, outcome);
    }

    /** Returns the caller of a function that blocks. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> ofBlocking(
            BlockingMapper.WithCall<? super K, ? super V, ?> mapper) {
        return (records, blocking, outcome) -> {
            AsyncCall<K, V> call = records.getFirst();
            AtomicReference<@Nullable Object> result = new AtomicReference<>();
            AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
            var task = new FutureTask<>(
                    () -> {
                        try {
                            result.set(mapper.apply(call.key(), call.value(), call));
                        } catch (Throwable thrown) {
                            failure.set(thrown);
                        }
                    },
                    true);
            // The task is done as soon as it is cancelled, but the call only when its thread returns.
            blocking.execute(() -> {
                task.run();
                outcome.ended(Collections.singletonList(result.get()), failure.get());
            });
            return new Control() {
                @Override
                public void abandon() {
                    task.cancel(true);
                }

                @Override
                public void expire() {} // an interrupt is the only means
            };
        };
    }

    /** The means to end a call early. Only its {@link Outcome} tells whether it has ended. */
    interface Control {
        /** Called when the task stops waiting for the call. */
        default void abandon() {}

        /** Called after {@link #abandon}, once the call's timeout has passed. */
        void expire();
    }

    /** Receives the end of a call. */
    @FunctionalInterface
    interface Outcome {
        void ended(@Nullable List<?> results, @Nullable Throwable failure);
    }
}
