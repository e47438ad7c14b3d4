package io.streamwright.runtime.status;

import com.google.common.base.Ascii;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.ErrorEvent;
import io.streamwright.runtime.ErrorEvent.Outcome;
import io.streamwright.runtime.ErrorEvent.Source;
import io.streamwright.task.TaskFailure;
import io.streamwright.task.fault.FaultKind;
import io.streamwright.task.fault.FaultListener;
import io.streamwright.transaction.ErrorListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The most recent errors of an instance, each with its decision and outcome.
 *
 * <p>Repetitions of an error are counted in one event, so that a flood of bad records does not displace other errors.
 * Thread-safe.
 */
public final class ErrorTimeline implements ErrorListener, FaultListener {

    public static final int MAX_EVENTS = 500;

    /** An error is a repetition if one with the same {@link Pattern} occurred at most this long before. */
    static final long REPETITION_MS = 60_000;

    private static final int MAX_MESSAGE_CHARS = 1_000;

    private final Clock clock;

    /** Ordered by the latest occurrence. */
    private final List<Entry> entries = new ArrayList<>();

    private final List<Consumer<Throwable>> observers = new CopyOnWriteArrayList<>();

    private long nextId = 1;

    // Volatile: written under the lock, and read without it after every commit and poll.
    private volatile boolean hasRetrying;

    public ErrorTimeline(Clock clock) {
        this.clock = clock;
    }

    /** Passes each further error to an observer, on the thread where it occurs. */
    public void observe(Consumer<Throwable> observer) {
        observers.add(observer);
    }

    @Override
    public void transactionFailed(
            TaskId task,
            String step,
            boolean whileOpening,
            Throwable error,
            ErrorCategory category,
            int attempt,
            Action decision) {
        boolean stops = decision == Action.SHUTDOWN_CLIENT || decision == Action.SHUTDOWN_APPLICATION;
        var pattern = new Pattern(
                Optional.of(task),
                Source.TRANSACTION,
                Optional.of(category),
                error.getClass(),
                decision.name(),
                whileOpening);
        add(pattern, step, error, attempt, stops ? Outcome.TASK_FAILED : Outcome.RETRYING);
    }

    @Override
    public void recordFailed(TaskId task, FaultKind kind, String location, Exception error, int attempt, Fate fate) {
        Source source = switch (kind) {
            case DESERIALIZATION -> Source.DESERIALIZATION;
            case PROCESSING -> Source.PROCESSING;
            case PRODUCTION -> Source.PRODUCTION;
        };
        String decision = switch (fate) {
            case SKIPPED, DEAD_LETTERED -> "RESUME";
            case RETRIED -> "RETRY";
            case FAILS_TASK -> "FAIL";
        };
        Outcome outcome = switch (fate) {
            case SKIPPED -> Outcome.SKIPPED;
            case DEAD_LETTERED -> Outcome.DEAD_LETTERED;
            case RETRIED -> Outcome.RETRYING;
            case FAILS_TASK -> Outcome.TASK_FAILED;
        };
        var pattern = new Pattern(Optional.of(task), source, Optional.empty(), error.getClass(), decision, false);
        add(pattern, location, error, attempt, outcome);
    }

    @Override
    public void readFailed(Throwable error, ErrorCategory category, int attempt, boolean retries) {
        var pattern = new Pattern(
                Optional.empty(),
                Source.READ,
                Optional.of(category),
                error.getClass(),
                retries ? "RETRY" : "FAIL",
                false);
        add(
                pattern,
                Thread.currentThread().getName(),
                error,
                attempt,
                retries ? Outcome.RETRYING : Outcome.TASK_FAILED);
    }

    /** Adds the failure of a task or of the calling thread, with the response of the uncaught exception handler. */
    public void uncaught(Throwable failure, StreamThreadExceptionResponse response) {
        Optional<TaskId> task = failure instanceof StreamsException known ? known.taskId() : Optional.empty();
        Throwable cause =
                failure instanceof TaskFailure ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
        var pattern = new Pattern(task, Source.UNCAUGHT, Optional.empty(), cause.getClass(), response.name(), false);
        boolean retries = response == StreamThreadExceptionResponse.REPLACE_THREAD;
        add(pattern, Thread.currentThread().getName(), failure, 0, retries ? Outcome.RETRYING : Outcome.SHUT_DOWN);
    }

