package io.streamwright.store.changelog;

import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.ReaderOptions;
import io.streamwright.log.ReaderOptions.Purpose;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads changelogs into stores: for a task that restores, for standby tasks and for global stores.
 *
 * <p>A store is caught up when its position has reached the high watermark that the partition's leader reported.
 * Neither the last stable offset nor a lag of zero is enough: committed records after the start of an open transaction
 * cannot be read yet, and a broker that serves follower fetches may not have them yet.
 *
 * <p>A store's position is written atomically with its records, so any failure has the same recovery: the next call of
 * {@code step} validates the stores against their changelogs ({@link ReplicaVerifier}) and seeks to their positions.
 * The caller decides when to make that call.
 *
 * <p>Confined to the thread that owns the stores, but any thread may call {@link #wakeup}.
 */
public final class ChangelogFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangelogFollower.class);

    private static final long BOUNDS_INTERVAL_MS = 10_000;
    private static final long COMMITTED_OFFSETS_INTERVAL_MS = 500;

    private final LogClient log;
    private final String groupId;
    private final Role role;
    private final Listener listener;
    private final Clock clock;
    private final LogReader reader;
    private final Map<Replica, ReplicaVerifier> verifiers = new LinkedHashMap<>();
    private final Map<TopicPartition, ChangelogCursor> cursors = new LinkedHashMap<>();
    private final PeriodicLookup<ChangelogBounds> newBounds;
    private final PeriodicLookup<Map<TopicPartition, Long>> newCommittedOffsets;
    private final BlockedChangelogs blocked = new BlockedChangelogs();
    /**
     * Whether the stores have been validated against their changelogs, and the consumer is at the next offset that each
     * needs.
     */
    private boolean positioned;

    /**
     * Opens a changelog consumer, which reads nothing until stores are added.
     *
     * @param groupId the application's consumer group; a store whose changelog is a source topic is restored only up to
     *     this group's committed offset
     */
    public ChangelogFollower(LogClient log, String groupId, Role role, Listener listener, Clock clock) {
        this.log = log;
        this.groupId = groupId;
        this.role = role;
        this.listener = listener;
        this.clock = clock;
        this.newBounds = new PeriodicLookup<>(log.blockingCalls(), BOUNDS_INTERVAL_MS);
        this.newCommittedOffsets = new PeriodicLookup<>(log.blockingCalls(), COMMITTED_OFFSETS_INTERVAL_MS);
        this.reader =
                log.openReader(ReaderOptions.DEFAULT.with(role == Role.GLOBAL ? Purpose.GLOBAL : Purpose.RESTORE));
    }

    /** Adds a store, whose changelog is read from the next call of {@link #step} on. */
    public void add(Replica replica) {
        for (TopicPartition partition : replica.partitions()) {
            ChangelogCursor other = cursors.putIfAbsent(partition, new ChangelogCursor(replica, partition));
            if (other != null) {
                throw new IllegalStateException(
                        "stores " + other.store() + " and " + replica.name() + " have the same changelog " + partition);
            }
        }
        verifiers.put(replica, new ReplicaVerifier(replica, log.topics(), clock));
        positioned = false;
    }

    /** Stops reading a store's changelog. */
    public void remove(Replica replica) {
        verifiers.remove(replica);
        replica.partitions().forEach(cursors::remove);
        positioned = false;
    }

    /**
     * Applies at most one poll's records, and returns whether there was any work.
     *
     * @throws io.streamwright.store.committed.StoreInvariantException if a store can neither continue nor be rebuilt
     * @throws org.apache.kafka.common.KafkaException if the log, a store or the listener failed
     */
    public boolean step(Duration maxWait) {
        try {
            boolean worked = !positioned;
            if (!positioned) {
                position();
            }
            if (cursors.values().stream().noneMatch(ChangelogCursor::hasPending) && !isFinished()) {
                fetch(worked ? Duration.ZERO : maxWait);
            }
            worked |= applyPending();
            if (role != Role.RESTORE && !verifiers.isEmpty()) {
                raiseEnds();
            }
            for (ReplicaVerifier verifier : verifiers.values()) {
                positioned = positioned && verifier.checkpointAtGoal();
            }
            blocked.update(worked || isCaughtUp() ? List.of() : blockedCursors(), monotonicMs());
            return worked || !positioned;
        } catch (Throwable e) {
            positioned = false;
            throw e;
        }
    }

    private void position() {
        reader.assign(Set.of());
        if (!verifiers.isEmpty()) {
            ChangelogBounds bounds;
            do {
                bounds = verifyStores();
                reader.assign(cursors.keySet());
                // From here on the log keeps the tombstones, but it may have removed some since the lookup.
            } while (!log.topics().tombstoneHorizons(cursors.keySet()).equals(bounds.tombstoneHorizons()));
            for (ChangelogCursor cursor : cursors.values()) {
                reader.seek(cursor.partition(), cursor.position());
                pauseAtLimit(cursor);
                listener.positioned(cursor);
            }
        }
        newBounds.restart(monotonicMs());
        newCommittedOffsets.restart(monotonicMs());
        positioned = true;
    }

    private ChangelogBounds verifyStores() {
        ChangelogBounds bounds = ChangelogBounds.lookUp(log.topics(), groupId, replicas(), clock.nowMs());
        verifiers.values().forEach(verifier -> verifier.verify(bounds));
        cursors.forEach((partition, cursor) -> cursor.restart(bounds.endOffset(partition)));
        return bounds;
    }

    private boolean isFinished() {
        return role == Role.RESTORE && cursors.values().stream().allMatch(ChangelogCursor::isAtEnd);
    }

    private void fetch(Duration maxWait) {
        try {
            for (FetchedRecords fetched : reader.poll(maxWait)) {
                ChangelogCursor cursor = cursor(fetched.partition());
                if (!isLimited(cursor)) {
                    cursor.raiseEnd(fetched.nextOffset()
                            + reader.lag(fetched.partition()).orElse(0));
                }
                cursor.offer(fetched);
            }
        } catch (OffsetOutOfRangeException e) {
            recoverFromGap(e);
        }
    }

    private void recoverFromGap(OffsetOutOfRangeException gap) {
        LOG.info("changelogs no longer have the offsets {}", gap.offsetOutOfRangePartitions());
        if (gap instanceof LogTruncationException) {
            gap.partitions()
                    .forEach(partition -> Objects.requireNonNull(
                                    verifiers.get(cursor(partition).replica()))
                            .truncated(partition));
        }
        List<Long> before = positions();
        position();
        if (positions().equals(before)) {
            throw gap; // the log's bounds do not explain it, so it counts as a failed read
        }
    }

    private List<Long> positions() {
        return cursors.values().stream().map(ChangelogCursor::position).toList();
    }

    private boolean applyPending() {
        boolean applied = false;
        for (ChangelogCursor cursor : cursors.values()) {
            if (cursor.hasPending()) {
                int records = cursor.applyPending();
                pauseAtLimit(cursor);
                listener.applied(cursor, records);
                applied = true;
            }
        }
        return applied;
    }

    private boolean isLimited(ChangelogCursor cursor) {
        return role == Role.RESTORE || cursor.replica().endsAtCommittedOffset();
    }

    private void pauseAtLimit(ChangelogCursor cursor) {
        if (isLimited(cursor) && cursor.isAtEnd()) {
            reader.seek(cursor.partition(), cursor.position());
            reader.pause(Set.of(cursor.partition()));
        }
    }

    private void raiseEnds() {
        List<Replica> replicas = replicas();
        newBounds
                .poll(monotonicMs(), () -> ChangelogBounds.lookUp(log.topics(), groupId, replicas, clock.nowMs()))
                .ifPresent(bounds -> verifiers.values().forEach(verifier -> positioned &= verifier.aimAt(bounds)));
        if (replicas.stream().anyMatch(Replica::endsAtCommittedOffset)) {
            newCommittedOffsets
                    .poll(monotonicMs(), () -> ChangelogBounds.committedOffsets(log.topics(), groupId, replicas))
                    .ifPresent(offsets -> offsets.forEach(this::raiseLimit));
        }
    }

    private void raiseLimit(TopicPartition source, long committedOffset) {
        ChangelogCursor cursor = cursor(source);
        if (committedOffset > cursor.endOffset() && !cursor.hasPending()) {
            cursor.raiseEnd(committedOffset);
            reader.resume(Set.of(source));
        }
    }

    private List<ChangelogCursor> blockedCursors() {
        return cursors.values().stream()
                .filter(cursor ->
                        !cursor.isAtEnd() && reader.lag(cursor.partition()).equals(OptionalLong.of(0)))
                .toList();
    }

    private List<Replica> replicas() {
        return List.copyOf(verifiers.keySet());
    }

    private ChangelogCursor cursor(TopicPartition partition) {
        return Objects.requireNonNull(cursors.get(partition), () -> partition + " is not followed");
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** Returns whether every store has reached the end offsets that its changelog had when reading began. */
    public boolean isCaughtUp() {
        return positioned && verifiers.values().stream().allMatch(ReplicaVerifier::isCaughtUp);
    }

    /**
     * Describes the stores that could not advance in the last {@link #step} because of an open transaction or a lagging
     * broker replica; empty if there were none.
     */
    public Optional<String> waitingFor() {
        return blocked.describe();
    }

    /** Makes the current or next {@link #step} stop waiting for records. */
    public void wakeup() {
        reader.wakeup();
    }

    @Override
    public void close() {
        reader.close();
    }

    /** The kind of stores that a follower updates. */
    public enum Role {
        /**
         * Restores the stores of an active task, which has fenced the producer of its previous owner. Reading stops at
         * the changelogs' end offsets.
         */
        RESTORE,
        /** Updates the stores of standby tasks, and keeps reading as the changelogs grow. */
        STANDBY,
        /** Updates global stores with the global consumer's settings, and keeps reading as their topics grow. */
        GLOBAL
    }

    /** Receives the progress of reading changelogs into stores, on the reading thread. */
    public interface Listener {
        /**
         * Called when reading of a changelog partition starts at the cursor's offset: for the first time, or again
         * after a failure or a rebuild of the store.
         */
        void positioned(ChangelogCursor cursor);

        /**
         * Called after a batch of changelog records has been applied to the cursor's store.
         *
         * @param records the number of records applied; 0 if the batch had only transaction markers
         */
        void applied(ChangelogCursor cursor, int records);
    }
}
