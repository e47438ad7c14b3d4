package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.TopologyDescription;
import io.streamwright.control.Deployment;
import io.streamwright.control.SimulatedImage;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.oracle.View.Operator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;

/** The application of a {@link Lifetime}, which runs one {@link Version} after another over the old disks. */
final class TableApplication implements AutoCloseable {
    /** Allows for a punctuation, and for an idle instance to read what another has committed. */
    static final long QUIET_MS = 3_000;

    private static final String WORK_ENDS = "fills and corrections end";
    private static final long MAX_PENDING_MS = 60_000;
    private static final long SLOW_ROW_MS = 60;

    final SimulatedApp app;
    final BaseTables bases;
    final Bugs bugs;
    final Bystanders bystanders;
    final Disturbances disturbances;
    final Lookups lookups;
    final Judge judge;
    final ViewAudit views;

    private final Choices choices;
    private final Registry registry;
    private final SnapshotFaults snapshots;
    private final Properties settings;
    private final Exposure exposure;
    private final StoreAudit stores;

    /** The versions that have run on the present state. */
    private List<Version> lineage = new ArrayList<>();

    private Version code = Version.EMPTY;
    private boolean isRunning;
    private int slowRows;

    TableApplication(Choices choices, Path directory, List<Object> history, Tally tally) {
        this.choices = choices;
        bases = new BaseTables(choices);
        bugs = new Bugs(choices, this::note);
        registry = new Registry(choices, new FailingRecords(choices));
        snapshots = new SnapshotFaults(choices, directory);
        settings = drawSettings(history);
        app = new SimulatedApp(topologyOf(Version.EMPTY), settings, directory, choices.seed());
        exposure = new Exposure(app);
        bystanders = new Bystanders(app, exposure);
        disturbances = new Disturbances(choices, app, exposure, bystanders, 0);
        stores = new StoreAudit(app);
        views = new ViewAudit(app);
        lookups = new Lookups(choices, app, bases);
        judge = new Judge(app, bases, bugs, tally);
        app.createTopic(RandomTopology.UNRELATED, 1);
        if (choices.has(Feature.SKIPS)) {
            app.createTopic(FailingRecords.TOPIC, 1);
        }
        exposure.ofDelay(Integer.MAX_VALUE); // all tasks wait for a deployment
        registry.watch(app);
        bases.begin(app);
    }

