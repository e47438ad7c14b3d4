package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.AsyncCall;
import io.streamwright.kstream.AsyncMapper;
import io.streamwright.kstream.BatchMapper;
import io.streamwright.kstream.BlockingMapper;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts the user's function for a batch of records, whatever its form. */
@FunctionalInterface
public interface Caller<K extends @Nullable Object, V extends @Nullable Object> {

    /**
     * Starts a call.
     *
     * @param blocking runs blocking functions
     * @param outcome receives the results or the failure, on any thread
     * @return the means to cancel the call, if it has any
     */
    @Nullable
    Future<?> start(List<AsyncCall<K, V>> records, Executor blocking, Outcome outcome) throws Exception;

    /** Returns the caller of a function that starts a call for one record. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> of(
            AsyncMapper.WithCall<? super K, ? super V, ?> mapper) {
        return (records, blocking, outcome) -> {
            AsyncCall<K, V> call = records.get(0);
            return await(mapper.apply(call.key(), call.value(), call), Collections::singletonList, outcome);
        };
    }

    /** Returns the caller of a function that starts a call for several records. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> ofBatches(
            BatchMapper<K, V, ?> mapper) {
        return (records, blocking, outcome) -> await(mapper.apply(records), results -> (List<?>) results, outcome);
    }

    /** Returns the caller of a function that blocks. */
    static <K extends @Nullable Object, V extends @Nullable Object> Caller<K, V> ofBlocking(
            BlockingMapper.WithCall<? super K, ? super V, ?> mapper) {
        return (records, blocking, outcome) -> {
            AsyncCall<K, V> call = records.get(0);
            var task = new FutureTask<>(
                    () -> {
                        try {
                            outcome.ended(
                                    Collections.singletonList(mapper.apply(call.key(), call.value(), call)), null);
                        } catch (Throwable failure) {
                            outcome.ended(null, failure);
                        }
                    },
                    true);
            blocking.execute(task);
            return task;
        };
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the outcome gets the failure
    private static @Nullable Future<?> await(
            @Nullable CompletionStage<?> stage, Function<@Nullable Object, @Nullable List<?>> asList, Outcome outcome) {
        requireNonNull(stage, "the function returned null instead of a CompletionStage")
                .whenComplete(
                        (result, failure) -> outcome.ended(failure == null ? asList.apply(result) : null, failure));
        return stage instanceof CompletableFuture<?> future ? future.toCompletableFuture() : null;
    }

    /** Receives the end of a call. */
    @FunctionalInterface
    interface Outcome {
        void ended(@Nullable List<?> results, @Nullable Throwable failure);
    }
}
