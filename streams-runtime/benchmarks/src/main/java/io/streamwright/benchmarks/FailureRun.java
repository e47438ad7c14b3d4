package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.CopiesAndCounts;
import io.streamwright.benchmarks.data.FailureKind;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.FailureCost;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.examples.Console;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Drives the trials of the workload {@code failures}.
 *
 * <p>In the cells {@code step} and {@code record}, user code throws for 1 % of the records, chosen by their value. In {@code step} only the
 * failing step is skipped, so the record's copy stays. In {@code record} it is skipped whole, and the result is compared with that of
 * {@code ks-tuned} in {@code step}. No count may include a record that has failed.
 */
final class FailureRun {
    private static final int KEYS = 10_000;

    // The highest rates, in records per second, for which the input lasts.
    private static final int KAFKA_RATE = 400_000;
    private static final int EMBEDDED_RATE = 1_000_000;

    /** Covers the waits for a commit at both ends of the measurement. */
    private static final int SPARE_SECONDS = 4;

    private FailureRun() {}

    static Input input(Engine engine, int seconds) {
        int totalSeconds = FailureCost.warmUpSeconds(seconds) + seconds + SPARE_SECONDS;
        return new Input(
                Pipeline.COPY_AND_COUNT, totalSeconds * (engine.isEmbedded() ? EMBEDDED_RATE : KAFKA_RATE), 4, KEYS);
    }

    /** Kafka Streams cannot skip a whole record, and its transactional stores help only after an abort. */
    static boolean supports(Engine engine, FailureKind kind) {
        return switch (kind) {
            case NONE, STEP -> engine != Engine.KS_TRANSACTIONAL;
            case TASK -> true;
            case RECORD -> !engine.isKafkaStreams();
        };
    }

    static FailureCost measure(Testbed testbed, Trial trial) throws IOException, InterruptedException {
        FailureCost cost;
        try (TrialProcess process = testbed.launch(trial)) {
            cost = process.awaitResult(FailureCost.class);
        }
        try (EngineLog log = LogProviders.open(trial.address(), Map.of());
                TopicReader<byte[], byte[]> copies = open(log, trial.copyTopic());
                TopicReader<byte[], byte[]> counts = open(log, trial.outputTopic())) {
            var model = new CopiesAndCounts(trial.input().amounts(), trial.failureKind(), endIndexes(log, trial));
            model.checkCopies(copies.readAll());
            model.checkCounts(counts.readAll());
        }
        return cost;
    }

    private static TopicReader<byte[], byte[]> open(EngineLog log, String topic) {
        return TopicReader.open(log, topic, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Returns the index of the first uncommitted record in each input partition. */
    private static List<Long> endIndexes(EngineLog log, Trial trial) {
        Map<TopicPartition, OffsetAndMetadata> committed = log.topics().lastCommittedOffsets(trial.id());
        List<Long> indexes = new ArrayList<>();
        try (TopicReader<byte[], byte[]> input = open(log, trial.inputTopic())) {
            for (TopicPartition partition : input.partitions()) {
                input.seekToEnd();
                input.seek(
                        partition,
                        committed
                                .getOrDefault(partition, new OffsetAndMetadata(0))
                                .offset());
                Iterator<ConsumerRecord<byte[], byte[]>> rest = input.readAll().iterator();
                indexes.add(
                        rest.hasNext()
                                ? CopiesAndCounts.indexOf(rest.next())
                                : trial.input().records());
            }
        }
        return indexes;
    }

    static void print(Map<FailureKind, Results<FailureCost>> cells, Console console) {
        ToDoubleFunction<FailureCost> rate = FailureCost::recordsPerSecond;
        Results<FailureCost> healthy = cells.getOrDefault(FailureKind.NONE, new Results<>());
        Results<FailureCost> step = cells.getOrDefault(FailureKind.STEP, new Results<>());
        cells.forEach((kind, results) -> {
            Results<FailureCost> peers = kind == FailureKind.RECORD ? step : results;
            new Table<>("failures: " + kind.description(), results)
                    .median("records/s", "%,.0f", rate)
                    .spread(rate)
                    .column(
                            "of no failure",
                            "%.0f %%",
                            engine -> 100 * results.median(engine, rate) / healthy.median(engine, rate))
                    .column(
                            kind == FailureKind.RECORD ? "vs ks, scope step" : "vs best ks",
                            "%.2fx",
                            engine -> results.median(engine, rate) / peers.highest(Engine::isKafkaStreams, rate))
                    .median("exceptions", "%,.0f", run -> (double) run.exceptions())
                    .median("app CPU s/M", "%.2f", run -> run.work().cpuSecondsPerMillion())
                    .median("measured s", "%.1f", run -> run.work().seconds())
                    .median("JIT s", "%.1f", run -> run.work().jitSeconds())
                    .print(console);
        });
    }
}
