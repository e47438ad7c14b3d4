package io.streamwright.log.embedded;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.cleaner.CleanerLimits;
import io.streamwright.log.embedded.cleaner.LogCleaner;
import io.streamwright.log.embedded.coordinator.InitRequest;
import io.streamwright.log.embedded.execution.Call;
import io.streamwright.log.embedded.execution.CoordinatorOperations;
import io.streamwright.log.embedded.execution.LogLoop;
import io.streamwright.log.embedded.execution.LogRequest;
import io.streamwright.log.embedded.execution.TopicOperations;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.read.PublishedTopics;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LoopThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An embedded log that is open in this process.
 *
 * <p>Thread-safe: requests go to its event loop. A {@linkplain #byHand manually driven} log is confined to one thread,
 * which runs the loop inside each call.
 */
public final class EmbeddedLog implements AutoCloseable {
    static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
    private static final long PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LogStorage storage;
    private final Clock clock;
    private final PublishedTopics topics;
    private final LogLoop loop;
    private final LogCleaner cleaner;
    /**
     * The thread that runs the event loop; null if the log was opened with {@link #byHand}, where callers run the loop.
     */
    private final @Nullable LoopThread thread;

    // Volatile: set once after recovery, read by the closing thread.
    private volatile @Nullable LoopThread cleanerThread;
    // Volatile: set once by the loop thread before it first parks, so that senders can wake it.
    private volatile @Nullable Thread waiting;
    // Volatile: set by the closing thread, read by the loop.
    private volatile boolean stopping;

    private EmbeddedLog(LogStorage storage, EmbeddedLogSettings settings, Clock clock, boolean ownThread) {
        this.storage = storage;
        this.clock = clock;
        this.topics = new PublishedTopics(storage.location());
        this.loop = new LogLoop(
                storage,
                topics,
                settings.limits(),
                settings.steps(),
                settings.faults(),
                ownThread ? () -> LockSupport.unpark(waiting) : this::step);
        this.cleaner = new LogCleaner(storage, topics, loop::post, CleanerLimits.DEFAULT, clock);
        this.thread = ownThread ? LoopThread.start("log " + storage.location(), this::run) : null;
    }

    /**
     * Starts a log on its own thread and waits for recovery to finish.
     *
     * @param storage closed by the log, even if opening fails
     * @throws KafkaException if storage cannot be read
     */
    public static EmbeddedLog start(LogStorage storage, EmbeddedLogSettings settings, Clock clock) {
        EmbeddedLog log = opened(new EmbeddedLog(storage, settings, clock, true));
        log.cleanerThread = LoopThread.start("log cleaner " + storage.location(), log.cleaner::run);
        return log;
    }

    /**
     * Opens a log without a thread, for tests: each call runs the loop synchronously. After advancing the clock, call
     * {@link #step} to process timeouts. Records are neither compacted nor expired.
     *
     * @param storage closed by the log, even if opening fails
     * @throws KafkaException if storage cannot be read
     */
    public static EmbeddedLog byHand(LogStorage storage, EmbeddedLogSettings settings, Clock clock) {
        return opened(new EmbeddedLog(storage, settings, clock, false));
    }

    private static EmbeddedLog opened(EmbeddedLog log) {
        try {
            log.<@Nullable Void>call(log.storage.location() + " to be opened", CoordinatorOperations.probe());
            return log;
        } catch (RuntimeException failure) {
            log.close();
            throw failure;
        }
    }

    private void run() {
        waiting = Thread.currentThread();
        try {
            while (!stopping) {
                if (!loop.step(clock::nowMs)) {
                    LockSupport.parkNanos(this, PARK_NANOS);
                }
            }
        } finally {
            cleaner.stop();
            loop.close(clock.nowMs());
        }
    }

    /**
     * Runs the event loop on the calling thread until no request or timeout is due. Only for a log opened with {@link
     * #byHand}.
     */
    public void step() {
        boolean more = true;
        while (more) {
            more = loop.step(clock::nowMs);
        }
    }

    /** Returns a new client; closing it leaves the log open. */
    public EngineLog client() {
        return new EmbeddedLogClient(this, () -> {});
    }

    PublishedTopics topics() {
        return topics;
    }

    LogStorage storage() {
        return storage;
    }

    Clock clock() {
        return clock;
    }

    /** Returns whether the log is closing or closed, in which case members need not leave their groups. */
    boolean isStopping() {
        return stopping;
    }

    /**
     * Queues a request for the event loop without waiting for its response. Blocks while the queued requests exceed
     * their size limit.
     */
    void post(LogRequest request) {
        loop.post(request);
    }

    /** Initializes a transactional producer, which is a new one unless its identity is {@code known}. */
    ProducerIdentity initProducer(WriterOptions options, @Nullable ProducerIdentity known) {
        String id = options.transactionalId();
        var request = new InitRequest(id, options.transactionTimeout().toMillis(), known);
        return call(
                "transactional id " + id + " to be opened",
                options.openTimeout(),
                reply -> new Call<>(CoordinatorOperations.initProducer(request), reply));
    }

    /** Runs an operation on the loop, and waits for its result for the usual time. */
    <T extends @Nullable Object> T call(String what, Call.Operation<T> operation) {
        return this.<T>call(what, REPLY_TIMEOUT, reply -> new Call<T>(operation, reply));
    }

    /**
     * Sends a request and waits for its response.
     *
     * @param what describes the request in error messages
     * @throws TimeoutException if there was no response in time; the outcome is unknown
     */
    <T extends @Nullable Object> T call(
            String what, Duration timeout, Function<CompletableFuture<T>, LogRequest> request) {
        // A saturating conversion before sending, so that a very long timeout cannot overflow.
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        CompletableFuture<T> reply = new CompletableFuture<>();
        post(request.apply(reply));
        try {
            return reply.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof KafkaException cause) {
                throw cause;
            }
            throw new KafkaException("waiting for " + what + " failed", failure.getCause());
        } catch (java.util.concurrent.TimeoutException late) {
            throw new TimeoutException(
                    "waited " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms for " + what + "; the log in "
                            + storage.location() + " is busy or its disk does not respond",
                    late);
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt);
        }
    }

    /** Stops the loop and closes storage. Idempotent. */
    @Override
    public void close() {
        stopping = true;
        if (thread == null) {
            loop.close(clock.nowMs());
        } else if (!thread.isCurrent()) {
            LockSupport.unpark(waiting);
            LoopThread cleaning = cleanerThread;
            if (!thread.join(REPLY_TIMEOUT) || (cleaning != null && !cleaning.join(REPLY_TIMEOUT))) {
                throw new TimeoutException("the log in " + storage.location() + " did not close within "
                        + REPLY_TIMEOUT.toSeconds() + " s");
            }
        }
    }

    /** Creates a topic without validating its name, for the test driver. */
    public void createUnchecked(TopicSpec spec) {
        this.<@Nullable Void>call("topic " + spec.name() + " to be created", TopicOperations.create(spec));
    }
}
