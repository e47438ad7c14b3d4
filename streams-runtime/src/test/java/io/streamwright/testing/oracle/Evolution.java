package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.oracle.View.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Deploys {@link RandomVersions} one after the other, over the old disks and with {@link Disturbances}.
 *
 * <p>Most deployments come at a random moment of live input, often while the last one still fills its stores. Around the others the
 * input pauses, so that each record that is written must be due to the deployment.
 */
final class Evolution implements AutoCloseable {

    /** Allows for a punctuation, and for an idle instance to read what another has committed. */
    private static final long QUIET_MS = 3_000;

    private static final long SLOW_ROW_MS = 60;

    /** Lets a fill outlast the start of a command. */
    private static final long SLOW_COMMIT_MS = 900;

    private final Choices choices;
    private final Path directory;
    private final List<Object> history;
    private final RandomVersions versions;
    private final List<Version> deployed = new ArrayList<>();
    private final BaseTables bases;
    private final Registry registry;
    private final SnapshotFaults snapshots;
    private final Properties settings;
    private final SimulatedApp app;
    private final Exposure exposure;
    private final Bystanders bystanders;
    private final Disturbances disturbances;
    private final StoreAudit stores;
    private final ViewAudit views;
    private int commits;
    private int slowRows;

    Evolution(Choices all, Path directory, List<Object> history) {
        this.choices = all.without(Set.of(Feature.DELETED_TOPIC, Feature.FAILING_RECORDS))
                .without(all.has(Feature.FORWARDED_EDITS) ? Set.of(Feature.SCHEMA_IDS) : Set.of());
        this.directory = directory;
        this.history = history;
        versions = new RandomVersions(choices);
        bases = new BaseTables(choices);
        registry = new Registry(choices, new FailingRecords(choices));
        snapshots = new SnapshotFaults(choices, directory);
        settings = drawSettings();
        app = new SimulatedApp(topologyOf(Version.EMPTY), settings, directory, choices.seed());
        exposure = new Exposure(app);
        bystanders = new Bystanders(app, exposure);
        disturbances = new Disturbances(choices, app, exposure, bystanders, 0);
        stores = new StoreAudit(app);
        views = new ViewAudit(app, bases);
    }

