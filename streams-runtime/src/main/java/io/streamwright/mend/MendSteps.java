package io.streamwright.mend;

import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.correct.MendFeed;
import io.streamwright.change.correct.MendMark.State;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry.Mend;
import io.streamwright.control.Entry.Mend.Stage;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.control.topic.DeploymentWriter.Session;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Causes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Asks the tasks for the steps of one mend, and waits for their answers.
 *
 * <p><b>Rule: a hold and its tombstones are committed in one {@link Session}.</b> Whoever ends the hold in between, such as an instance that
 * takes the command for dead, makes the second commit fail.
 *
 * <p>Confined to one thread.
 */
final class MendSteps implements AutoCloseable {
    private static final long POLL_MS = 50;
    private static final long MAX_POLL_MS = 500;
    private static final long RETRY_MS = 1_000;
    private static final long REPORT_INTERVAL_MS = 5_000;
    private static final int MAX_DOUBLINGS = 3;

    /** Leaves time for the tombstones before the instances end the hold. */
    private static final long HOLD_ANSWER_MS = MendFeed.MAX_HOLD_MS / 2;

    private final ApplicationLog application;
    private final DeploymentWriter writer;
    private final CommandTime time;
    private final long timeoutMs;
    private final Consumer<String> progress;

    /** The last step that this command has asked for. */
    private Mend request;

    private boolean isRecorded;
    private long reportedAtMs;

    MendSteps(ApplicationLog application, String output, CommandTime time, long timeoutMs, Consumer<String> progress) {
        this.application = application;
        this.writer = new DeploymentWriter(application.deploymentTopic(), time.clock());
        this.time = time;
        this.timeoutMs = timeoutMs;
        this.progress = progress;
        long maxAgeMs = AgeLimits.maxAgeMs(
                application.log().topics().effectiveConfig(output).orElse(Map.of()));
        this.request = Mend.first(output, maxAgeMs);
        this.reportedAtMs = time.monotonicMs();
    }

    /** Asks for the rows, in place of any other mend. The output counts as outdated until {@link #finish}. */
    void begin(String topicId) {
        isRecorded = true;
        change(recorded -> recorded.withNewMend(request, topicId));
    }

    void askForRows() {
        change(recorded -> isOwn(recorded) ? recorded.withMend(next(recorded, Stage.SEND)) : recorded);
    }

    void finish() {
        change(recorded -> isOwn(recorded) ? recorded.withMendedOutput(request.output()) : recorded);
        isRecorded = false;
        if (repeat(() -> Optional.of(writer.readSettled())).outdatedOutputs().contains(request.output())) {
            throw replaced();
        }
    }

    /** An instance may have taken a step too, and a commit with an unknown outcome may have been lost. */
    private Mend next(Deployment recorded, Stage stage) {
        Mend last = recorded.mend().orElseThrow();
        request = (last.step() > request.step() ? last : request).next(stage);
        return request;
    }

    private boolean isOwn(Deployment recorded) {
        return recorded.mend().filter(mend -> mend.id() == request.id()).isPresent();
    }

    private void change(UnaryOperator<Deployment> change) {
        var _ = repeat(() -> {
            writer.update(change);
            return Optional.of(true);
        });
    }

    /** Waits until each task has sent all of its rows. */
    void awaitRows() {
        Object seen = List.of();
        long changedAtMs = time.monotonicMs();
        for (long pollMs = POLL_MS; ; pollMs = Math.min(MAX_POLL_MS, pollMs + pollMs / 4)) {
            var answers = repeat(() -> Optional.of(TaskAnswers.read(application, request)));
            boolean isSent = answers.areAll(State.SENT);
            if (isSent || time.monotonicMs() - reportedAtMs >= REPORT_INTERVAL_MS) {
                requireOwn(); // a start that ends the mend does so before its tasks answer
            }
            if (isSent) {
                requireAllRows(answers);
                return;
            }
            report(answers::toString);
            if (!answers.progress().equals(seen)) {
                seen = answers.progress();
                changedAtMs = time.monotonicMs();
            } else if (time.monotonicMs() - changedAtMs >= timeoutMs) {
                throw stalled(
                        answers.areComplete()
                                ? answers.toString()
                                : answers + ". A task answers only if it is not restoring, failing or paused");
            }
            time.sleepMs(pollMs);
        }
    }

