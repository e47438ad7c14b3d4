package io.streamwright.store.rocksdb;

import com.google.common.primitives.Ints;
import io.streamwright.loop.MemoryBudget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.Cache;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBufferManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the write buffers of all databases in a process within their part of the block cache, for any number of stores.
 *
 * <p><b>Rule: when the unflushed rows exceed their limit, the database that has the oldest is flushed.</b> RocksDB would flush only the
 * database that is written next, so idle tasks would keep their buffers, and a busy one would flush each batch. And RocksDB's own cap
 * would let those buffers stall the others for ever.
 *
 * <p>Thread-safe.
 */
final class WriteBuffers {
    private static final Logger LOG = LoggerFactory.getLogger(WriteBuffers.class);
    private static final long USUAL_BYTES = 64L << 20;

    /** The filter and first block of a memtable, which it takes even while it is nearly empty. */
    private static final long IDLE_MEMTABLE_BYTES = 256L << 10;

    private static final int BYTES_PER_IDLE_BYTE = 4;

    /** Together with the idle memtables, this is the seven eighths at which the manager flushes each database that is written. */
    private static final double MAX_UNFLUSHED_PART = 0.625;

    private final Cache cache;
    private final long cacheBytes;
    private final long maxBytes;
    private final WriteBufferManager manager;
    private final Semaphore fastMemtables;

    /** The bytes in each database's active memtables, in the order of their first rows. Guarded by this object's monitor, like the sum. */
    private final Map<Buffer, Long> unflushed = new LinkedHashMap<>();

    private long unflushedBytes;

    WriteBuffers(Cache cache, MemoryBudget budget) {
        this.cache = cache;
        this.cacheBytes = budget.rocksDbCacheBytes();
        this.maxBytes = Math.max(budget.fitted(USUAL_BYTES), cacheBytes / 4);
        this.manager = new WriteBufferManager(maxBytes, cache, false);
        this.fastMemtables = new Semaphore(Ints.saturatedCast(maxBytes / BYTES_PER_IDLE_BYTE / IDLE_MEMTABLE_BYTES));
    }

    WriteBufferManager manager() {
        return manager;
    }

    /** Returns whether one more store may have memtables with a filter and large blocks. */
    boolean reserveFastMemtable() {
        return fastMemtables.tryAcquire();
    }

    void releaseFastMemtables(int count) {
        fastMemtables.release(count);
    }

    /** Returns whether flushes are so far behind that a writer must wait for its own. The cache pins little but the buffers. */
    boolean fillTheCache() {
        return cache.getPinnedUsage() > cacheBytes;
    }

    Buffer of(ColumnFamilies families) {
        return new Buffer(families);
    }

    private synchronized void count(Buffer buffer, long bytes) {
        unflushedBytes += bytes - Objects.requireNonNullElse(unflushed.put(buffer, bytes), 0L);
    }

    private synchronized void forget(Buffer buffer) {
        unflushedBytes -= Objects.requireNonNullElse(unflushed.remove(buffer), 0L);
    }

    private synchronized List<Buffer> takeExcess() {
        List<Buffer> excess = new ArrayList<>();
        while (unflushedBytes > MAX_UNFLUSHED_PART * maxBytes) {
            Buffer oldest = unflushed.keySet().iterator().next();
            forget(oldest);
            excess.add(oldest);
        }
        return excess;
    }

    /** The memtables of one database. Used by the thread that writes it, but the writer of any database may flush them. */
    final class Buffer {
        private final ColumnFamilies families;

        /** Held during a write, behind which a flush would wait for the disk. Guards {@code isClosed}. */
        private final ReentrantLock lock = new ReentrantLock();

        private boolean isClosed;

        private Buffer(ColumnFamilies families) {
            this.families = families;
        }

        /** Runs a write that waits for disk space, and starts the flushes that it makes necessary. */
        void write(DiskSpaceWait.Write write) throws RocksDBException {
            change(() -> DiskSpaceWait.retry(families, write));
        }

        /** Like {@link #write}, for steps that wait for disk space by themselves. */
        void change(DiskSpaceWait.Write steps) throws RocksDBException {
            lock.lock();
            try {
                steps.run();
            } finally {
                lock.unlock();
            }
            if (families.isManagedBy(manager)) {
                count(this, families.database().getAggregatedLongProperty("rocksdb.cur-size-active-mem-table"));
                takeExcess().forEach(Buffer::flushUnlessBusy);
            }
        }

        /** Waits also while RocksDB has stopped the database's writes, since it then refuses any other flush. */
        void flush(boolean waits) throws RocksDBException {
            forget(this);
            try {
                DiskSpaceWait.retry(families, () -> families.flush(waits));
            } catch (RocksDBException e) {
                if (waits || e.getStatus() == null || e.getStatus().getCode() != Status.Code.TryAgain) {
                    throw e;
                }
                flush(true);
            }
        }

        /** A database that is passed over counts again after its current or next write. */
        private void flushUnlessBusy() {
            if (!lock.tryLock()) {
                return;
            }
            try {
                if (!isClosed) {
                    families.flush(false);
                }
            } catch (RocksDBException e) { // if it lasts, the database's own task meets it
                LOG.debug("the write buffers of {} cannot be flushed now", families.directory(), e);
            } finally {
                lock.unlock();
            }
        }

        /** Call it before the database is closed. */
        void close() {
            forget(this);
            lock.lock();
            try {
                isClosed = true;
            } finally {
                lock.unlock();
            }
        }
    }
}
