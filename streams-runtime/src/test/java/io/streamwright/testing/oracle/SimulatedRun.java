package io.streamwright.testing.oracle;

import io.streamwright.StreamsConfig;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Batch.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/**
 * Runs a generated topology with a real idle time and disturbances. The input starts with a backlog and continues live.
 *
 * <p>Where an idle partition would make records late, every partition gets a heartbeat well within each idle time. The
 * producers do not notice the disturbances, so none of those is a reason to take a partition for idle.
 */
final class SimulatedRun implements AutoCloseable {
    /** The input lasts at least this many idle times. */
    private static final int MIN_IDLE_TIMES = 4;

    /** Allows for the requests and commits that pass time to the next task. */
    private static final long PROPAGATION_MS = 1_500;

    private final Choices choices;
    private final RandomTopology generated;
    private final Workload workload;
    private final List<Object> history;
    private final long idleMs;
    private final SimulatedApp app;

    private int written;
    private int heartbeats;
    private int ticks;

    SimulatedRun(Choices choices, RandomTopology generated, Path directory, List<Object> history) {
        this.choices = choices;
        this.generated = generated;
        this.workload = generated.workload();
        this.history = history;
        Dice dice = choices.dice("runtime");
        idleMs = generated.needsLiveSources() ? dice.pick(List.of(1_000, 2_000)) : dice.pick(List.of(0, 1_000));
        int commitMs = Math.max(choices.has(Feature.FLOOD) ? 20 : 0, dice.pick(List.of(0, 20, 100, 100, 300)));
        history.add("watermark.idle.ms=" + idleMs + " commit.interval.ms=" + commitMs);
        Properties settings = generated.settings();
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, String.valueOf(idleMs));
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, String.valueOf(commitMs));
        app = new SimulatedApp(generated.topology(), settings, directory, choices.seed());
        generated.sources().forEach(topic -> app.createTopic(topic, workload.partitions()));
        app.createTopic(Workload.ROWS, workload.partitions());
        app.createTopic(RandomTopology.UNRELATED, 2);
        app.createTopic(Draft.OUTPUT, 1);
    }

    /** Writes the workload, and runs until the application has committed all of it. */
    void writeInput() {
        app.write(generated.rows().stream().map(Workload.Input::toRecord).toList());
        long endMs = scheduleRecords();
        scheduleDisturbances(endMs);
        if (generated.needsLiveSources()) {
            writeHeartbeats();
        }
        history.add("start");
        app.start();
        app.runFor(endMs);
        Map<TopicPartition, Long> ends = app.topics()
                .endOffsets(generated.sources().stream()
                        .flatMap(topic -> IntStream.range(0, workload.partitions())
                                .mapToObj(partition -> new TopicPartition(topic, partition)))
                        .toList());
        app.runUntil("the input is committed", () -> hasCommitted(ends));
    }

    /** Writes the backlog and schedules the other records. Returns when the input ends. */
    private long scheduleRecords() {
        Dice dice = choices.dice("arrival");
        int backlog = choices.takes("live") ? dice.pick(List.of(0, 0, 15, 50)) : Integer.MAX_VALUE;
        long timeMs = 0;
        for (Workload.Input input : workload.records()) {
            Dice ofRecord = choices.dice(input.step());
            if (written < backlog) {
                write(input);
            } else {
                timeMs += ofRecord.oneIn(12) ? 1_500 : ofRecord.pick(List.of(0, 0, 100, 300));
                app.at(timeMs, () -> write(input));
            }
        }
        return Math.max(timeMs + 1, generated.needsLiveSources() ? MIN_IDLE_TIMES * idleMs : 500);
    }

    private void write(Workload.Input input) {
        note(input);
        app.write(List.of(input.toRecord()));
        written++;
    }

    private void writeHeartbeats() {
        if (ticks == 0) {
            heartbeats++;
            writeToAllSources(topic -> workload.heartbeats(heartbeats, topic, written));
            app.at(app.elapsedMs() + idleMs * 3 / 8, this::writeHeartbeats);
        }
    }

    private void writeToAllSources(Function<String, List<Event>> events) {
        app.write(generated.sources().stream()
                .flatMap(topic ->
                        events.apply(topic).stream().map(event -> new Workload.Input("", topic, event).toRecord()))
                .toList());
    }

    private void scheduleDisturbances(long endMs) {
        for (Disturbance disturbance : Disturbance.values()) {
            for (int index = 0; index < disturbance.times && choices.has(disturbance.feature); index++) {
                String step = disturbance.name().toLowerCase(Locale.ROOT) + index;
                Dice dice = choices.dice(step);
                if (choices.takes(step)) {
                    app.at(endMs * dice.between(0, 99) / 100, () -> disturb(disturbance, dice));
                }
            }
        }
    }

    private void disturb(Disturbance disturbance, Dice dice) {
        long durationMs = idleMs + dice.between(100, 1_000);
        int partition = dice.between(0, workload.partitions() - 1);
        note(disturbance + "(" + durationMs + " ms)");
        switch (disturbance) {
            case ABORT -> app.faults().at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("injected"));
            case LOST_COMMIT_RESPONSE ->
                app.faults().at(LogCall.COMMIT).afterItTookEffect().fail(() -> new TimeoutException("no response"));
            case CRASH -> {
                if (app.topics().names().contains(RandomTopology.UNRELATED)) { // or it would refuse to start
                    app.crash(dice.oneIn(2));
                }
            }
            case SLOW_COMMIT -> app.delayNextCommit(durationMs);
            case SLOW_FETCH -> app.holdFetches(held -> held.partition() == partition, durationMs);
            case SLOW_REQUEST -> app.delayNextRequest(durationMs, 0);
            case SLOW_RESPONSE -> {
                for (int earlier = dice.between(0, 2); earlier > 0; earlier--) { // a reading has several requests
                    app.delayNextRequest(0, 0);
                }
                app.delayNextRequest(0, durationMs);
            }
            case FAILING_REQUESTS -> app.failRequests(durationMs);
            case PAUSE -> app.pause(durationMs);
            case DELETED_TOPIC -> app.deleteTopic(RandomTopology.UNRELATED);
        }
    }

    private void note(Object event) {
        history.add(app.elapsedMs() + ":" + event);
    }

    /** The last offset of a partition is a transaction marker. */
    private boolean hasCommitted(Map<TopicPartition, Long> ends) {
        Map<TopicPartition, OffsetAndMetadata> committed = app.topics().lastCommittedOffsets("app", ends.keySet());
        return ends.entrySet().stream()
                .allMatch(end -> end.getValue() == 0
                        || (committed.containsKey(end.getKey())
                                && committed.get(end.getKey()).offset() >= end.getValue() - 1));
    }

    /** Runs until the silent partitions are idle and nothing more happens. */
    void settle() {
        app.runUntilQuiet(2 * idleMs + PROPAGATION_MS);
    }

    /** Writes ticks to one partition of each topic, or to all, and settles. */
    void closeWindows(boolean inOnePartition) {
        int partition = choices.dice("ticks").between(0, workload.partitions() - 1);
        note(inOnePartition ? "ticks in partition " + partition : "ticks");
        for (int count = generated.ticksToClose(); count > 0; count--) {
            List<Event> all = workload.ticks(++ticks);
            writeToAllSources(topic -> inOnePartition ? List.of(all.get(partition)) : all);
        }
        settle();
    }

    List<TestRecord<String, Long>> output() {
        return app.read(Draft.OUTPUT);
    }

    /** Returns the operators that have dropped a record as late. */
    List<String> lateDrops() {
        return app.metrics().keySet().stream()
                .filter(name -> name.name().equals("operator-drops-total")
                        && name.tags().get("reason").equals("late"))
                .map(name -> name.tags().get("processor-node-id") + " in "
                        + name.tags().get("task-id"))
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        app.close();
    }

    private enum Disturbance {
        /** Only once, because a task gives up on a record whose transaction is aborted twice. */
        ABORT(Feature.FAILURES, 1),
        LOST_COMMIT_RESPONSE(Feature.FAILURES, 1),
        CRASH(Feature.FAILURES, 2),
        SLOW_COMMIT(Feature.SLOW_TASKS, 2),
        SLOW_FETCH(Feature.SLOW_TASKS, 1),
        SLOW_REQUEST(Feature.SLOW_REQUESTS, 2),
        SLOW_RESPONSE(Feature.SLOW_REQUESTS, 1),
        FAILING_REQUESTS(Feature.FAILING_REQUESTS, 1),
        PAUSE(Feature.PAUSES, 2),
        DELETED_TOPIC(Feature.DELETED_TOPIC, 1);

        private final Feature feature;
        private final int times;

        Disturbance(Feature feature, int times) {
            this.feature = feature;
            this.times = times;
        }
    }
}
