package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Payments;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.trial.BrokerMeter;
import io.streamwright.benchmarks.trial.Feed;
import io.streamwright.benchmarks.trial.Footprint;
import io.streamwright.benchmarks.trial.Latency;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Drives one trial of the ledger. The input is written and the output is read in the driver, so that the measured JVM
 * holds only the engine. Owned by the driver's main thread; two more threads feed the paced payments and sample the load.
 *
 * <p>The start runs from the launch of the JVM until each account has a balance. It includes creating the internal topics.
 *
 * <p>Requests are the broker's counts by API key, without heartbeats and the driver's own. With {@code --idle}, they are counted again for a
 * minute, from five minutes after the last result. Requests and connections by client id come from the clients' metrics at the end.
 */
final class LedgerRun {
    private static final int ACCOUNTS = 10_000;
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    /** Lets the JIT compilers finish, and the periodic requests slow down. */
    private static final Duration IDLE_WAIT = Duration.ofMinutes(5);

    /** Twice the longest interval of either engine's periodic requests. */
    private static final Duration IDLE_MEASUREMENT = Duration.ofMinutes(1);

    private final Trial trial;
    private final Payments payments;
    private final Payments.Audit audit;
    private final Feed feed;
    private final Consumer<byte[], byte[]> output;

    /** When the balance of each payment became visible, by id. */
    private final long[] visibleMs;

    private LedgerRun(Trial trial, Feed feed, Consumer<byte[], byte[]> output) {
        this.trial = trial;
        this.feed = feed;
        this.output = output;
        payments = trial.input().payments();
        audit = new Payments.Audit(payments);
        visibleMs = new long[payments.records()];
    }

    /** Returns the input for a warm-up and a measurement of {@code seconds}, at a rate in records per second. */
    static Input input(int partitions, int rate, int seconds) {
        return new Input(Pipeline.LEDGER, 2 * ACCOUNTS + 3 * seconds * rate, partitions, ACCOUNTS, rate);
    }

    static LedgerCost measure(Testbed testbed, Trial trial, boolean idles) throws IOException, InterruptedException {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", trial.address(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
        try (Feed feed = new Feed(trial);
                var output = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                BrokerMeter meter = new BrokerMeter(trial.brokerPid())) {
            output.assign(IntStream.range(0, trial.input().partitions())
                    .mapToObj(partition -> new TopicPartition(trial.outputTopic(), partition))
                    .toList());
            return new LedgerRun(trial, feed, output).run(testbed, meter, idles);
        }
    }

    private LedgerCost run(Testbed testbed, BrokerMeter meter, boolean idles) throws IOException, InterruptedException {
        feed.write(0, ACCOUNTS, payments::timestampMs);
        long launchMs = System.currentTimeMillis();
        try (TrialProcess process = testbed.launch(trial)) {
            readUntil(() -> audit.hasBalancesBefore(ACCOUNTS), process);
            long startMs = System.currentTimeMillis();
            LedgerCost.Load load = runPaced(startMs, process, meter);
            closeWindows(process);
            Optional<LedgerCost.Load> idle = idles ? Optional.of(runIdle(process, meter)) : Optional.empty();
            process.requestResult();
            Footprint footprint = process.awaitResult(Footprint.class);
            readRest(process);
            // Kafka Streams drops a record as late if another upstream task is ahead by more than the grace period.
            if (!trial.engine().isKafkaStreams()) {
                audit.verifyComplete();
            }
            long[] latenciesMs = IntStream.range(firstMeasuredId(), payments.closingId())
                    .mapToLong(id -> visibleMs[id] - startMs - Feed.dueAfterMs(id - ACCOUNTS, payments.rate()))
                    .toArray();
            return new LedgerCost(
                    (startMs - launchMs) / 1e3,
                    footprint,
                    load,
                    idle,
                    Latency.of(latenciesMs),
                    LedgerCost.keptUp(latenciesMs, trial.seconds()),
                    audit.droppedPercent());
        }
    }

    private int firstMeasuredId() {
        return payments.closingId() - trial.seconds() * payments.rate();
    }

