package io.streamwright.benchmarks.trial;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import javax.management.JMException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query of Nexmark as fast as its slowest stage allows. After a warm-up it measures for a fixed time. Then it ends
 * the input, and waits until all results are committed. Confined to the main thread of the measured JVM.
 *
 * <p>The measurement lasts 60 s. The warm-up lasts 40 s, and at least until the first windows have expired. The input is preloaded, but an
 * {@code InputGate} releases it as a live producer would: evenly, and only while the engine keeps up. Flink needs no gate, and the embedded
 * log has none. If the input ends early, {@code measured s} is below 60: raise {@code --scale}.
 */
final class SustainedRun {
    /** The requests come from the measured JVM, and take about half a percent of its CPU time. */
    private static final long POLL_INTERVAL_MS = 500;

    /** The work that may wait in repartition topics: enough for a few commits, so that no stage runs dry. */
    private static final int MAX_BACKLOG_SECONDS = 4;

    private static final long MIN_BACKLOG_RECORDS = 100_000;

    /** On two busy cores, the JIT compiler needs about this long. */
    private static final Duration MAX_WARM_UP = Duration.ofSeconds(40);

    private final Trial trial;
    private final LogAdmin topics;
    private final TrialProgress progress;
    private final @Nullable BrokerMeter broker;
    private final List<TopicPartition> inputs;
    private final long startNanos = System.nanoTime();

    /** The input records that have passed all stages. */
    private long done;

    private SustainedRun(Trial trial, LogAdmin topics, @Nullable BrokerMeter broker) {
        this.trial = trial;
        this.topics = topics;
        this.broker = broker;
        this.progress = new TrialProgress(trial, topics);
        this.inputs = progress.inputs();
    }

    @SuppressWarnings("try") // the engine runs on its own threads
    static SteadyState measure(Trial trial) throws Exception {
        boolean embedded = trial.engine().isEmbedded();
        Throughput work;
        double brokerBytes;
        try (BrokerMeter broker = embedded ? null : new BrokerMeter(trial.brokerPid());
                AutoCloseable engine = trial.engine().start(trial);
                EngineLog log = LogProviders.open(trial.address(), Map.of())) {
            var run = new SustainedRun(trial, log.topics(), broker);
            int records = trial.input().records();
            run.until(1, Throughput.UNLIMITED);
            run.until(records / 3, Comparators.min(trial.warmUp(), MAX_WARM_UP));
            run.until(Math.min(records / 3, trial.input().dataset().stepsToFillState()), Throughput.UNLIMITED);

            brokerBytes = -run.brokerBytes();
            var start = Throughput.Sample.take(trial, run.done);
            run.until(records, Duration.ofSeconds(trial.seconds()));
            work = Throughput.Sample.take(trial, run.done).since(start, 1);
            brokerBytes += run.brokerBytes();

            if (!trial.engine().isFlink()) { // it drains when it is closed
                run.drain();
            }
        }
        return new SteadyState(
                work, brokerBytes, embedded ? trial.input().nexmark().nextEvents() : InputGate.nextEvents());
    }

    private double brokerBytes() throws IOException, JMException {
        return broker == null ? Double.NaN : (double) broker.bytesInAndOut();
    }

    /** Waits until a number of records are done, or a time has passed. */
    private void until(long records, Duration limit) throws InterruptedException {
        for (long fromNanos = System.nanoTime(); done < records && System.nanoTime() - fromNanos < limit.toNanos(); ) {
            Thread.sleep(POLL_INTERVAL_MS);
            if (trial.engine().isFlink()) { // its small buffers keep the stages together
                done = inputs.stream().mapToLong(InputGate::nextOffset).sum();
                continue;
            }
            Map<TopicPartition, Long> ends = topics.stableOffsets(progress.repartitions());
            ToLongFunction<TopicPartition> committed = progress.committedOffsets();
            long backlog = TrialProgress.lag(ends, committed);
            done = inputs.stream().mapToLong(committed).sum() - backlog;
            double rate = 1e9 * (double) done / (double) (System.nanoTime() - startNanos);
            InputGate.setOpen(backlog < Math.max(MIN_BACKLOG_RECORDS, MAX_BACKLOG_SECONDS * rate));
        }
    }

    /** Waits until all is committed and no topic has grown since. The embedded log has no gate, so it reads all input. */
    private void drain() throws InterruptedException {
        InputGate.setOpen(false);
        while (!progress.hasCommitted(
                broker == null ? topics.endOffsets(inputs) : Maps.toMap(inputs, InputGate::nextOffset))) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }
}
