package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.streamwright.StreamsBuilder;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.simulated.Partition;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Tasks that count steady input during an outage, each in partitions of its own. The generated tasks all need the same
 * output, and may have no input at that time.
 */
final class Bystanders {
    static final String OUTPUT = "bystanders-out";

    static final String INPUT = "bystanders";
    private static final int PARTITIONS = 2;
    private static final long INTERVAL_MS = 500;
    private static final List<String> KEYS = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> Workload.KEYS.stream()
                    .filter(key -> KeyPartitioner.partition(key.getBytes(UTF_8), PARTITIONS) == partition)
                    .findFirst()
                    .orElseThrow())
            .toList();

    private final SimulatedApp app;
    private final Exposure exposure;
    private final List<Long> writtenAtMs = new ArrayList<>();

    private long untilMs = -1;
    private long readersWaitUntilMs = -1;

    Bystanders(SimulatedApp app, Exposure exposure) {
        this.app = app;
        this.exposure = exposure;
        app.createTopic(INPUT, PARTITIONS);
        app.createTopic(OUTPUT, PARTITIONS);
    }

    static boolean areNeeded(Choices choices) {
        return choices.has(Feature.OUTAGES)
                || choices.has(Feature.FAILOVER)
                || choices.has(Feature.SHARED_CLUSTER)
                || choices.has(Feature.BACKUPS)
                || choices.has(Feature.DRAINS)
                || Switches.mayUseSavepoints(choices);
    }

    static void addTo(StreamsBuilder builder) {
        builder.<String, Long>stream(INPUT).groupByKey().count().toStream().to(OUTPUT);
    }

    /** Writes input for at least this long, and checks that the results become visible in time. */
    void keepBusy(long durationMs) {
        boolean isBusy = untilMs >= 0;
        untilMs = Math.max(untilMs, app.elapsedMs() + durationMs);
        if (!isBusy) {
            write();
        }
    }

    /** Counts results as visible once they are committed, while another producer's transaction hides them. */
    void readersWait(long durationMs) {
        readersWaitUntilMs = app.elapsedMs() + durationMs + INTERVAL_MS;
    }

    /** Writes a record to each partition. */
    void writeOnce() {
        writtenAtMs.add(app.elapsedMs());
        app.write(KEYS.stream()
                .map(key -> new ProducerRecord<>(INPUT, null, 1L, key, 1L))
                .toList());
    }

    /** Writes, and runs until the result is visible. */
    void awaitResult() {
        writeOnce();
        int written = writtenAtMs.size();
        app.runUntil(
                "new input has its result",
                () -> IntStream.range(0, PARTITIONS).allMatch(partition -> visibleCount(partition) >= written));
    }

    private void write() {
        if (!app.tasks().isEmpty()) { // the first deployment has its own time limit
            checkProgress();
        }
        writeOnce();
        if (app.elapsedMs() < untilMs) {
            app.at(app.elapsedMs() + INTERVAL_MS, this::write);
        } else {
            untilMs = -1;
        }
    }

    private void checkProgress() {
        long limitMs = app.elapsedMs() - IsolationAudit.MAX_WAIT_MS;
        long due = writtenAtMs.stream().filter(timeMs -> timeMs < limitMs).count();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (visibleCount(partition) < due && exposure.undisturbedSinceMs(taskOf(partition)) < limitMs) {
                throw new Violation(IsolationAudit.PROGRESS, describe(partition, due));
            }
        }
    }

    private TaskId taskOf(int partition) {
        return app.tasks().stream()
                .filter(task -> task.inputs().containsKey(new TopicPartition(INPUT, partition)))
                .findFirst()
                .orElseThrow()
                .id();
    }

    void checkEnd() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (visibleCount(partition) != writtenAtMs.size()) {
                throw new Violation(Trial.BATCH_RESULTS, describe(partition, writtenAtMs.size()));
            }
        }
    }

    private long visibleCount(int partition) {
        Partition output = app.cluster().partition(new TopicPartition(OUTPUT, partition));
        List<LogRecord> counts = app.elapsedMs() <= readersWaitUntilMs
                ? output.committed(0, output.endOffset())
                : output.read(0, Integer.MAX_VALUE).records();
        return counts.isEmpty() ? 0 : Longs.fromByteArray(counts.getLast().value());
    }

    private String describe(int partition, long expected) {
        return OUTPUT + "-" + partition + " shows a count of " + visibleCount(partition) + ", not " + expected;
    }
}
