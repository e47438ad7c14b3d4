package io.streamwright.testing.oracle;

import static com.google.common.base.Verify.verify;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** An application with a {@link RandomTopology}: events, windows, timers, calls and sinks. Each action gets a part of its workload. */
final class StreamApplication implements Application {
    /** The time over which the faults of its database, registry and snapshots are spread. */
    private static final long FAULTS_MS = 10_000;

    final SimulatedRun run;
    final EventJudge judge;

    private final Choices choices;
    private final SimulatedApp app;
    /** The first version. All versions have its input and its results. */
    private final RandomTopology generated;

    private final Rescales rescales;
    private final Optional<Shop> shop;

    /** The version that runs, or that starts next. */
    private Blueprint code;
    /** The version that has last run on the present state; null after a reset. */
    private Blueprint lastRun;

    private Optional<TransactionAudit> transactions = Optional.empty();
    private boolean isRunning;
    private boolean hasInputEnded;

    /** The version from which each code was built. */
    private final IdentityHashMap<Blueprint, RandomTopology> versions = new IdentityHashMap<>();
    /** Whether the bug of the {@link MendedSums} has touched the present state. */
    private boolean hasWrongSums;
    /** The service that has had all calls of a successor, and no others. */
    private Optional<Service> ofSuccessor = Optional.empty();

    StreamApplication(Choices choices, Path directory, List<Object> history, Tally tally) {
        this.choices = choices;
        generated = new RandomTopology(choices);
        history.add(generated);
        run = new SimulatedRun(choices, generated, directory, history);
        app = run.app();
        code = app.blueprint();
        versions.put(code, generated);
        generated.sums().ifPresent(sums -> sums.createOutputs(app));
        hasWrongSums = generated.sums().filter(sums -> sums.hasBug).isPresent();
        judge = new EventJudge(generated, run, tally);
        rescales = new Rescales(choices, this, generated.workload());
        shop = generated
                .accounts()
                .map(accounts ->
                        new Shop(choices, app, accounts, generated.workload().partitions()));
        if (choices.has(Feature.ACLS)
                && shop.isEmpty()) { // a sink must know its topic by the same id as the commands do
            var user = new RestrictedLog();
            user.hasTopicIds = Users.onCluster(choices, new RestrictedLog()).hasTopicIds;
            app.runAs(user);
        }
    }

    /** Leaves out the features that exclude each other. Most seeds save time by having either few operators or few faults. */
    static Choices supported(Choices all) {
        Choices rest = all.without(Set.of(Feature.DELETED_TOPIC, Feature.FLOOD)); // a restore needs all inputs
        if (rest.has(Feature.CHAIN)) {
            return rest.without(Feature.parse("ACCOUNTS,CALLS,SERVICE_CALLS,PROCESSORS,FAILING_RECORDS"));
        }
        Dice dice = all.dice("size");
        if (rest.has(Feature.ACCOUNTS)) { // they have dead letters and edits of their own
            rest = rest.without(Set.of(Feature.FAILING_RECORDS, Feature.SCHEMA_IDS));
            if (!dice.oneIn(4)) {
                return rest.without(EnumSet.range(Feature.WINDOWS_BEHIND_JOINS, Feature.WRONG_CLOCK))
                        .withoutSteps(step -> step.matches("[sat]\\d|stream1|table\\d|rekey"));
            }
        }
        return dice.oneIn(4) ? rest.without(Feature.disturbances()) : RandomTopology.mostlySmall(rest);
    }

    @Override
    public SimulatedApp app() {
        return app;
    }

    @Override
    public Disturbances disturbances() {
        return run.disturbances();
    }

    @Override
    public Bystanders bystanders() {
        return run.bystanders();
    }

    @Override
    public boolean allows(Action action) {
        boolean shopFails = shop.filter(Shop::hasBugs).isPresent();
        return switch (action) {
            case SKIP -> shopFails;
            case REPLAY -> shopFails || canReplayFailingRecords();
            case EDIT -> shop.isPresent();
            case MOVE -> !shopFails;
            case BACK_UP, DRAIN -> shop.map(Shop::keepsBooks).orElse(true);
            case RESCALE -> rescales.canGrow();
            default -> true;
        };
    }

