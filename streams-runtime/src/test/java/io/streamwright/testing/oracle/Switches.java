package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes the actions of a {@link Lifetime} that concern shadows. All other actions go on while a shadow runs.
 *
 * <p><b>Rule: a question needs a reason in the code or in an earlier action, and no warning at a shadow's start excuses its state.</b> The user
 * accepts a question only if the results can still be judged, and otherwise starts a new shadow as the question advises.
 */
final class Switches implements AutoCloseable {
    static final String NO_NEEDLESS_QUESTION =
            "a switch asks or warns only where the code or an earlier action gives a reason";

    /** Longer than a transaction may stay open. */
    private static final long LAST_COMMIT_MS = 15_000;

    private static final String PRESENT_VALUES = "present-values";

    private final Choices choices;
    private final Application application;
    private final SimulatedApp app;
    private final Repairs repairs;
    private final LiveCommands commands;
    private final Tally tally;
    private final SwitchAudit audit;
    /** The retired applications that are not cleared up yet. */
    private final Deque<SimulatedApp> retired = new ArrayDeque<>();

    /** Null while there is none. */
    private Successor shadow;

    private boolean isFromSavepoint;
    private boolean hasOriginalGoneBack;
    private int shadows;

    /** Whether a lenient start has run a store with unreadable rows, whose updates are then skipped. */
    Switches(Choices choices, Application application, Repairs repairs, LiveCommands commands, Tally tally) {
        this.choices = choices;
        this.application = application;
        this.app = application.app();
        this.repairs = repairs;
        this.commands = commands;
        this.tally = tally;
        audit = new SwitchAudit(app);
    }

    /**
     * A switch refuses sinks. The models of a processor's writes, of the accounts and of users with ACLs know only one application. Two applications
     * cost twice, so most seeds also lack some inputs and long faults.
     */
    static Choices supported(Choices all) {
        if (!all.has(Feature.SWITCHES)) {
            return all;
        }
        Choices rest = all.without(Feature.parse("SINKS,STORE_WRITES,ACCOUNTS,ACLS,DRY_RUNS"));
        return all.dice("operators").oneIn(20)
                ? rest
                : rest.withoutSteps(step -> step.matches(
                                "stream1|table[01]|t[12]|called|.*@|SHARED_CLUSTER|OUTAGES|FAILOVER|ZOMBIES|gated-total")
                        && !all.dice("keep " + step).oneIn(3));
    }

    static boolean mayUseSavepoints(Choices choices) {
        return choices.has(Feature.SWITCHES)
                && (!choices.has(Feature.STREAMS)
                        || choices.has(Feature.SKIPS)
                        || choices.has(Feature.RESCALES)
                        || choices.dice("shadows").oneIn(3));
    }

    static Map<String, Object> settingsOfShadow(SimulatedApp original) {
        return Map.of(StreamsConfig.SHADOW_OF_CONFIG, original.id(), StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG, true);
    }

    boolean hasShadow() {
        return shadow != null;
    }

    boolean hasLeftovers() {
        return hasShadow() || !retired.isEmpty();
    }

    /** Returns whether a warning is from the start of a shadow. That about a new output counts, since a switch does not ask about it. */
    boolean isOfShadow(String warning) {
        return hasShadow()
                && warning.matches(
                        "(?s)(application|shadow) " + shadow.app().id() + ": (?!output \\S+ is not filled).*");
    }

    /** Starts a shadow, or deploys another version of the present one. */
    void startShadow(Step step) {
        application.startIfStopped();
        Dice dice = step.dice();
        if (hasShadow()) {
            stopShadow(dice.oneIn(2));
        } else {
            addShadow(step, mayUseSavepoints(choices) && dice.oneIn(2) && choices.takes(step + "-savepoint"));
        }
        try {
            start(step, dice.oneIn(2) && choices.takes(step + "-changed"));
        } catch (IncompatibleDeploymentException refusal) {
            application.note(refusal.getMessage());
            if (shadow.hasSameCode() && !tally.hasTaken(Action.RESCALE)) {
                throw new Violation(Refusals.DOCUMENTED, refusal.getMessage(), refusal);
            }
            startOver(step);
        } catch (MisconfiguredInternalTopicException refusal) {
            application.requireOrphan(refusal, shadow.app());
            startOver(step);
        }
        shadow.disturbances().scheduleSome(step + "-shadow", 2_000);
    }

