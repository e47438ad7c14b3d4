package io.streamwright.testing.oracle;

import io.streamwright.StreamsConfig;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Batch.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a generated topology with a real idle time, {@link Disturbances} and audits. The input starts with a backlog and continues live.
 *
 * <p>Where an idle partition would make records late, every partition gets a heartbeat well within each idle time. The
 * producers do not notice the disturbances, so none of those is a reason to take a partition for idle.
 */
final class SimulatedRun implements AutoCloseable {
    /** The input lasts at least this many idle times. */
    private static final int MIN_IDLE_TIMES = 4;

    /** Allows for the requests and commits that pass time to the next task. */
    private static final long PROPAGATION_MS = 1_500;

    /** An instance that has long been idle takes up to this long to read what the tasks of another have committed. */
    private static final long IDLE_READING_MS = 5_000;

    private final Choices choices;
    private final RandomTopology generated;

    private final List<Object> history;
    private final long idleMs;
    private final SimulatedApp app;
    private final Exposure exposure;
    private final Bystanders bystanders;
    private final Disturbances disturbances;
    private final SnapshotFaults snapshots;

    /** Null unless the run is {@linkplain #audit audited}. */
    private TransactionAudit transactions;

    private StoreAudit stores;

    private Workload workload;

    private boolean areProducersStopped;

    /** The number of records that wait for {@link #releaseInput}. */
    private int reserved;

    private int due;
    private int written;
    private int heartbeats;
    private int ticks;

