package io.streamwright.store;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.LastSteps;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.ChangelogReader;
import io.streamwright.store.changelog.FollowerRole;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.store.changelog.RestoreTracker;
import io.streamwright.store.snapshot.Snapshots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the stores of one worker's active tasks, which share consumers and lookups.
 *
 * <p>The tasks of a sub-topology share one consumer, which is opened only when a store has something to read. A failed
 * poll does not say which topic caused it, so a consumer for several sub-topologies would fail tasks that do not read
 * that topic.
 *
 * <p>Confined to the worker, which calls {@link #poll} in each round. The tasks apply the records in their own turns.
 * Their calls take this object's monitor, because another thread closes tasks while one of them hangs.
 */
public final class Restorer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Restorer.class);

    /** Short, because neither input nor the result of a commit ends the wait. */
    private static final Duration MAX_POLL_WAIT = Duration.ofMillis(2);

    private final EngineLog log;
    private final RestoreProgress progress;
    private final PartitionLookups lookups;
    private final Optional<Snapshots> snapshots;
    private final Map<Integer, ChangelogReader> readersBySubTopology = new TreeMap<>();

    /** The sub-topology of each unfinished process. */
    private final Map<RestoreProcess, Integer> running = new HashMap<>();
    /** Grows while polls return nothing, so that a flowing restore loses little time and a stalled one costs little. */
    private long waitMs;

    public Restorer(EngineLog log, RestoreProgress progress) {
        this(log, new PartitionLookups(log), progress, Optional.empty());
    }

    public Restorer(EngineLog log, PartitionLookups lookups, RestoreProgress progress, Optional<Snapshots> snapshots) {
        this.snapshots = snapshots;
        this.log = log;
        this.progress = progress;
        this.lookups = lookups;
    }

    /**
     * Starts to restore stores that have no open transaction.
     *
     * @param offsets those at which the task has opened
     * @param prerequisite other work of the opening task; the process is not complete before this is done
     */
    public synchronized RestoreProcess start(
            TaskStores stores, Map<TopicPartition, OffsetAndMetadata> offsets, Future<?> prerequisite) {
        snapshots.ifPresent(stores::useSnapshots);
        TaskStoresOptions options = stores.options();
        var tracker = new RestoreTracker(progress, stores.view());
        var follower = new ChangelogFollower(
                log,
                readersBySubTopology.computeIfAbsent(
                        options.taskId().subtopology(), _ -> new ChangelogReader(log, FollowerRole.RESTORE)),
                lookups,
                options.context().applicationId(),
                FollowerRole.RESTORE,
                tracker,
                options.clock());
        TaskReplica.allOf(stores).forEach(replica -> follower.add(replica, offsets));
        var process = new RestoreProcess(stores, tracker, follower, prerequisite, running::remove, this);
        running.put(process, options.taskId().subtopology());
        waitMs = 0;
        return process;
    }

    /**
     * Returns whether an idle worker should wait in {@link #poll} rather than for input. A large response arrives only as fast as its
     * consumer empties the socket, which it does only during a poll.
     */
    public boolean expectsRecords() {
        return !running.isEmpty() && readersBySubTopology.values().stream().anyMatch(ChangelogReader::expectsRecords);
    }

    /** Fetches changelog records, and returns whether a process has received records or an error. */
    public boolean poll(Duration maxWait) {
        if (running.isEmpty()) {
            return false;
        }
        boolean received = false;
        Duration wait = Comparators.min(maxWait, MAX_POLL_WAIT);
        for (ChangelogReader reader : readersBySubTopology.values()) {
            received |= reader.poll(!received && reader.expectsRecords() ? wait : Duration.ZERO);
        }
        waitMs = received ? 0 : Math.min(waitMs + 1, ChangelogFollower.LOOKUP_WAIT.toMillis());
        return received;
    }

    /** Returns how long the worker may sleep before its next round, which is at most {@code otherwiseMs}. */
    public long maxWaitMs(long otherwiseMs) {
        return running.isEmpty() ? otherwiseMs : Math.min(waitMs, otherwiseMs);
    }

    /**
     * Closes the consumers of the sub-topologies in which no task is restoring, since another may be waiting for their connections. A
     * failure is only logged, since it affects no task.
     *
     * @param isOpening tells whether a sub-topology has a task that is yet to restore
     */
    public void closeIfIdle(IntPredicate isOpening) {
        if (!readersBySubTopology.isEmpty()) {
            try {
                close(Maps.filterKeys(readersBySubTopology, id -> !running.containsValue(id) && !isOpening.test(id)));
            } catch (RuntimeException e) {
                LOG.warn("closing an idle restore consumer failed", e);
            }
        }
    }

    @Override
    public void close() {
        close(readersBySubTopology);
    }

    private static void close(Map<Integer, ChangelogReader> readers) {
        List<Runnable> steps = new ArrayList<>();
        readers.values().forEach(reader -> steps.add(reader::close));
        readers.clear();
        LastSteps.take(steps);
    }
}
