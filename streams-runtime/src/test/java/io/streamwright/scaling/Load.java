package io.streamwright.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.OutputWatch;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A {@link CountingApplication} under a steady load, whichever instances run it. */
final class Load implements AutoCloseable {
    private static final Duration LONG = Duration.ofMinutes(3);
    private static final int KEYS_OF_TASK = 8;

    private final EngineLog log;
    private final SteadyWriter writer;
    private final CountedOutput output = new CountedOutput();
    private final OutputWatch watch;
    private final int tasks;

    /** Creates the topics that are missing, and starts writing input and watching output. */
    Load(CountingApplication application, int tasks) {
        this.tasks = tasks;
        this.log = LogProviders.open(application.address(), Map.of());
        log.topics().createIfMissing(new TopicSpec(application.input(), tasks, Map.of()));
        log.topics().createIfMissing(new TopicSpec(application.output(), tasks, Map.of()));
        this.writer = new SteadyWriter(application.address(), application.input(), tasks * KEYS_OF_TASK);
        this.watch = new OutputWatch(application.address(), application.output(), output::add);
    }

    EngineLog log() {
        return log;
    }

    int tasks() {
        return tasks;
    }

    CountedOutput output() {
        return output;
    }

    /** Waits until these instances, and no others, commit for even shares of the tasks. */
    void awaitShares(String... instances) {
        await().atMost(LONG).until(() -> {
            Map<String, Long> shares = output.owners().values().stream()
                    .collect(Collectors.groupingBy(instance -> instance, Collectors.counting()));
            return shares.keySet().equals(Set.of(instances))
                    && shares.values().stream()
                            .allMatch(share -> Math.abs(share * instances.length - tasks) < instances.length);
        });
    }

    /** Waits for the given number of further commits by each task. */
    void awaitCommits(Set<Integer> chosen, int times) {
        Map<Integer, Long> before = new HashMap<>(output.commits());
        await().atMost(LONG)
                .until(() -> chosen.stream()
                        .allMatch(task ->
                                output.commits().getOrDefault(task, 0L) - before.getOrDefault(task, 0L) >= times));
    }

    /** Returns the tasks whose last commit is an instance's. */
    Set<Integer> tasksOf(String instance) {
        return output.owners().entrySet().stream()
                .filter(owner -> owner.getValue().equals(instance))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Ends the input, waits for the last of it, and fails if a record was counted twice or not at all. */
    int finishExactly() {
        int rounds = writer.stop();
        Map<String, Long> expected = new TreeMap<>();
        writer.keys().forEach(key -> expected.put(key, (long) rounds));
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(new TreeMap<>(output.counts())).isEqualTo(expected));
        assertThat(output.mistakes()).isEmpty();
        return rounds;
    }

    @Override
    public void close() {
        writer.stop();
        watch.close();
        log.close();
    }
}