    private void requireOwn() {
        if (!isOwn(repeat(() -> Optional.of(application.readImage().deployment())))) {
            var settled = repeat(() -> Optional.of(writer.readSettled())); // the request may still lack its marker
            if (!isOwn(settled)) {
                throw replaced();
            }
        }
    }

    private void requireAllRows(TaskAnswers answers) {
        if (answers.failures() > 0) {
            throw givenUp("the tasks could not send " + answers.failures()
                    + " rows. Their instances log the first cause, with \"cannot send a row\". Fix that");
        }
        progress.accept("the tasks have passed all " + answers.keys() + " keys");
    }

    /** Holds the tasks, asks for the keys to delete, and returns their number. The tasks then run for at least as long as they have held. That
     * time doubles with each failed attempt, so that one silent task does not halve the throughput of the others.
     */
    int deleteInHold(Supplier<List<Surplus>> keys) {
        var failures = new AtomicInteger();
        return repeat(() -> {
            requireOwn();
            long startMs = time.monotonicMs();
            Optional<Integer> deleted =
                    writer.inSession(Set.of(request.output()), session -> deleteInHold(session, keys));
            long heldMs = time.monotonicMs() - startMs;
            int doublings = deleted.isPresent() ? 0 : Math.min(failures.incrementAndGet(), MAX_DOUBLINGS);
            time.sleepMs(heldMs << doublings);
            return deleted;
        });
    }

    private Optional<Integer> deleteInHold(Session session, Supplier<List<Surplus>> keys) {
        // The outputs must be silent in a drain, and a switch passes them on in one.
        if (!isOwn(session.image().deployment()) || session.image().drain().isPresent()) {
            return Optional.empty();
        }
        session.commit(recorded -> recorded.withMend(next(recorded, Stage.HOLD)), _ -> {});
        Optional<List<Surplus>> surplus = awaitHold() ? Optional.of(keys.get()) : Optional.empty();
        long nowMs = time.clock().nowMs();
        session.commit(recorded -> recorded.withMend(next(recorded, Stage.IDLE)), open -> {
            for (Surplus key : surplus.orElse(List.of())) {
                LogRecord last = key.last();
                long timestamp = AgeLimits.accepted(Math.max(0, last.timestamp()), request.maxAgeMs(), nowMs);
                open.append(key.partition(), timestamp, last.key(), null, last.headers());
            }
        });
        return surplus.map(List::size);
    }

    private boolean awaitHold() {
        long endMs = time.monotonicMs() + HOLD_ANSWER_MS;
        while (!TaskAnswers.read(application, request).areAll(State.HOLDING)) {
            if (time.monotonicMs() >= endMs) {
                return false;
            }
            time.sleepMs(POLL_MS);
        }
        return true;
    }

    /** Repeats an attempt that has no result or has timed out. The instances fence this command whenever they change the record. */
    private <T> T repeat(Supplier<Optional<T>> attempt) {
        long startMs = time.monotonicMs();
        while (true) {
            String obstacle = "the application is drained, or some tasks do not answer";
            try {
                Optional<T> result = attempt.get();
                if (result.isPresent()) {
                    return result.get();
                }
            } catch (TimeoutException failure) {
                obstacle = Causes.message(failure);
            }
            if (time.monotonicMs() - startMs >= timeoutMs) {
                throw stalled(obstacle);
            }
            String line = "trying again: " + obstacle;
            report(() -> line);
            time.sleepMs(RETRY_MS);
        }
    }

    /** Reports a line if the last one is some seconds old. */
    void report(Supplier<String> line) {
        long nowMs = time.monotonicMs();
        if (nowMs - reportedAtMs >= REPORT_INTERVAL_MS) {
            reportedAtMs = nowMs;
            progress.accept(line.get());
        }
    }

    private MendException stalled(String obstacle) {
        return givenUp("it has made no progress for " + timeoutMs / 1_000 + " s: " + obstacle
                + ". Look at what the tasks wait for in the inspector or the log, or allow more time with --timeout");
    }

    private MendException replaced() {
        return givenUp("another mend, a deployment or a restore has ended it. Wait for that");
    }

    MendException givenUp(String reason) {
        return new MendException(
                "the mend of output " + request.output() + " was given up, because " + reason + ", and run it again");
    }

    /** Withdraws the request of a mend that has not finished. */
    @Override
    public void close() {
        if (isRecorded) {
            writer.updateIfNeeded(recorded -> isOwn(recorded) ? recorded.withoutMend() : recorded);
        }
    }
}