    SimulatedRun(Choices choices, RandomTopology generated, Path directory, List<Object> history) {
        this.choices = choices;
        this.generated = generated;
        this.workload = generated.workload();
        this.history = history;
        Dice dice = choices.dice("runtime");
        // The producers stop before a rescale, which must not leave the partitions idle.
        List<Integer> whileLive =
                choices.has(Feature.RESCALES) || choices.has(Feature.ACCOUNTS) ? List.of(8_000) : List.of(1_000, 2_000);
        idleMs = dice.pick(generated.needsLiveSources() ? whileLive : List.of(0, 1_000));
        boolean hasManySteps = choices.has(Feature.FLOOD)
                || choices.has(Feature.SERVICE_CALLS)
                || (choices.has(Feature.LIFETIME) && generated.needsLiveSources());
        int commitMs = Math.max(hasManySteps ? 20 : 0, dice.pick(List.of(0, 20, 100, 100, 300)));
        Properties settings = Disturbances.settings(choices);
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, String.valueOf(idleMs));
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, String.valueOf(commitMs));
        history.add(new TreeMap<>(settings));
        settings.putAll(generated.settings());
        snapshots = new SnapshotFaults(choices, directory);
        settings.putAll(snapshots.settings());
        app = new SimulatedApp(generated.topology(), settings, directory, choices.seed());
        generated.sources().forEach(topic -> app.createTopic(topic, workload.partitions()));
        app.createTopic(Workload.ROWS, workload.partitions());
        app.createTopic(RandomTopology.UNRELATED, 2);
        app.createTopic(Draft.OUTPUT, 1);
        app.createTopic(FailingRecords.TOPIC, 1);
        if (choices.has(Feature.SEVERAL_WORKERS)) {
            app.cluster().slowDownAppends(choices.dice("appends").pick(List.of(5, 20, 20, 60)));
        }
        exposure = new Exposure(app);
        bystanders = new Bystanders(app, exposure);
        disturbances = new Disturbances(choices, app, exposure, bystanders, idleMs);

        generated.service().begin(choices.dice("service"), app.cluster().timeline(), app::steppingProcess);
        generated.database().begin();
        generated.registry().watch(app);
        app.afterEachStep(generated.service()::check);
    }

    /** Starts the checks of each commit. They assume that no tool changes topics or offsets. */
    void audit() {
        transactions = new TransactionAudit(app);
        stores = new StoreAudit(app);
        IsolationAudit.watch(app, exposure);
    }

    /** Puts a wrapper between each instance and the cluster. */
    void plant(UnaryOperator<EngineLog> defect) {
        app.wrapInstances(defect);
    }

    /** Writes the workload, and runs until the application has committed all of it. */
    void writeInput() {
        long endMs = scheduleInput(workload);
        app.start();
        disturbServers(endMs);
        app.runFor(endMs);
        awaitCommit();
    }

    void disturbServers(long endMs) {
        generated.registry().disturb(exposure, endMs);
        generated.database().disturb(choices, app, exposure, endMs);
    }

    Disturbances disturbances() {
        return disturbances;
    }

    Bystanders bystanders() {
        return bystanders;
    }

    /** Returns the faults of another application on the cluster, for which any task may have to wait. */
    Disturbances disturbancesOf(SimulatedApp other) {
        exposure.ofDelay(Integer.MAX_VALUE);
        return new Disturbances(choices, other, exposure, bystanders, idleMs);
    }

    void releaseInput(int records) {
        reserved = Math.max(0, reserved - records);
        writeDueRecords();
    }

    /** Begins the input of a {@link Lifetime}, in which all records are reserved. Its ticks may be those of any of some workloads. */
    void beginReservedInput(List<Workload> ofTicks, long endMs) {
        exposure.ofDelay(Integer.MAX_VALUE); // all tasks wait for a command
        app.write(ofTicks.stream()
                .flatMap(last -> generated.rows(last).stream())
                .distinct()
                .map(Workload.Input::toRecord)
                .toList());
        due = workload.records().size();
        reserved = due;
        generated.globals().ifPresent(globals -> globals.schedule(app, endMs));
        snapshots.schedule(app, endMs);
        if (generated.needsLiveSources()) {
            writeHeartbeats();
        }
    }

    void stopProducers() {
        app.runUntil("the first record", () -> written > 0 || workload.records().isEmpty());
        areProducersStopped = true;
        writeToAllSources(topic -> written > 0 ? List.of() : workload.heartbeats(0, topic, 0));
    }

    void startProducers(int partitions) {
        workload = workload.withPartitions(partitions);
        areProducersStopped = false;
        writeDueRecords();
    }

    SimulatedApp app() {
        return app;
    }

    /** Returns when the input ends. */
    long scheduleInput(Workload ofTicks) {
        app.write(generated.rows(ofTicks).stream().map(Workload.Input::toRecord).toList());
        long endMs = scheduleRecords();
        generated.globals().ifPresent(globals -> globals.schedule(app, endMs));
        disturbances.schedule(endMs);
        snapshots.schedule(app, endMs);
        if (generated.needsLiveSources()) {
            writeHeartbeats();
        }
        note("start");
        return endMs;
    }

    void awaitCommit() {

        Map<TopicPartition, Long> ends = app.cluster().partitions().stream()
                .filter(partition ->
                        generated.sources().contains(partition.name().topic()))
                .collect(Collectors.toMap(Partition::name, Partition::endOffset));
        app.runUntil("the input is committed", () -> hasCommitted(app, ends));
    }

    /** Writes the backlog and schedules the other records. Returns when the input ends. */
    private long scheduleRecords() {
        Dice dice = choices.dice("arrival");
        int backlog = choices.takes("live") ? dice.pick(List.of(0, 0, 15, 50)) : Integer.MAX_VALUE;
        long timeMs = 0;
        for (Workload.Input input : workload.records()) {
            Dice ofRecord = choices.dice(input.step());
            if (due < backlog) {
                writeNext();
            } else {
                timeMs += ofRecord.oneIn(12) ? 1_500 : ofRecord.pick(List.of(0, 0, 100, 300));
                app.at(timeMs, this::writeNext);
            }
        }
        return Math.max(timeMs + 1, generated.needsLiveSources() ? MIN_IDLE_TIMES * idleMs : 500);
    }

    private void writeNext() {
        due++;
        writeDueRecords();
    }

    private void writeDueRecords() {
        while (!areProducersStopped
                && written < Math.min(due, workload.records().size() - reserved)) {
            Workload.Input input = workload.records().get(written++);
            note(input);
            app.write(List.of(input.toRecord()));
        }
    }

    private void writeHeartbeats() {
        if (ticks == 0) {
            heartbeats++;
            if (!areProducersStopped) {
                writeToAllSources(topic -> workload.heartbeats(heartbeats, topic, written));
            }
            app.at(app.elapsedMs() + idleMs * 3 / 8, this::writeHeartbeats);
        }
    }

    private void writeToAllSources(Function<String, List<Event>> events) {
        app.write(generated.sources().stream()
                .flatMap(topic ->
                        events.apply(topic).stream().map(event -> new Workload.Input("", topic, event).toRecord()))
                .toList());
    }

    private void note(Object event) {
        app.cluster().timeline().note(event);
    }

    /** The last offset of a partition is a transaction marker. */
    private static boolean hasCommitted(SimulatedApp app, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, OffsetAndMetadata> committed = app.committedOffsets();
        return ends.entrySet().stream()
                .allMatch(end -> end.getValue() == 0
                        || (committed.containsKey(end.getKey())
                                && committed.get(end.getKey()).offset() >= end.getValue() - 1));
    }

    /** Runs until the silent partitions are idle and nothing more happens. */
    void settle() {
        // A call commits nothing during its three retries.
        long retriesMs = choices.has(Feature.CALLS) ? 3 * RandomStreams.MAX_BACKOFF.toMillis() : 0;
        app.runUntilQuiet(
                retriesMs + 2 * idleMs + PROPAGATION_MS + (app.instances().size() > 1 ? IDLE_READING_MS : 0));
    }

    /** Writes ticks to one partition of each topic, or to all, and settles. */
    void closeWindows(boolean inOnePartition) {
        writeTicks(inOnePartition);
        settle();
    }

    void writeTicks(boolean inOnePartition) {
        int partition = choices.dice("ticks").between(0, workload.partitions() - 1);
        note(inOnePartition ? "ticks in partition " + partition : "ticks");
        for (int count = generated.ticksToClose(); count > 0; count--) {
            List<Event> all = workload.ticks(++ticks);
            writeToAllSources(topic -> inOnePartition ? List.of(all.get(partition)) : all);
        }
    }

    /** Makes the checks that need a run to have settled. */
    void auditEnd() {
        transactions.checkEnd();
        stores.checkEnd();
        bystanders.checkEnd();
        generated.globals().ifPresent(globals -> globals.checkEnd(app));
    }

    void auditSinks() {
        app.runUntil("the sinks have their records", generated.database()::isFilled);
        generated.database().checkEnd();
    }

    /** Replays all dead letters into the running application, twice, and checks the totals. */
    void fixAndReplay() {
        app.cluster().network().dropFaults();
        generated.failures().setFixed(true);
        for (int round = 0; round < 2; round++) {
            app.deadLetters().accepting("unordered-rows").replay(any -> true);
        }
        app.awaitReplays();
        settle();
        generated.failures().checkTotals(output());
        generated.failures().setFixed(false);
    }

    List<LogRecord> deadLetters() {
        return app.cluster()
                .partition(new TopicPartition(FailingRecords.TOPIC, 0))
                .read(0, Integer.MAX_VALUE)
                .records();
    }

    List<TestRecord<String, Long>> output() {
        return app.read(Draft.OUTPUT);
    }

    /** Returns the operators that have dropped a record as late. */
    List<String> lateDrops() {

        return app.instances().stream()
                .flatMap(instance -> instance.metrics().keySet().stream())
                .filter(name -> name.name().equals("operator-drops-total")
                        && name.tags().get("reason").equals("late"))
                .map(name -> name.tags().get("processor-node-id") + " in "
                        + name.tags().get("task-id"))
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        history.addAll(app.cluster().timeline().events());
        try (snapshots;
                app) {
            Optional.ofNullable(stores).ifPresent(StoreAudit::close);
        }
    }
}
