package io.streamwright.released;

import static io.streamwright.released.Payments.LIMIT;
import static io.streamwright.released.Payments.catchUp;
import static io.streamwright.released.ReleasedTopology.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.drain.ApplicationDrain;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.SavepointEdit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the drains, replays, live savepoints and edits of a released build keep their meaning. Each writer precedes its tests. */
class ReleasedCommandsTest {
    static void writeDrained(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory);
                StreamsApp app = Payments.application(payments.original())) {
            payments.pay("1");
            catchUp(app);
            ApplicationDrain.of(payments.original()).drain(LIMIT);
            payments.pay("10");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void drainedApplication_readsNothingUntilItIsResumed(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "drained", directory);
                StreamsApp app = Payments.application(payments.original())) {
            Payments.startDrained(app);
            assertThat(payments.sums()).containsExactly("1");

            assertThat(ApplicationDrain.of(payments.original()).resume()).isTrue();
            catchUp(app);

            assertThat(payments.sums()).containsExactly("1", "11");
        }
    }

    /** Leaves a void, an applied and a waiting dead letter, and a queued one from each side of the repartition. */
    static void writeReplay(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory)) {
            payments.pay("1");
            Payments.run(payments.original());
            payments.save();
            payments.pay("10");
            runWithBug(payments);
            payments.restore(payments.original(), "savepoint");
            payments.pay("100", "1000", "10000");
            runWithBug(payments);
            DeadLetterQueue queue = DeadLetterQueue.of(payments.original());
            queue.replay(deadLetter -> amountOf(deadLetter).equals("10"));
            Payments.run(payments.original());
            queue.replay(deadLetter -> Set.of("100", "1000").contains(amountOf(deadLetter)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void queuedReplays_areAppliedOnce(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "replay", directory)) {
            assertThat(deadLetters(payments))
                    .containsExactlyInAnyOrder(
                            "10 VOID", "10 REPLAYED", "100 REPLAYED", "1000 REPLAYED", "10000 WAITING");
            assertThat(payments.sums()).containsExactly("1", "11");

            Payments.run(payments.original());
            assertThat(DeadLetterQueue.of(payments.original()).replay(any -> true))
                    .isOne();
            Payments.run(payments.original());

            assertThat(payments.sums()).hasSize(5).endsWith("1111", "11111");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void restoreToBeforeTheFailures_voidsTheDeadLettersAndDropsTheirReplays(String release, @TempDir Path directory)
            throws Exception {
        try (var payments = Payments.unzip(release, "replay", directory)) {
            payments.restore(payments.original(), "savepoint");
            Payments.run(payments.original());

            assertThat(deadLetters(payments))
                    .containsExactlyInAnyOrder("10 VOID", "10 VOID", "100 VOID", "1000 VOID", "10000 VOID");
            // The restore has replaced the row, so its correction repeats it once the input is read.
            assertThat(payments.sums()).containsExactly("1", "11", "11", "111", "1111", "11111", "11111");
        }
    }

    /** One run skips a payment before its savepoint, and another after it. */
    static void writeLiveSavepoint(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory);
                StreamsApp app = Payments.failingApplication(payments.original(), Set.of("10", "100"), Set.of())) {
            payments.pay("1", "10");
            catchUp(app);
            payments.save();
            payments.pay("100", "1000");
            catchUp(app);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void liveSavepointIsRestored_continuesAtItsCutAndVoidsOnlyLaterDeadLetters(String release, @TempDir Path directory)
            throws Exception {
        try (var payments = Payments.unzip(release, "live-savepoint", directory)) {
            payments.restore(payments.original(), "savepoint");
            assertThat(deadLetters(payments)).containsExactlyInAnyOrder("10 WAITING", "100 VOID");

            Payments.run(payments.original());
            assertThat(DeadLetterQueue.of(payments.original()).replay(any -> true))
                    .isOne();
            Payments.run(payments.original());

            // The second 1101 is the correction after the restore.
            assertThat(payments.sums()).containsExactly("1", "1001", "101", "1101", "1101", "1111");
        }
    }

    /** The edit is in a savepoint, and has been restored but not emitted. */
    static void writeEdited(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory)) {
            payments.pay("1");
            Payments.run(payments.original());
            try (SavepointEdit edit = payments.save().edit(directory.resolve("edited"))) {
                edit.forwarding(true).put(new SavedStore<>("sums", STRING, STRING), "ann", "5");
                edit.commit();
            }
            payments.restore(payments.original(), "edited");
            payments.pay("10");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void waitingEdit_isEmittedOnceAndBeforeTheInput(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "edited", directory)) {
            Payments.run(payments.original());
            Payments.run(payments.original());

            assertThat(payments.sums()).containsExactly("1", "5", "15");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void editedSavepointIsRestored_emitsItsEdit(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "edited", directory)) {
            payments.log().topics().delete("blue-sums-streamwright-edits-changelog");

            payments.restore(payments.original(), "edited");
            Payments.run(payments.original());

            assertThat(payments.sums()).containsExactly("1", "5", "15");
        }
    }

    private static void runWithBug(Payments payments) throws InterruptedException {
        try (StreamsApp app =
                Payments.failingApplication(payments.original(), Set.of("10", "100"), Set.of("1000", "10000"))) {
            catchUp(app);
        }
    }

    private static List<String> deadLetters(Payments payments) {
        List<String> all = new ArrayList<>();
        DeadLetterQueue.of(payments.original())
                .forEach(deadLetter -> all.add(amountOf(deadLetter) + " " + deadLetter.status()));
        return all;
    }

    private static String amountOf(DeadLetter deadLetter) {
        return new String(deadLetter.record().value(), UTF_8);
    }
}
