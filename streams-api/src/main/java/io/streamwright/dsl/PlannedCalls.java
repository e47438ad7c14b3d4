package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.async.CallOperator;
import io.streamwright.dsl.operator.async.Caller;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.KStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds an asynchronous operator to the DSL's logical plan. */
record PlannedCalls<K extends @Nullable Object, V extends @Nullable Object>(
        PlannedStream<K, V> stream, Async<K, V> options) {
    private static final String PREFIX = "KSTREAM-ASYNC-";
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);

    PlannedCalls {
        requireNonNull(options, "async cannot be null");
    }

    <R extends @Nullable Object> KStream<K, R> ofEachRecord(Caller<K, V> caller) {
        return ofBatches(caller, 1, Duration.ZERO);
    }

    <R extends @Nullable Object> KStream<K, R> ofBatches(Caller<K, V> caller, int size, Duration wait) {
        requireNonNull(wait, "maxWait cannot be null");
        if (size < 1 || wait.isNegative() || wait.compareTo(LONGEST_WAIT) > 0) {
            throw new IllegalArgumentException(
                    "a batch needs a size of at least 1 and a wait from zero to a day, but has " + size + " and "
                            + wait);
        }
        PlanRecorder recorder = stream.recorder();
        String node = recorder.nodeName(options.name(), PREFIX);
        String store = options.name() != null ? node + "-pending" : recorder.generated(node + "-pending");
        SerdePair<K, V> serdes = new SerdePair<>(options.keySerde(), options.valueSerde()).or(stream.serdes());
        StepWork work = new StepWork.FreeKey(
                new CallOperator<>(node, store, serdes.key(), serdes.value(), options, caller, size, wait));
        StreamStep step = recorder.step(node, List.of(stream.origin()), Effect.OPAQUE, work);
        return stream.after(step, new SerdePair<K, R>(serdes.key(), null), stream.rekeyed());
    }
}