    private Properties drawSettings() {
        Dice dice = choices.dice("settings");
        Properties drawn = Disturbances.settings(choices);
        drawn.put(StreamsConfig.STRICT_CONFIG, "true"); // a change that is only tolerated promises nothing
        drawn.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, dice.pick(List.of("0", "500")));
        drawn.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, dice.pick(List.of("0", "0", "20", "100", "150")));
        drawn.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, bases.hasCaches() ? "10485760" : "0");
        drawn.put(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, choices.has(Feature.OBJECTS));
        // A table that is restored from its source topic would lose writes and edits.
        boolean needsChangelogs = choices.has(Feature.STORE_WRITES) || choices.has(Feature.FORWARDED_EDITS);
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

    SimulatedApp app() {
        return app;
    }

    void check() throws IOException {
        begin();
        int runs = choices.dice("deployments").between(2, 5);
        for (int run = 1; run <= runs; run++) {
            if (choices.takes("d" + run)) {
                redeploy(run);
            }
        }
        checkEnd();
    }

    /** Runs commands while the tables of a second version are filled. */
    void checkCommands(Path savepoints, Consumer<Situation> met) {
        var commands = new LiveCommands(choices, app, disturbances, bystanders, savepoints, met);
        begin();
        for (int run = 1; run <= 5 && !SimulatedFill.isUnfinished(app.cluster(), app.id()); run++) {
            stop(choices.dice("d" + run).oneIn(2));
            deployOrGoBack(versions.next(deployed, "d" + run));
        }
        slowRows = 40;
        disturbances.scheduleSome("commands", 5_000);
        bases.schedule(1, 5_000);
        int before = commits;
        app.cluster()
                .beforeEachCommit(transaction -> app.instanceOf(transaction.client())
                        .filter(any -> commits < before + 12)
                        .ifPresent(sender -> sender.stallWorker(SLOW_COMMIT_MS)));
        app.interruptWhen(() -> commits > before || app.cluster().timeline().nextActionMs() == Long.MAX_VALUE);
        commands.run(0, () -> stores::forgetTasks);
        checkEnd();
        commands.restoreEach(this::checkEnd);
    }

    private void begin() {
        app.createTopic(RandomTopology.UNRELATED, 1);
        app.cluster().beforeEachCommit(transaction -> commits++);
        exposure.ofDelay(Integer.MAX_VALUE); // all tasks wait for a deployment
        registry.watch(app);
        bases.begin(app);
        deploy(versions.first());
        registry.disturb(exposure, 10_000);
        snapshots.schedule(app, 10_000);
        bases.schedule(0, 500);
        app.runUntil("the first commit", () -> !app.committedOffsets().isEmpty() || app.elapsedMs() > QUIET_MS);
        app.runFor(600);
    }

    private void checkEnd() {
        settle();
        for (View view : current().views()) {
            if (view.operator() == Operator.SUPPRESS) {
                bases.tick();
                settle();
            }
        }
        views.compare(any -> true);
        stores.checkEnd();
        bystanders.checkEnd();
    }

    private void redeploy(int run) throws IOException {
        String step = "d" + run;
        Dice dice = choices.dice(step);
        boolean pausesInput = dice.oneIn(3) && choices.takes(step + "-paused");
        if (pausesInput) {
            settle();
        }
        Map<String, Integer> before = views.countRecords();
        boolean crashes = dice.oneIn(2) && choices.takes(step + "-crash");
        boolean losesLeader = dice.oneIn(2) && choices.takes(step + "-outage");
        stop(crashes);
        if (dice.oneIn(2) && !pausesInput && choices.has(Feature.FORWARDED_EDITS) && choices.takes(step + "-restore")) {
            editAndRestore(step);
        }
        if (losesLeader) {
            disturbances.interruptAPartition(choices.dice(step + "-outage"));
        }
        deployOrGoBack(versions.next(deployed, step));
        slowRows = !dice.oneIn(3) && choices.takes(step + "-slow") ? 20 : 0;
        long durationMs = dice.pick(List.of(300, 600, 2_000));
        disturbances.scheduleSome(step, durationMs);
        if (pausesInput) {
            settle();
            views.checkNoExtraRecords(before);
        }
        bases.schedule(run, durationMs);
        if (dice.oneIn(2) && choices.takes(step + "-cut")) {
            int enough = commits + dice.between(0, 4);
            long endMs = app.elapsedMs() + QUIET_MS;
            app.interruptWhen(() -> commits >= enough || app.elapsedMs() > endMs);
        } else {
            app.runFor(durationMs + dice.pick(List.of(0, 500, 5_000)));
        }
    }

    private void settle() {
        app.runUntilQuiet(QUIET_MS);
        note("settled");
        views.compare(view -> !current().dependsOn(view, Operator.SUPPRESS));
    }

    /** Transactions may stay open, and partitions unavailable. */
    private void stop(boolean crashes) {
        note(crashes ? "all crash" : "all close");
        disturbances.cancel();
        app.stop(crashes);
    }

    private void editAndRestore(String step) throws IOException {
        app.runUntil("all partitions are available", app.cluster()::isAvailable);
        note("savepoint and restore");
        app.cluster().writeSkippedMarkers();
        Path savepoints = Files.createDirectories(directory.resolve("savepoints"));
        try {
            Savepoint saved = app.savepoints().create(savepoints.resolve("saved"));
            try (SavepointEdit edit = saved.edit(savepoints.resolve("edited")).forwarding(true)) {
                for (View view : current().views()) {
                    String name = step + "-edit-" + view.name();
                    if (view.inputs().isEmpty() && choices.takes(name)) {
                        bases.edit(view, saved, edit, choices.dice(name));
                    }
                }
                app.savepoints()
                        .restore(edit.commit(), RestoreOptions.defaults().overwriting());
            }
        } finally {
            MoreFiles.deleteRecursively(savepoints, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private void deployOrGoBack(Version next) {
        try {
            deploy(next);
        } catch (IncompatibleDeploymentException refusal) {
            note(refusal.getMessage());
            new Refusals(deployed, next, bases).check(refusal);
            deploy(current());
        }
    }

    private void deploy(Version next) {
        note("deploy" + next);
        for (View view : next.views()) {
            if (app.cluster().topics().describe(view.output()).isEmpty()) {
                app.createTopic(view.output(), 1);
            }
            if (view.operator().readsTopic()) {
                bases.createIfMissing(view.name());
            }
        }
        stores.forgetTasks();
        app.deploy(topologyOf(next));
        views.deployed(next);
        deployed.add(next);
    }

    private Topology topologyOf(Version version) {
        return VersionTopology.of(version, choices, bases, this::takeTime, settings);
    }

    /** Makes a fill that writes no store in its own task span several transactions. */
    private void takeTime() {
        if (slowRows > 0) {
            slowRows--;
            app.cluster().timeline().spend(SLOW_ROW_MS);
        }
    }

    private Version current() {
        return Iterables.getLast(deployed);
    }

    private void note(Object event) {
        app.cluster().timeline().note(event);
    }

    @Override
    public void close() {
        history.addAll(app.cluster().timeline().events());
        try (snapshots;
                app) {
            stores.close();
        }
    }
}
