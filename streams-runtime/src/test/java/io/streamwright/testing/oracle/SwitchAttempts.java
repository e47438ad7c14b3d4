package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.control.SimulatedImage;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.shadow.ShadowSwitch;
import io.streamwright.shadow.SimulatedSwitch;
import io.streamwright.shadow.SwitchException;
import io.streamwright.testing.oracle.CommandProcess.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Runs the command of a switch until it has succeeded. The first attempts are killed or lose a message, and some are then cancelled. */
final class SwitchAttempts {
    static final String SUCCEEDS = "a switch fails only for a fault, and succeeds once faults stop";

    /** Outlasts all disturbances. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_UNHARMED_ATTEMPTS = 3;

    private static final Pattern QUESTION = Pattern.compile("(?m)^  (.*), use --accept (\\S+)$");

    private final Application application;
    private final SimulatedApp original;
    private final SimulatedApp shadow;
    private final SwitchAudit audit;
    private final Set<String> tables;
    /** Takes the name of a question and its finding. */
    private final BiPredicate<String, String> accepts;

    private final Consumer<Situation> met;
    private final Set<String> accepted = new HashSet<>();
    private final List<String> told = new ArrayList<>();

    /** Null if a command has committed since it was read. */
    private Stage stage;

    private boolean areOver;
    private long seam = -1;

    /** How far the histories of both applications say that the switch has come. */
    enum Stage {
        UNCUT,
        ORIGINAL_CUT,
        BOTH_CUT,
        RETIRED,
        LIVE,
        FINISHED
    }

    SwitchAttempts(
            Application application,
            Successor successor,
            SwitchAudit audit,
            Set<String> tables,
            BiPredicate<String, String> accepts,
            Consumer<Situation> met) {
        this.application = application;
        this.original = application.app();
        this.shadow = successor.app();
        this.accepts = accepts;
        this.audit = audit;
        this.tables = tables;
        this.met = met;
        beforeEachStep(() -> stage = null);
        original.afterEachStep(this::noteCut);
    }

    /** Calls a listener just before each transaction of a command takes effect. */
    void beforeEachStep(Runnable listener) {
        shadow.cluster().beforeEachCommit(transaction -> {
            if (!areOver && transaction.offsets().isEmpty()) {
                listener.run();
            }
        });
    }

    boolean hasReached(Stage wanted) {
        return stage().compareTo(wanted) >= 0;
    }

    private Stage stage() {
        if (stage == null) {
            stage = readStage();
        }
        return stage;
    }

    private Stage readStage() {
        DeploymentImage ofOriginal = imageOf(original);
        DeploymentImage own = imageOf(shadow);
        if (own.isLive()) {
            return own.drain().isPresent() ? Stage.LIVE : Stage.FINISHED;
        }
        if (ofOriginal.retirement().isPresent()) {
            return Stage.RETIRED;
        }
        return own.drain().isPresent()
                ? Stage.BOTH_CUT
                : ofOriginal.drain().isPresent() ? Stage.ORIGINAL_CUT : Stage.UNCUT;
    }

    private static DeploymentImage imageOf(SimulatedApp app) {
        return SimulatedImage.of(app.cluster(), app.id());
    }

    /** Makes an attempt that meets its fault in a random stage, or during one of its commits. */
    void interrupt(Dice dice) {
        Fate fate = dice.oneIn(4) ? Fate.LOSES_A_MESSAGE : Fate.KILLED;
        var process = new CommandProcess(shadow, dice, fate, any -> {});
        if (dice.oneIn(3)) {
            int commit = dice.between(1, 8);
            process.spareUntil(() -> process.commits() >= commit, dice.between(0, 4));
        } else {
            Stage struck = dice.pick(List.of(Stage.values()));
            process.spareUntil(() -> hasReached(struck), struck == Stage.FINISHED ? 0 : dice.between(0, 20));
        }
        note("the switch begins, " + fate);
        if (!attempt(process) && !areOver) {
            met.accept(Situation.valueOf("SWITCH_LEFT_" + stage()));
        }
    }

    /** Tries to cancel, which the command must refuse if and only if the original is retired. */
    void cancel(Dice dice) {
        var process = new CommandProcess(shadow, dice, Fate.UNHARMED, any -> {});
        note("the switch is cancelled");
        try {
            SimulatedSwitch.cancel(command(process), process.time());
            assertThat(stage()).isEqualTo(Stage.UNCUT);
            audit.cancelled();
            met.accept(Situation.SWITCH_CANCELLED);
        } catch (KafkaException failure) {
            if (hasReached(Stage.RETIRED) && failure.getMessage().contains("cannot be cancelled")) {
                met.accept(Situation.SWITCH_CANCELLED_TOO_LATE);
            } else {
                requireFault(failure);
            }
        }
    }

