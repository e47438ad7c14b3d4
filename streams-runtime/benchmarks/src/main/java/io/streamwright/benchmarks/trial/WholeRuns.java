package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Probe;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.Logs;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Two runs of a query in one JVM, each until all results of the whole input are committed.
 *
 * @param coldSeconds the first run, from the start of the JVM
 * @param warmSeconds the second run, from its first record
 * @param cpuSeconds of the second run
 * @param peakRssMegabytes up to the end of the first run
 */
public record WholeRuns(double coldSeconds, double warmSeconds, double cpuSeconds, double peakRssMegabytes) {
    /** The requests come from the measured JVM: at 25 ms they take a tenth of its CPU time. */
    private static final long POLL_INTERVAL_MS = 100;

    /** Returns runs per second. */
    public double warmSpeed() {
        return 1 / warmSeconds;
    }

    /** Returns runs per second. */
    public double coldSpeed() {
        return 1 / coldSeconds;
    }

    static WholeRuns measure(Trial trial) throws Exception {
        Moment cold = runToEnd(trial.rehearsal());
        double peakRss = Throughput.readPeakRss();
        Probe.reset();
        CompletableFuture<Moment> firstRecord = Probe.nextInput().thenApply(any -> Moment.now());
        Moment end = runToEnd(trial);
        Moment start = firstRecord.join();
        return new WholeRuns(cold.seconds, end.seconds - start.seconds, end.cpuSeconds - start.cpuSeconds, peakRss);
    }

    @SuppressWarnings("try") // the engine runs on its own threads
    private static Moment runToEnd(Trial trial) throws Exception {
        if (trial.engine().isFlink()) {
            trial.engine().start(trial).close(); // its input is bounded, so this waits for the last checkpoint
            return Moment.now();
        }
        try (AutoCloseable engine = trial.engine().start(trial);
                LogClient log = Logs.open(trial.address(), Map.of())) {
            awaitCommitted(
                    log.topics(), trial, log.topics().endOffsets(partitions(trial, Stream.of(trial.inputTopic()))));
            // A pass in which no repartition topic has grown shows that the last stage has committed.
            List<TopicPartition> repartitions = partitions(
                    trial,
                    log.topics().names().stream()
                            .filter(name -> name.startsWith(trial.id() + "-KSTREAM") && name.endsWith("-repartition")));
            Map<TopicPartition, Long> done = Map.of();
            Map<TopicPartition, Long> ends = log.topics().endOffsets(repartitions);
            while (!ends.equals(done)) {
                awaitCommitted(log.topics(), trial, ends);
                done = ends;
                ends = log.topics().endOffsets(repartitions);
            }
            return Moment.now();
        }
    }

    private static List<TopicPartition> partitions(Trial trial, Stream<String> topics) {
        return topics.flatMap(topic -> IntStream.range(0, trial.input().partitions())
                        .mapToObj(partition -> new TopicPartition(topic, partition)))
                .toList();
    }

    private static void awaitCommitted(LogTopics topics, Trial trial, Map<TopicPartition, Long> ends)
            throws InterruptedException {
        while (!hasReached(topics.lastCommittedOffsets(trial.id()), ends)) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }

    private static boolean hasReached(
            Map<TopicPartition, OffsetAndMetadata> committed, Map<TopicPartition, Long> ends) {
        var none = new OffsetAndMetadata(0);
        return ends.entrySet().stream()
                .allMatch(end -> committed.getOrDefault(end.getKey(), none).offset() >= end.getValue());
    }

    /** Times since the start of the JVM. */
    private record Moment(double seconds, double cpuSeconds) {
        static Moment now() {
            return new Moment(
                    ManagementFactory.getRuntimeMXBean().getUptime() / 1e3,
                    Throughput.cpuOf(ProcessHandle.current().pid()));
        }
    }
}