    /** Adds an occurrence. An {@code attempt} of 0 stands for the number of repetitions. */
    private void add(Pattern pattern, String location, Throwable error, int attempt, Outcome outcome) {
        observers.forEach(observer -> observer.accept(error));
        // Outside the lock, since an exception can be user code.
        String message = Ascii.truncate(Objects.toString(error.getMessage(), ""), MAX_MESSAGE_CHARS, "...");
        long nowMs = clock.nowMs();
        synchronized (this) {
            Entry entry = takeRepeated(pattern, location, outcome, nowMs).orElseGet(() -> new Entry(nextId++, pattern));
            entry.count++;
            entry.timeMs = nowMs;
            entry.location = location;
            entry.message = message;
            entry.attempt = attempt > 0 ? attempt : (int) Math.min(Integer.MAX_VALUE, entry.count);
            entry.outcome = outcome;
            entries.add(entry);
            if (entries.size() > MAX_EVENTS) {
                entries.remove(0);
            }
            if (outcome == Outcome.RETRYING) {
                hasRetrying = true;
            }
        }
    }

    private Optional<Entry> takeRepeated(Pattern pattern, String location, Outcome outcome, long nowMs) {
        for (int index = entries.size() - 1; index >= 0; index--) {
            Entry entry = entries.get(index);
            if (nowMs - entry.timeMs > REPETITION_MS) {
                break;
            }
            if (entry.outcome == outcome
                    && entry.pattern.equals(pattern)
                    && (pattern.task().isPresent() || entry.location.equals(location))) {
                return Optional.of(entries.remove(index));
            }
        }
        return Optional.empty();
    }

    @Override
    public void opened(TaskId task) {
        resolve(entry -> entry.isOf(task) && entry.pattern.whileOpening(), Outcome.RECOVERED);
    }

    @Override
    public void committed(TaskId task) {
        resolve(entry -> entry.isOf(task), Outcome.RECOVERED);
    }

    @Override
    public void readSucceeded() {
        resolve(
                entry -> entry.pattern.task().isEmpty()
                        && entry.location.equals(Thread.currentThread().getName()),
                Outcome.RECOVERED);
    }

    public void closed(TaskId task) {
        resolve(entry -> entry.isOf(task), Outcome.TASK_CLOSED);
    }

    /** Ends all retries, because the application has stopped. */
    public void stopped() {
        resolve(_ -> true, Outcome.SHUT_DOWN);
    }

    private void resolve(Predicate<Entry> affected, Outcome outcome) {
        if (!hasRetrying) {
            return;
        }
        synchronized (this) {
            boolean remains = false;
            for (Entry entry : entries) {
                if (entry.outcome == Outcome.RETRYING && affected.test(entry)) {
                    entry.outcome = outcome;
                }
                remains |= entry.outcome == Outcome.RETRYING;
            }
            hasRetrying = remains;
        }
    }

    /** Returns the events, oldest first. */
    public synchronized List<ErrorEvent> events() {
        return entries.stream().map(Entry::event).toList();
    }

    /** The properties that must be equal for an error to count as a repetition. */
    private record Pattern(
            Optional<TaskId> task,
            Source source,
            Optional<ErrorCategory> category,
            Class<?> exception,
            String decision,
            boolean whileOpening) {}

    private static final class Entry {
        private final long id;
        private final Pattern pattern;
        private long timeMs;
        private String location = "";
        private String message = "";
        private int attempt;
        private long count;
        private Outcome outcome = Outcome.RETRYING;

        Entry(long id, Pattern pattern) {
            this.id = id;
            this.pattern = pattern;
        }

        boolean isOf(TaskId task) {
            return pattern.task().filter(task::equals).isPresent();
        }

        ErrorEvent event() {
            return new ErrorEvent(
                    id,
                    timeMs,
                    pattern.task(),
                    pattern.source(),
                    pattern.category(),
                    location,
                    pattern.exception().getName(),
                    message,
                    pattern.decision(),
                    attempt,
                    count,
                    outcome);
        }
    }
}