    /** The dead letters of a former id are those of another application. */
    private boolean canReplayFailingRecords() {
        return generated.failures().areOn() && app.id().equals(ApplicationIds.FIRST);
    }

    @Override
    public void begin() {
        run.beginReservedInput(rescales.workloads(), FAULTS_MS);
        run.releaseInput(choices.dice("backlog").pick(List.of(1, 5, 15)));
        changeInput("first");
        startIfStopped();
        run.disturbServers(FAULTS_MS);
        app.runUntil("the first commit", () -> !app.committedOffsets().isEmpty() || app.elapsedMs() > FAULTS_MS);
        app.runFor(choices.dice("first").pick(List.of(0, 100, 1_000)));
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public boolean hasState() {
        return lastRun != null;
    }

    @Override
    public void startIfStopped() {
        if (isRunning) {
            return;
        }
        try {
            start();
        } catch (IncompatibleDeploymentException refusal) {
            if (!hasState() || code.equals(lastRun)) {
                throw new Violation(Refusals.DOCUMENTED, refusal.getMessage(), refusal);
            }
            goBack();
            start();
        } catch (MisconfiguredInternalTopicException refusal) {
            deleteOrphan(refusal);
            startIfStopped();
        }
    }

    private void start() {
        note("start");
        app.deploy(rescales.adapt(code));
        if (!app.cluster().hasOpenTransactions()) { // the audit begins with the committed offsets
            transactions = Optional.of(TransactionAudit.ofGroup(app));
        }
        lastRun = code;
        isRunning = true;
    }

    @Override
    public void stop(boolean crashes) {
        if (isRunning) {
            judge.checkNothingIsLate();
            note(crashes ? "all crash" : "all close");
            disturbances().cancel();
            app.stop(crashes);
            transactions.ifPresent(TransactionAudit::end);
            isRunning = false;
        }
    }

    /** Only a {@link Feature#CHAIN} has other versions, since a renamed aggregation of a stream starts empty. */
    @Override
    public boolean deploy(Step step, Runnable afterStart) {
        stop(step.dice().oneIn(2) && choices.takes(step + "-crash"));
        if (choices.has(Feature.CHAIN)) {
            RandomTopology renumbered = generated.renumbered(step.dice());
            note("deploy\n" + renumbered);
            code = build(renumbered, app);
        }
        shop.ifPresent(present -> present.setFixed(step.dice().oneIn(3)));
        Blueprint next = code;
        startIfStopped();
        afterStart.run();
        return code.equals(next);
    }

    private Blueprint build(RandomTopology version, SimulatedApp side) {
        Blueprint built = version.topology().blueprint(new StreamsConfig(side.settingsOfTools()));
        versions.put(built, version);
        return built;
    }

    @Override
    public void goBack() {
        code = lastRun;
    }

    @Override
    public void changeInput(String name) {
        Dice dice = choices.dice("input of " + name);
        run.releaseInput(dice.between(0, 3));
        shop.ifPresent(present -> present.trade(dice));
    }

    @Override
    public void produce(Step step, long durationMs) {
        Dice dice = choices.dice("input of " + step);
        int parts = choices.has(Feature.SWITCHES) ? 12 : 3; // a switch needs input at each of its steps
        for (int count = dice.between(1, 2 + generated.workload().records().size() / parts); count > 0; count--) {
            app.cluster().timeline().after(durationMs * dice.between(0, 9) / 9, () -> run.releaseInput(1));
        }
        shop.ifPresent(present -> present.trade(dice));
    }

    /** The batch computation needs every event, so only the application's own topics are cleaned. */
    @Override
    public void clean(Step step) {
        app.cluster().compact();
    }

    @Override
    public boolean hasWholeInputs() {
        return !rescales.hasGrown();
    }

    @Override
    public boolean hasLostUnreadInput() {
        return false;
    }

    @Override
    public void breakRecords(Step step) {
        shop.orElseThrow().setFixed(false);
        changeInput(step + "-failing");
    }

    /** A sink refuses a database that has later results, so the user restores that too, as docs/develop/databases.md says. */
    @Override
    public Runnable backUp() {
        Blueprint saved = lastRun;
        List<Runnable> parts = List.of(
                judge.backUp(),
                generated.database().backUp(app),
                shop.map(Shop::backUp).orElse(() -> {}));
        return () -> {
            lastRun = saved;
            ofSuccessor = Optional.empty();
            parts.forEach(Runnable::run);
        };
    }

    @Override
    public void edit(Step step, Savepoint savepoint, SavepointEdit edit) {
        shop.orElseThrow().edit(savepoint, edit);
    }

    /** {@link FailingRecords} leave only the totals with a batch result, so the other results are completed and judged first. */
    @Override
    public boolean replay(BooleanSupplier command) {
        Dice dice = choices.dice("replay at " + app.elapsedMs());
        shop.ifPresent(present -> present.setFixed(!dice.oneIn(3)));
        if (!generated.failures().areOn()) {
            return command.getAsBoolean();
        }
        finishInput();
        dice.pick(app.instances()).stallWorker(dice.between(0, 3_000)); // so that the next action meets queued records
        return judge.replay(command);
    }

    @Override
    public boolean rescale(Step step, Predicate<Rescaling> command) {
        pauseProducers();
        boolean isDone = rescales.grow(code, step.dice(), command);
        run.startProducers(rescales.partitions());
        return isDone;
    }

    /** Lets the faults end first. They could make the pause outlast the idle time, after which records would be late. */
    private void pauseProducers() {
        if (generated.needsLiveSources()) {
            stop(false);
            awaitTransactions();
        }
        startIfStopped();
        app.runUntil(
                "all tasks run",
                () -> app.instances().stream().allMatch(SimulatedInstance::isSteady)
                        && app.cluster().isGroupStable());
        app.awaitReplays();
        run.awaitCommit();
        run.stopProducers();
    }

    @Override
    public Successor addShadow(String id, boolean fromSavepoint) {
        return new Shadow(id, fromSavepoint);
    }

    @Override
    public void hear(String message) {
        judge.hear(message);
    }

    @Override
    public boolean toleratesLosses() {
        return false;
    }

    @Override
    public void checkEnd(BooleanSupplier replay) {
        shop.ifPresent(present -> finishTrade(present, replay));
        finishInput();
        shop.ifPresent(present -> present.checkEnd(judge.results()));
        if (canReplayFailingRecords()) {
            judge.replay(replay);
            judge.replay(replay); // finds nothing more to do
            finishInput();
        }
        bystanders().checkEnd();
        transactions.ifPresent(TransactionAudit::checkEnd);
    }

    /** Ends with records that show each row as it is restored from its changelog, after the brokers' default retention. */
    private void finishTrade(Shop present, BooleanSupplier replay) {
        present.setFixed(true);
        startIfStopped();
        int deadLetters = app.committedRecords(FailingRecords.TOPIC).size();
        verify(replay.getAsBoolean());
        present.trade(choices.dice("during the replay"));
        pauseProducers();
        rescales.stopAtLagZero(false);
        run.startProducers(rescales.partitions());
        if (app.committedRecords(FailingRecords.TOPIC).size() > deadLetters) {
            note("records that failed before the fix were committed after the replay began");
            finishTrade(present, replay);
            return;
        }
        app.cluster().expire(app.id() + "-");
        app.instances().forEach(SimulatedInstance::loseDisk);
        present.touchEachRow();
    }

    private void finishInput() {
        startIfStopped();
        if (Bystanders.areNeeded(choices)) {
            bystanders().writeOnce();
        }
        endInput();
        app.awaitReplays();
        run.settle();
        judge.compare();
        if (!judge.hasEverReplayed()) {
            generated.sums().filter(any -> !hasWrongSums).ifPresent(sums -> sums.checkEnd(app));
            ofSuccessor.ifPresent(Service::checkEnd);
        }
    }

    private void endInput() {
        if (!hasInputEnded) {
            hasInputEnded = true;
            run.releaseInput(Integer.MAX_VALUE);
            run.awaitCommit();
            run.writeTicks(false);
        }
    }

    @Override
    public void close() {
        run.close();
    }

    private final class Shadow implements Successor {
        private final SimulatedApp side;
        private final Disturbances faults;
        private final boolean isFromSavepoint;
        /** The size of the global table's topic before the savepoint. */
        private final long earlierGlobals = GlobalRows.sizeIn(app);
        /** Those of its savepoint, and of each version that it has started since. */
        private final List<Map<Integer, Integer>> shifts = new ArrayList<>();

        private TransactionAudit audit;
        private Blueprint own;

        Shadow(String id, boolean fromSavepoint) {
            side = app.addApplication(id, generated.topology(), Switches.settingsOfShadow(app));
            faults = run.disturbancesOf(side);
            isFromSavepoint = fromSavepoint;

            if (fromSavepoint) {
                shifts.add(versions.get(code).shifts());
            }
        }

        @Override
        public SimulatedApp app() {
            return side;
        }

        @Override
        public Disturbances disturbances() {
            return faults;
        }

        @Override
        public void start(Step step, boolean changesCode) {
            Map<Integer, Integer> next = changesCode
                    ? Map.of(0, step.dice().between(1, 3))
                    : versions.get(code).shifts();
            if (own == null || !versions.get(own).shifts().equals(next)) {
                RandomTopology version = generated.mended(next);
                version.service()
                        .begin(choices.dice("service of " + step), app.cluster().timeline(), app::steppingProcess);
                app.afterEachStep(version.service()::check);
                own = build(version, side);
                shifts.add(next);
            }
            note("its names are shifted by " + next);
            if (audit == null) {
                audit = TransactionAudit.ofGroup(side);
            } else if (Set.copyOf(shifts).size() > 1) {
                audit.end(); // its tasks are others
            }
            side.deploy(rescales.adapt(own));
        }

        @Override
        public boolean hasSameCode() {
            return shifts.stream().allMatch(versions.get(code).shifts()::equals);
        }

        @Override
        public Set<String> tables() {
            return generated.sums().map(MendedSums::outputs).orElse(Set.of());
        }

        @Override
        public Set<String> mendedTables() {
            return hasWrongSums ? tables() : Set.of();
        }

        @Override
        public boolean explains(String question) {
            return switch (question) {
                case "wall-clock" -> generated.dependsOnTiming();
                case "other-windows" -> !hasSameCode();
                case "partial-state" -> Set.copyOf(shifts).size() > 1;
                // The ids of schemas give a held record other bytes on each side.
                case "dead-letters" ->
                    (isFromSavepoint || choices.has(Feature.SCHEMA_IDS))
                            && generated.failures().areOn();
                default -> false;
            };
        }

        @Override
        public boolean tolerates(String question) {
            return switch (question) {
                case "dead-letters" -> !judge.hasEverReplayed();
                case "partial-state", "other-windows" -> false;
                default -> true;
            };
        }

        @Override
        public boolean mayHaveOtherGlobalRows() {
            return generated.globals().isPresent() && (!isFromSavepoint || GlobalRows.sizeIn(app) > earlierGlobals);
        }

        @Override
        public boolean hasStoreBehindCalls() {
            return versions.get(own).hasStoreBehindCalls();
        }

        /** In some seeds, the last windows close around the cut. */
        @Override
        public void beforeSwitch(Dice dice) {
            if (!generated.needsLiveSources() && dice.oneIn(4) && choices.takes("ticks-first")) {
                endInput();
            }
        }

        @Override
        public void tookOver(SwitchAttempts attempts) {
            code = own;
            lastRun = own;
            isRunning = true;
            audit.follow(app);
            transactions = Optional.of(audit);
            hasWrongSums &= isFromSavepoint;
            ofSuccessor = Optional.of(versions.get(own).service())
                    .filter(any -> shifts.size() == 1 && !choices.has(Feature.CHAIN));
            if (attempts.hasAccepted("wall-clock")) {
                judge.acceptSeam(
                        attempts.seam(), app.committedRecords(new ShadowTopics(app.id()).copyOf(Draft.OUTPUT)));
            }
        }
    }
}