    private void addShadow(Step step, boolean fromSavepoint) {
        isFromSavepoint = fromSavepoint;
        hasOriginalGoneBack = false;
        shadow = application.addShadow(++shadows == 1 ? "shadow" : "shadow-v" + shadows, fromSavepoint);
        if (fromSavepoint) {
            application.bystanders().awaitResult();
            app.runUntil("the original has committed offsets that its inputs still have", this::hasRetainedOffsets);
            Savepoint savepoint = commands.save(step.dice(), () -> () -> {}).savepoint();
            shadow.saved();
            duringNoOutage(
                    app,
                    () -> shadow.app()
                            .savepoints()
                            .restore(savepoint, RestoreOptions.defaults().overwriting()));
        }
    }

    /** Otherwise the restore asks where to start. */
    private boolean hasRetainedOffsets() {
        Map<TopicPartition, OffsetAndMetadata> committed = app.committedOffsets();
        return !application.hasLostUnreadInput()
                || app.tasks().stream()
                        .flatMap(task -> task.inputs().keySet().stream())
                        .filter(committed::containsKey)
                        .allMatch(input -> committed.get(input).offset()
                                >= app.cluster().partition(input).startOffset());
    }

    private void start(Step step, boolean changesCode) {
        application.note(shadow.app().id() + " starts, from a savepoint: " + isFromSavepoint);
        audit.watch(shadow.app());
        shadow.start(step, changesCode);
        Partition mark = app.cluster()
                .partition(new TopicPartition(new ShadowTopics(shadow.app().id()).mark(), 0));
        app.runUntil("commands see the start", () -> mark.stableOffset() == mark.endOffset());
    }

    /** Replaces the shadow by one with the original's code and state. */
    private void startOver(Step step) {
        giveUp();
        addShadow(step, mayUseSavepoints(choices));
        start(step, false);
    }

    private void stopShadow(boolean crashes) {
        shadow.disturbances().cancel();
        shadow.app().stop(crashes);
    }

    /** Repeats a command for as long as it meets an unavailable partition. */
    static void duringNoOutage(SimulatedApp app, Runnable command) {
        while (true) {
            app.runUntil("all partitions are available", app.cluster()::isAvailable);
            try {
                command.run();
                return;
            } catch (KafkaException failure) {
                if (app.cluster().isAvailable()) {
                    throw failure;
                }
                app.cluster().timeline().note(failure);
            }
        }
    }

    /** Replays the shadow's dead letters too, unless the user forgets it. */
    void replay(Step step) {
        if (hasShadow() && !choices.dice(step + "-forgets").oneIn(4)) {
            duringNoOutage(
                    app,
                    () -> application.note("replayed in the shadow: "
                            + shadow.app()
                                    .deadLetters()
                                    .withWarnings(application::hear)
                                    .replay(any -> true)));
        }
    }

    boolean compare(Step step) {
        application.startIfStopped();
        if (step.dice().oneIn(2)) {
            application.produce(step, 3_000);
        }
        return new ShadowCommands(app).compare(shadow, step.dice(), isFromSavepoint, isUnchanged());
    }

    /** Returns whether both sides have run the same code on the same records. */
    private boolean isUnchanged() {
        return shadow.hasSameCode()
                && shadow.mendedTables().isEmpty()
                && !hasTaken(
                        Action.DEPLOY,
                        Action.SKIP,
                        Action.REPLAY,
                        Action.RESTORE,
                        Action.EDIT,
                        Action.RESET,
                        Action.CLEAN,
                        Action.SWITCH);
    }

    void originalGoesBack() {
        hasOriginalGoneBack = true;
    }

    private boolean hasTaken(Action... actions) {
        return Stream.of(actions).anyMatch(tally::hasTaken);
    }

    boolean switchOver(Step step) {
        application.startIfStopped();
        if (!attempt(step, shadow::tolerates)) {
            tally.meet(Situation.SWITCH_DECLINED);
            application.fixFunctions(); // or a first dead letter could come between the replay and the savepoint
            if (application.allows(Action.REPLAY) && hasTaken(Action.SKIP, Action.REPLAY)) {
                replayAll();
            }
            startOver(step);
            // The dead letters that still wait are those that no replay takes.
            if (!attempt(step, question -> question.equals("dead-letters") || shadow.tolerates(question))) {

                throw new Violation(NO_NEEDLESS_QUESTION, "it asks again after the user has followed its advice");
            }
        }
        return true;
    }