    /** Feeds the paced payments, and reads until all of them have their balances. */
    private LedgerCost.Load runPaced(long startMs, TrialProcess process, BrokerMeter meter)
            throws IOException, InterruptedException {
        var feeder = new FutureTask<Void>(
                () -> feed.pace(ACCOUNTS, payments.closingId(), payments.rate(), startMs, payments::timestampMs), null);
        var sampler = new FutureTask<>(() -> {
            Thread.sleep(trial.warmUp().toMillis());
            Sample first = sample(process, meter);
            Thread.sleep(Math.max(0, startMs + 3000L * trial.seconds() - System.currentTimeMillis()));
            return sample(process, meter).since(first);
        });
        new Thread(feeder, "feeder").start();
        new Thread(sampler, "sampler").start();
        try {
            readUntil(feeder::isDone, process);
            feeder.get();
            readUntil(() -> audit.hasBalancesBefore(payments.closingId()), process);
            return sampler.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            feeder.cancel(true);
            sampler.cancel(true);
        }
    }

    private LedgerCost.Load runIdle(TrialProcess process, BrokerMeter meter) throws IOException, InterruptedException {
        Thread.sleep(IDLE_WAIT.toMillis());
        Sample first = sample(process, meter);
        Thread.sleep(IDLE_MEASUREMENT.toMillis());
        return sample(process, meter).since(first);
    }

    private Sample sample(TrialProcess process, BrokerMeter meter) throws IOException {
        return new Sample(
                meter.read(),
                System.nanoTime(),
                Throughput.cpuOf(process.pid()),
                Throughput.cpuOf(trial.brokerPid()),
                JvmThreads.COMPILERS.cpuSeconds(process.pid()) + JvmThreads.COMPILERS.cpuSeconds(trial.brokerPid()));
    }

    /** Kafka Streams commits the totals together with the last balances. Streamwright waits for the watermark. */
    private void closeWindows(TrialProcess process) throws IOException {
        feed.write(payments.closingId(), payments.records(), payments::timestampMs);
        readUntil(() -> audit.hasBalancesBefore(payments.records()), process);
        readUntil(() -> trial.engine().isKafkaStreams() || audit.hasAllWindows(), process);
    }

    private void readRest(TrialProcess process) throws IOException {
        Map<TopicPartition, Long> ends = output.endOffsets(output.assignment());
        readUntil(
                () -> ends.entrySet().stream().allMatch(end -> output.position(end.getKey()) >= end.getValue()),
                process);
    }

    private void readUntil(BooleanSupplier done, TrialProcess process) throws IOException {
        long lastOutputMs = System.currentTimeMillis();
        while (!done.getAsBoolean()) {
            process.requireNoFailure();
            var records = output.poll(POLL_TIMEOUT);
            long nowMs = System.currentTimeMillis();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                Payments.Entry entry = audit.add(record);
                if (entry.kind() == Payments.Kind.BALANCE) {
                    visibleMs[Math.toIntExact(entry.reference())] = nowMs;
                }
                lastOutputMs = nowMs;
            }
            if (nowMs - lastOutputMs > SILENCE_LIMIT.toMillis()) {
                throw process.failure("no output for " + SILENCE_LIMIT.toSeconds() + " s");
            }
        }
    }

    private record Sample(
            BrokerMeter.Counts counts,
            long nanos,
            double appCpuSeconds,
            double brokerCpuSeconds,
            double jitCpuSeconds) {
        LedgerCost.Load since(Sample first) {
            double seconds = (nanos - first.nanos) / 1e9;
            Map<String, Double> requests = new TreeMap<>();
            counts.requests()
                    .forEach((kind, count) ->
                            requests.put(kind, (count - first.counts.requests().getOrDefault(kind, 0L)) / seconds));
            requests.values().removeIf(rate -> rate <= 0);
            return new LedgerCost.Load(
                    (counts.transactions() - first.counts.transactions()) / seconds,
                    requests,
                    (appCpuSeconds - first.appCpuSeconds) / seconds,
                    (brokerCpuSeconds - first.brokerCpuSeconds) / seconds,
                    (jitCpuSeconds - first.jitCpuSeconds) / seconds);
        }
    }
}
