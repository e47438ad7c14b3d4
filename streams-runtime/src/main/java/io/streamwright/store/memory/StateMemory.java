package io.streamwright.store.memory;

import com.google.common.collect.Sets;
import io.streamwright.loop.MemoryBudget;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A memory budget that stores share. When it is exceeded, the largest store evicts, whichever task it belongs to.
 *
 * <p>Stores fill it only as far as that saves reads of the disk: each cache miss raises the size at which they begin to
 * evict, and each eviction lowers it a little. So entries that are written and never read again take little memory.
 * docs/internals/state.md explains this policy together with {@link Eviction} and the deferral of compaction.
 *
 * <p>If applications in one process configure different budgets, the smallest one applies while its stores are open.
 * Thread-safe.
 */
public final class StateMemory {
    private static final Duration MAX_WAIT_FOR_TURN = Duration.ofSeconds(2);

    /** The budget of all active tasks and global stores in this process. */
    public static final StateMemory PROCESS = new StateMemory();

    /** The fraction of the budget above which commits make room without waiting for the disk. */
    private static final double EVICT_AHEAD_ABOVE = 0.875;

    /** The size up to which entries stay in memory whether they are read or not. */
    static final long MIN_NEEDED_BYTES = 32L << 20;

    /** As much as a miss may load from disk, so that loading causes no eviction. */
    private static final long NEEDED_BYTES_PER_MISS = 16 << 10;

    /** The part of the evicted bytes by which the need falls. */
    private static final int EVICTED_BYTES_PER_NEEDED_BYTE = 4;

    /** More flushes at once would take processors from the workers. */
    private static final int MAX_FLUSHES = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    /**
     * The stores that share the budget, each with the budget size that its application configured. Changed under this
     * object's monitor, together with {@code maxBytes}.
     */
    private final Map<Member, Long> members = new ConcurrentHashMap<>();

    /** The stores from which some thread is evicting in {@link #reclaim}. */
    private final Set<Member> claimed = ConcurrentHashMap.newKeySet();

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong neededBytes = new AtomicLong(MIN_NEEDED_BYTES);
    /** The number of running background flushes, each of which holds a copy of its entries outside the budget. */
    private final AtomicInteger flushes = new AtomicInteger();

    private final WriteTurns turns;

    private volatile long maxBytes = Long.MAX_VALUE;
    /** The store that has yet to finish {@link Member#evictAhead}, so that not every commit compares all stores. */
    private volatile @Nullable Member evictingAhead;

    /** Creates a budget that is separate from the process's. */
    public StateMemory() {
        this(new WriteTurns(MemoryBudget.PROCESS.writeBatchBytes(), MAX_WAIT_FOR_TURN));
    }

    StateMemory(WriteTurns turns) {
        this.turns = turns;
    }

    synchronized void join(Member member, long configuredBytes) {
        members.put(member, configuredBytes);
        maxBytes = Math.min(maxBytes, configuredBytes);
    }

    synchronized void leave(Member member) {
        members.remove(member);
        evictingAhead = null;
        maxBytes = members.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Returns the heap used by the cached entries of all stores that share this budget. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /** Returns the smallest budget that an open store has configured; {@link Long#MAX_VALUE} if none is open. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Returns whether less than a fraction of the budget is used. */
    boolean isBelow(double fraction) {
        return usedBytes() < fraction * maxBytes;
    }

    /** Notes that a store had to read the disk. */
    void missed() {
        if (neededBytes.get() < maxBytes) {
            neededBytes.addAndGet(NEEDED_BYTES_PER_MISS);
        }
    }

    /** Keeps stores from evicting for lack of misses until this many more bytes are used. */
    void needsRoomFor(long bytes) {
        neededBytes.accumulateAndGet(usedBytes() + bytes, Math::max);
    }

    void evicted(long bytes) {
        neededBytes.updateAndGet(needed -> Math.max(MIN_NEEDED_BYTES, needed - bytes / EVICTED_BYTES_PER_NEEDED_BYTE));
    }

    WriteTurns turns() {
        return turns;
    }

    void flushStarted() {
        flushes.incrementAndGet();
    }

    void flushEnded() {
        flushes.decrementAndGet();
    }

    /** Returns whether so many flushes are running that one which can wait should do so. */
    boolean isBusyFlushing() {
        return flushes.get() >= MAX_FLUSHES;
    }

    /**
     * Evicts until the budget is met, or only busy stores are left. The caller must hold no storage lock, since this takes those of other
     * tasks.
     */
    void reclaim() {
        Set<Member> busy = Set.of();
        while (usedBytes() > maxBytes) {
            Member largest = largestExcept(busy);
            if (largest == null || largest.evictableBytes() == 0) {
                return;
            }
            Member next = largestExcept(Sets.union(busy, claimed));
            // Workers evict from different stores, but wait for a large one instead of emptying many small ones.
            Member chosen = next != null && 2 * next.evictableBytes() >= largest.evictableBytes() ? next : largest;
            if (!evictFrom(chosen)) {
                busy = Sets.union(busy, Set.of(chosen));
            }
        }
    }

    private boolean evictFrom(Member member) {
        claimed.add(member);
        try {
            return member.evict();
        } finally {
            claimed.remove(member);
        }
    }

    /**
     * Takes a step towards freeing memory if more is used than needed, or nearly the budget, so that {@link #reclaim} rarely
     * has to wait for the disk. The caller must hold no storage lock.
     */
    void reclaimAhead() {
        if (isBelow(EVICT_AHEAD_ABOVE) && usedBytes() < neededBytes.get()) {
            return;
        }
        Member chosen = evictingAhead;
        if (chosen == null || !members.containsKey(chosen)) {
            chosen = largestExcept(Set.of());
        }
        evictingAhead = chosen == null || chosen.evictableBytes() == 0 || chosen.evictAhead() ? null : chosen;
    }

    private @Nullable Member largestExcept(Set<Member> busy) {
        return Sets.difference(members.keySet(), busy).stream()
                .max(Comparator.comparingLong(Member::evictableBytes))
                .orElse(null);
    }

    /**
     * A store whose cached entries count toward the shared memory budget and can be evicted. Any thread may call it.
     */
    interface Member {
        long evictableBytes();

        /**
         * Frees part of the store's memory. A failure is not thrown here, but at the next write of the store's own
         * task.
         *
         * @return false if the store is in a call of the user's code, for which no other task may wait
         */
        boolean evict();

        /**
         * Like {@link #evict}, but waits neither for the disk nor for the store's task. Returns false if a later call
         * has to free the memory.
         */
        boolean evictAhead();
    }
}
