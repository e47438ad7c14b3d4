package io.streamwright.harness.chaos;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.log.client.LogAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The instances of the {@link PaddedLedger} on one side of a switch. Confined to the job's thread. */
final class SwitchSide implements AutoCloseable {
    static final int INSTANCES = 2;
    static final int PARTITIONS = 4;

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final long POLL_MS = 200;

    private final String id;
    private final Map<String, String> settings;
    private final int padding;
    private final LogAdmin topics;
    private final Path directory;
    private final Map<Integer, LedgerProcess> processes = new TreeMap<>();

    SwitchSide(Map<String, String> settings, int padding, LogAdmin topics, Path directory) {
        this.id = requireNonNull(settings.get(StreamsConfig.APPLICATION_ID_CONFIG));
        this.settings = Map.copyOf(settings);
        this.padding = padding;
        this.topics = topics;
        this.directory = directory;
    }

    /** Starts all instances, and waits until each has tasks. */
    void start() throws IOException, InterruptedException {
        for (int index = 0; index < INSTANCES; index++) {
            restart(index);
        }
        awaitAllInstances();
    }

    /** Kills an instance with SIGKILL if it runs, and starts it with the same settings and state. */
    LedgerProcess restart(int index) throws IOException, InterruptedException {
        try (LedgerProcess former = processes.remove(index)) {
            if (former != null) {
                former.kill();
            }
        }
        List<String> arguments = new ArrayList<>(KafkaLauncher.LOG_OPTIONS);
        arguments.addAll(List.of(
                PaddedLedger.class.getName(),
                Integer.toString(padding),
                "state.dir=" + directory.resolve(nameOf(index))));
        settings.forEach((name, value) -> arguments.add(name + "=" + value));
        LedgerProcess started = LedgerProcess.start(
                directory, LedgerBuild.current(Map.of()), arguments, Optional.empty(), directory, nameOf(index));
        processes.put(index, started);
        return started;
    }

    String nameOf(int index) {
        return id + "-" + (index + 1);
    }

    void awaitAllInstances() throws InterruptedException {
        await(
                "give tasks to each instance",
                () -> topics.groupIds().contains(id)
                        && Maps.filterValues(topics.groupMembers(id), inputs -> !inputs.isEmpty())
                                        .size()
                                == INSTANCES);
    }

    /** Waits until the present records of each topic are processed, one topic after the other. */
    void awaitRead(String... inputs) throws InterruptedException {
        for (String input : inputs) {
            Map<TopicPartition, Long> ends = topics.endOffsets(IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition(input, number))
                    .toList());
            await("read " + input, () -> {
                Map<TopicPartition, Long> read =
                        Maps.transformValues(topics.lastCommittedOffsets(id), OffsetAndMetadata::offset);
                return ends.entrySet().stream().allMatch(end -> read.getOrDefault(end.getKey(), 0L) >= end.getValue());
            });
        }
    }

    private void await(String goal, BooleanSupplier isReached) throws InterruptedException {
        long startNanos = System.nanoTime();
        do {
            checkState(System.nanoTime() - startNanos < LIMIT.toNanos(), "%s did not %s in time", id, goal);
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            processes.forEach((index, process) ->
                    checkState(process.isAlive(), "%s has ended: %s", nameOf(index), process.lastOutput()));
        } while (!isReached.getAsBoolean());
    }

    void stop() throws InterruptedException {
        processes.values().forEach(LedgerProcess::sendStop);
        for (LedgerProcess process : processes.values()) {
            process.awaitEnd(LIMIT);
        }
    }

    @Override
    public void close() {
        processes.values().forEach(LedgerProcess::close);
    }
}