    /** A record that has failed before the fix can get its dead letter after the replay has begun. */
    private void replayAll() {
        int deadLetters;
        do {
            deadLetters = app.committedRecords(FailingRecords.TOPIC).size();
            application.replay(repairs::replay);
            app.awaitReplays();
            app.runFor(LAST_COMMIT_MS);
        } while (app.committedRecords(FailingRecords.TOPIC).size() > deadLetters);
    }

    private boolean attempt(Step step, Predicate<String> accepts) {
        Dice dice = step.dice();
        shadow.beforeSwitch(dice);
        Set<String> corrected =
                dice.oneIn(2) && choices.takes(step + "-correct") ? shadow.tables() : shadow.mendedTables();
        var attempts = new SwitchAttempts(
                application,
                shadow,
                audit,
                corrected,
                (question, finding) -> {
                    if (finding.startsWith("the global tables") && shadow.mayHaveOtherGlobalRows()) {
                        return true; // other rows change than those that the model joins
                    }
                    requireReason(question, finding);
                    return question.equals(PRESENT_VALUES) || accepts.test(question); // the calls repeat their answers
                },
                tally::meet);
        if (!new SwitchFaults(choices, step, application, shadow, attempts).switchOver()) {
            return false;
        }
        for (String line : attempts.told()) {
            if (isUnchanged()
                    && (!Excuse.OUTPUT_NOT_CORRECTED.subjectsOf(line).isEmpty()
                            || line.contains("differs from the shadow's copy"))) {
                throw new Violation(NO_NEEDLESS_QUESTION, line);
            }
        }
        app.runFor(dice.between(0, 1_000));
        takeOver(attempts, dice);
        return true;
    }

    private void requireReason(String question, String finding) {
        boolean followsAnAction = switch (question) {
            case "partial-state" ->
                hasTaken(Action.EDIT, Action.REPLAY, Action.CLEAN)
                        || (isFromSavepoint && hasOriginalGoneBack && finding.contains("before the shadow's savepoint"))
                        || (!isFromSavepoint && !application.hasWholeInputs());
            case "dead-letters" ->
                hasTaken(Action.SKIP, Action.REPLAY)
                        || (hasTaken(Action.MOVE, Action.SWITCH)
                                && finding.matches(".*(under the ids|derived results).*"))
                        || (shadow.explains("wall-clock") && finding.contains("derived results"));
            case PRESENT_VALUES -> shadow.hasStoreBehindCalls();
            case "uncorrected", "partial-correction" -> !isUnchanged();
            default -> false;
        };
        if (!followsAnAction && !shadow.explains(question)) {
            throw new Violation(NO_NEEDLESS_QUESTION, finding);
        }
    }

    private void takeOver(SwitchAttempts attempts, Dice dice) {
        application.stop(dice.oneIn(2));
        assertThatThrownBy(() -> app.deploy(app.blueprint()))
                .isInstanceOf(IncompatibleDeploymentException.class)
                .hasMessageContaining("retired");
        shadow.disturbances().cancel();
        app.exchangeWith(shadow.app());
        shadow.tookOver(attempts);
        shadow.app().close();
        retired.add(shadow.app());
        shadow = null;
        audit.end();
        repairs.forgetSavepoints();
        if (dice.oneIn(2) || !app.instances().stream().allMatch(SimulatedInstance::isSteady)) {
            application.stop(dice.oneIn(2));
            if (dice.oneIn(2)) {
                app.removeSetting(StreamsConfig.SHADOW_OF_CONFIG);
            }
            application.startIfStopped();
        }
    }

    boolean clearUp() {
        if (retired.isEmpty()) {
            giveUp();
            return true;
        }
        SimulatedApp former = retired.remove();
        boolean isPredecessor = former.id().equals(app.setting(StreamsConfig.SHADOW_OF_CONFIG));
        new ShadowCommands(app).clearUp(isPredecessor ? app : former, former);
        return true;
    }

    /** Stops the shadow and clears it up, if there is one. */
    void giveUp() {
        if (hasShadow()) {
            stopShadow(false);
            new ShadowCommands(app).clearUp(shadow.app(), shadow.app());
            close();
        }
    }

    @Override
    public void close() {
        if (hasShadow()) {
            shadow.app().close();
            shadow = null;
            audit.end();
        }
    }
}