    private Properties drawSettings(List<Object> history) {
        Dice dice = choices.dice("settings");
        Properties drawn = Disturbances.settings(choices);
        drawn.put(StreamsConfig.STRICT_CONFIG, !choices.has(Feature.LENIENT));
        if (choices.has(Feature.SKIPS)) {
            drawn.put(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG, StreamsConfig.ERRORS_SKIP_SCOPE_RECORD);
            drawn.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, FailingRecords.TOPIC);
            drawn.put(
                    StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                    LogAndContinueProcessingExceptionHandler.class);
        }
        drawn.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, dice.pick(List.of("0", "500")));
        drawn.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, dice.pick(List.of("0", "0", "20", "100", "150")));
        drawn.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, bases.hasCaches() ? "10485760" : "0");
        drawn.put(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, choices.has(Feature.OBJECTS));
        // A table that is restored from its source topic would lose writes and edits, and cannot be rescaled.
        boolean needsChangelogs = choices.has(Feature.STORE_WRITES)
                || choices.has(Feature.FORWARDED_EDITS)
                || choices.has(Feature.RESCALES);
        drawn.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, dice.oneIn(4) || needsChangelogs ? "none" : "all");
        if (dice.oneIn(2)) {
            drawn.put("statestore.uncommitted.max.bytes", "1");
        }
        if (!dice.oneIn(20) || !choices.takes("rocksdb")) {
            drawn.put(
                    StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                    BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        }
        history.add(bases + " " + new TreeMap<>(drawn));
        drawn.putAll(snapshots.settings());
        registry.addTo(drawn);
        return drawn;
    }

    void begin(Version first) {
        deploy(first);
        registry.disturb(exposure, 10_000);
        snapshots.schedule(app, 10_000);
        bases.schedule(0, 500);
        app.runUntil("the first commit", () -> !app.committedOffsets().isEmpty() || app.elapsedMs() > QUIET_MS);
        app.runFor(600);
    }

    /** Returns the version that runs, or that starts next. */
    Version code() {
        return code;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Returns whether the application has run since it was last reset. */
    boolean hasState() {
        return !lineage.isEmpty();
    }

    void startIfStopped() {
        if (!isRunning) {
            deployOrGoBack(code);
        }
    }

    /** Takes the version that has last run on the present state. */
    void goBack() {
        code = Iterables.getLast(lineage);
    }

    void deployOrGoBack(Version next) {
        try {
            deploy(next);
        } catch (IncompatibleDeploymentException refusal) {
            note(refusal.getMessage());
            new Refusals(lineage, next, bases).check(refusal);
            goBack();
            deploy(code);
        }
    }

    private void deploy(Version next) {
        note(hasState() && next.equals(Iterables.getLast(lineage)) ? "start" : "deploy" + next);
        for (View view : next.views()) {
            if (app.cluster().topics().describe(view.output()).isEmpty()) {
                app.createTopic(view.output(), 1);
            }
            if (view.operator().readsTopic()) {
                bases.createIfMissing(view);
            }
        }
        lookups.createTopics(next);
        List<View> empty = next.views().stream().filter(bases::startsEmpty).toList();
        if (!empty.isEmpty()) {
            awaitTransactions(); // they decide the first record of these tables
        }
        stores.forgetTasks();
        Topology topology = topologyOf(next);
        app.deploy(topology);
        empty.forEach(bases::started);
        TopologyDescription description = topology.describe();
        views.deployed(next, description);
        judge.deployed(next, description);
        lineage.add(next);
        code = next;
        isRunning = true;
    }

    private Topology topologyOf(Version version) {
        return VersionTopology.of(version, choices, bases, bugs, this::takeTime, settings);
    }

    /** Makes a fill that writes no store in its own task span several transactions. */
    private void takeTime() {
        if (slowRows > 0) {
            slowRows--;
            app.cluster().timeline().spend(SLOW_ROW_MS);
        }
    }

    void slowDown(int rows) {
        slowRows = rows;
    }

    /** Transactions may stay open, and partitions unavailable. */
    void stop(boolean crashes) {
        if (isRunning) {
            note(crashes ? "all crash" : "all close");
            disturbances.cancel();
            app.stop(crashes);
            isRunning = false;
        }
    }

    /** Runs until all partitions are available, and none has an open transaction. */
    void awaitTransactions() {
        app.runUntil("no transaction is open", () -> {
            app.cluster().writeSkippedMarkers();
            return app.cluster().isAvailable()
                    && app.cluster().partitions().stream()
                            .allMatch(partition -> partition.stableOffset() == partition.endOffset());
        });
    }

    /** Returns an action that tells the model of a return to the present state. Inputs and outputs do not go back. */
    Runnable backUp() {
        List<Version> saved = List.copyOf(lineage);
        Runnable rows = bases.backUp();
        return () -> {
            lineage = new ArrayList<>(saved);
            rows.run();
            bugs.replaysUndone();
        };
    }

    /** Runs until nothing more happens, and judges the results unless dead letters wait. */
    void settle() {
        startIfStopped();
        app.runUntilQuiet(QUIET_MS);
        if (hasPendingWork()) {
            app.awaitReplays();
            long endMs = app.elapsedMs() + MAX_PENDING_MS;
            app.interruptWhen(() -> !hasPendingWork() || app.elapsedMs() > endMs);
            app.runUntilQuiet(QUIET_MS);
        }
        note("settled");
        if (!bugs.needReplay()) {
            judge.compare(view -> !code.dependsOn(view, Operator.SUPPRESS));
        }
        if (hasPendingWork()) {
            throw new Violation(WORK_ENDS, "the settled application still has a fill or a correction");
        }
    }

    /** Such work can wait for a periodic check, with no commit meanwhile. */
    private boolean hasPendingWork() {
        Deployment recorded = SimulatedImage.of(app.cluster(), app.id()).deployment();
        return app.hasQueuedReplays()
                || recorded.fill().isPresent()
                || !recorded.corrections().isEmpty();
    }

    /** Lets the brokers clean the inputs, once the application has read them. */
    void cleanInputs(Dice dice) {
        settle();
        stores.checkEnd(); // its copies must get the tombstones too
        bases.clean(dice);
    }

    void checkEnd() {
        settle();
        for (View view : code.views()) {
            if (view.operator() == Operator.SUPPRESS) {
                bases.tick();
                settle();
            }
        }
        judge.compare(any -> true);
        stores.checkEnd();
        bystanders.checkEnd();
    }

    void note(Object event) {
        app.cluster().timeline().note(event);
    }

    @Override
    public void close() {
        try (snapshots;
                app) {
            stores.close();
        }
    }
}
