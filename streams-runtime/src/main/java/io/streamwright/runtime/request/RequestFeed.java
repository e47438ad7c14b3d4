package io.streamwright.runtime.request;

import io.streamwright.runtime.orders.InstanceOrders;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogRecord;
import io.streamwright.log.ReaderOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Signal;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.Requests;
import io.streamwright.runtime.deployment.Standing;
import io.streamwright.runtime.status.LogProbe;
import io.streamwright.runtime.status.StatusBoard;

import io.streamwright.task.input.InputLimits;
import io.streamwright.transaction.committer.Loops;
import io.streamwright.transaction.committer.SteppedLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the {@link Requests} for one instance, and passes them to its tasks.
 *
 * <p>Normally it only learns the end offset of the deployment topic, from the requests that the {@link LogProbe} sends anyway. It
 * keeps a reader open while the application is drained or a pause is announced.
 *
 * <p>Confined to its thread, except where noted.
 */
public final class RequestFeed implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RequestFeed.class);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long RETRY_MS = 1_000;

    /** Brokers log each denied request. */
    private static final long DENIED_RETRY_MS = 300_000;

    private final LogClient log;
    private final String applicationId;
    private final TopicPartition partition;
    private final Set<String> internalTopics;
    private final StatusBoard board;
    private final Clock clock;
    private final Runnable onChange;
    private final long intervalMs;
    private final Signal signal = new Signal();

    /** From other threads: one for each look-up of the probe, and one for each task that opens. */
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();

    private final List<CompletableFuture<Boolean>> refreshes = new ArrayList<>();

    private @Nullable LogReader reader;
    private boolean exists;
    private boolean isRetired;
    private long position;
    private long endOffset;
    private long lookupDueMs = AT_ONCE;
    private long announcedUntilMs = Long.MIN_VALUE;

    // Volatile: read by the status thread.
    private volatile boolean mayHaveReplays;

    /**
     * Creates a feed that has read nothing.
     *
     * @param onChange wakes the workers
     */
    public RequestFeed(
            LogClient log,
            String applicationId,
            Set<String> internalTopics,
            StatusBoard board,
            Clock clock,
            Runnable onChange) {
        this.log = log;
        this.applicationId = applicationId;
        this.partition = DeploymentTopic.partitionOf(applicationId);
        this.internalTopics = internalTopics;
        this.board = board;
        this.clock = clock;
        this.onChange = onChange;
        this.intervalMs = Requests.lookupIntervalMs(log.topics());
    }

    /** Applies the entries that the instance has read at its start, and continues behind them. Call it before any task opens. */
    public void start(DeploymentTopic.Entries read, Loops loops) {
        apply(read.records());
        position = read.endOffset().orElse(0);
        read.endOffset().ifPresent(this::found);
        lookupDueMs = clock.monotonicMs() + intervalMs;
        board.control().refreshWith(this::refresh);
        loops.start("requests", this, signal);
    }

    /** Returns false if no replay has been asked for. Thread-safe. */
    public boolean mayHaveReplays() {
        return mayHaveReplays;
    }

    private Future<?> refresh() {
        var done = new CompletableFuture<Boolean>();
        post(() -> refreshes.add(done));
        return done;
    }

    private void post(Runnable message) {
        messages.add(message);
        signal.raise();
    }

    @Override
    public long step(long nowMs) {
        for (Runnable message = messages.poll(); message != null; message = messages.poll()) {
            message.run();
        }
        try {
            if (nowMs >= lookupDueMs || !refreshes.isEmpty()) {
                lookUp();
            }
            if (position >= endOffset) {
                endRefreshes();
            }
            if (exists
                    && (position < endOffset
                            || nowMs < announcedUntilMs
                            || board.control().isDrained())) {
                read();
                return nowMs + 1;
            }
        } catch (AuthorizationException denied) {
            LOG.debug("commands cannot reach this instance through topic {}", partition.topic(), denied);
            mayHaveReplays = true;
            lost(nowMs + DENIED_RETRY_MS);
            endRefreshes();
        } catch (RuntimeException failure) { // also that of a log which is closed meanwhile
            LOG.debug("topic {} is read again later", partition.topic(), failure);
            lost(clock.monotonicMs() + RETRY_MS);
        }
        closeReader();
        return lookupDueMs;
    }

    private void lookUp() {
        if (exists || !log.topics().partitionCounts(Set.of(partition.topic())).isEmpty()) {
            found(Iterables.getOnlyElement(
                    log.topics().stableOffsets(Set.of(partition)).values()));
            if (endOffset < position) { // the topic was created again
                closeReader();
                position = 0;
            }
        } else {
            position = 0;
            lost(clock.monotonicMs() + intervalMs);
        }
    }

    private void found(long offset) {
        exists = true;
        endOffset = offset;
        lookupDueMs = offset < position ? AT_ONCE : clock.monotonicMs() + intervalMs;
        board.probe().include(partition, next -> post(() -> found(next)));
    }

    private void lost(long retryAtMs) {
        exists = false;
        endOffset = 0;
        lookupDueMs = retryAtMs;
    }

    private void endRefreshes() {
        if (!refreshes.isEmpty()) {
            refreshes.forEach(refresh -> refresh.complete(true));
            refreshes.clear();
            onChange.run();
        }
    }

    private void read() {
        LogReader open = reader;
        if (open == null) {
            position = Math.max(
                    position,
                    Iterables.getOnlyElement(
                            log.topics().startOffsets(Set.of(partition)).values()));
            open = log.openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE));
            reader = open;
            open.assign(Set.of(partition));
            open.seek(partition, position);
        }
        open.poll(POLL).forEach(fetched -> apply(fetched.records()));
        position = open.position(partition);
    }

    private void apply(List<LogRecord> entries) {
        Standing standing = Standing.in(entries);
        if (standing.isLive()) { // before the drain, whose marks confirm it
            board.control().goLive();
            LOG.info("application {} has taken over from its original, and writes the real outputs", applicationId);
        }
        standing.retirement().ifPresent(retirement -> {
            isRetired = true;
            LOG.warn("{}", retirement.explain(applicationId));
        });
        Streams.findLast(entries.stream().filter(Requests::isAboutPause))
                .ifPresent(entry -> pause(Requests.stageIn(entry, clock.nowMs())));
        Streams.findLast(entries.stream()
                        .filter(Requests::isAboutDrain)
                        .map(Requests::drainIn)
                        .filter(request -> !isRetired
                                || request.flatMap(Requests.Drain::cut).isPresent()))
                .ifPresent(this::drain);
        if (entries.stream().anyMatch(Requests::isAboutReplays)) {
            mayHaveReplays = true;
        }
    }

    private void pause(Requests.Stage stage) {
        long nowMs = clock.monotonicMs();
        boolean wasPaused = board.control().isPaused(nowMs);
        announcedUntilMs = stage == Requests.Stage.ENDED ? Long.MIN_VALUE : nowMs + Requests.ANNOUNCEMENT_MS;
        board.control().pauseUntil(stage == Requests.Stage.PAUSED ? nowMs + Requests.PAUSE_MS : Long.MIN_VALUE);
        if (stage == Requests.Stage.PAUSED && !wasPaused) {
            LOG.info("application {} pauses for a savepoint", applicationId);
        }
        onChange.run();
    }

    private void drain(Optional<Requests.Drain> request) {
        InstanceOrders control = board.control();
        if (request.isPresent() && !control.isDrained()) {
            LOG.warn(
                    "application {} is drained: it reads no further input until {}",
                    applicationId,
                    request.get()
                            .cut()
                            .map(cut -> "the switch to " + cut.shadow() + " has ended")
                            .orElse("you run streamwright resume"));
        } else if (request.isEmpty() && control.isDrained()) {
            LOG.info("application {} is resumed, and reads its input again", applicationId);
        }
        control.drain(request.map(drain -> new InstanceOrders.Drain(drain.id(), internalTopics, drain.endOffsets(), drain.intermediate(), drain.cut())));
onChange.run();
    }

    private void closeReader() {
        LogReader open = reader;
        reader = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void reset(RuntimeException cause) {
        closeReader();
    }
}