    /** Returns false if the user has declined a question. */
    boolean finish(Dice dice) {
        for (int attempt = 0; attempt < MAX_UNHARMED_ATTEMPTS; attempt++) {
            note("the switch begins");
            boolean isDone = !areOver && attempt(new CommandProcess(shadow, dice, Fate.UNHARMED, any -> {}));
            if (isDone || areOver) {
                areOver = true;
                return isDone;
            }
            shadow.cluster().network().dropFaults();
            pause();
        }
        throw new Violation(SUCCEEDS, "it is still " + stage());
    }

    /** The command tells the user to wait while a rewound original catches up, which can take longer than a fault. */
    private void pause() {
        Map<TopicPartition, Long> before;
        do {
            before = offsetsBehindShadow();
            shadow.runFor(15_000);
        } while (!offsetsBehindShadow().isEmpty() && !offsetsBehindShadow().equals(before));
    }

    private Map<TopicPartition, Long> offsetsBehindShadow() {
        Map<TopicPartition, Long> own = Maps.transformValues(shadow.committedOffsets(), OffsetAndMetadata::offset);
        return Map.copyOf(Maps.filterEntries(
                Maps.transformValues(original.committedOffsets(), OffsetAndMetadata::offset),
                theirs -> theirs.getValue() < own.getOrDefault(theirs.getKey(), 0L)));
    }

    private boolean attempt(CommandProcess process) {
        audit.switching();
        try {
            SimulatedSwitch.run(command(process), TIMEOUT, process.time());
            note("the switch has ended");
            assertThat(stage()).isEqualTo(Stage.FINISHED);
            return true;
        } catch (CommandProcess.KilledException | KafkaException failure) {
            String message = String.valueOf(failure.getMessage());
            // A fault has kept a refused command from ending the cut, or the obstacle passes by itself.
            if (message.matches("(?s).*(may stand still.*nothing was changed|nothing was changed.*Try again).*")) {
                note(message);
                return false;
            }
            List<MatchResult> questions = QUESTION.matcher(message).results().toList();
            if (questions.isEmpty()) {
                requireFault(failure);
                return false;
            }
            audit.cancelled();
            questions.forEach(question -> answer(question.group(2), question.group(1)));
            return !areOver && attempt(process);
        }
    }

    private void answer(String question, String finding) {
        note("asked: " + question + ": " + finding);
        areOver |= !accepts.test(question, finding);
        accepted.add(question);
        if (finding.startsWith("output ")) {
            told.add(
                    "the user accepts: " + Splitter.on(' ').splitToList(finding).get(1));
        }
    }

    /** A refusal, or a wait that has timed out, has no other cause than a {@link SwitchException}. */
    private void requireFault(RuntimeException failure) {
        Throwable cause = Throwables.getRootCause(failure);
        note("the command fails at " + stage() + ": " + cause);
        if (!(cause instanceof CommandProcess.KilledException || cause instanceof ApiException)) {
            throw new Violation(SUCCEEDS, failure.toString(), failure);
        }
    }

    boolean areOver() {
        return areOver;
    }

    boolean hasAccepted(String question) {
        return accepted.contains(question);
    }

    List<String> told() {
        return told;
    }

    /** Returns the end of {@link Draft#OUTPUT} when the successor began to write it. */
    long seam() {
        return seam;
    }

    /** Tells the judge what the user has learnt, while the outputs still end at the cut. */
    private void noteCut() {
        if (seam < 0 && !areOver && hasReached(Stage.LIVE)) {
            seam = original.cluster().partitions().stream()
                    .filter(output -> output.name().topic().equals(Draft.OUTPUT))
                    .mapToLong(Partition::endOffset)
                    .sum();
            told.forEach(application::hear);
        }
    }

    private ShadowSwitch command(CommandProcess process) {
        return ShadowSwitch.of(shadow.settingsOfTools(), process.log(SimulatedInstance::withFrequentLookups))
                .correcting(tables)
                .accepting(accepted)
                .withProgress(line -> {
                    note(line);
                    told.add(line);
                });
    }

    /** Reports the clocks that the command has had to raise. */
    void noteRaisedClocks() {
        if (hasFloors(original)) {
            met.accept(Situation.SWITCH_RAISED_THE_ORIGINAL);
        }
        if (hasFloors(shadow)) {
            met.accept(Situation.SWITCH_RAISED_THE_SHADOW);
        }
    }

    private boolean hasFloors(SimulatedApp app) {
        return imageOf(app)
                .cutFor(shadow.id())
                .filter(cut -> !cut.floors().isEmpty())
                .isPresent();
    }

    private void note(String event) {
        shadow.cluster().timeline().note(event);
    }
}
