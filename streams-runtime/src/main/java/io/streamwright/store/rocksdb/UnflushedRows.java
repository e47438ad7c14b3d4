package io.streamwright.store.rocksdb;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the rows in the active memtables of all databases within the limit of {@link WriteBuffers}.
 *
 * <p><b>Rule: when the unflushed rows exceed their limit, the database that has the oldest is flushed.</b> RocksDB would flush only the
 * database that is written next, so idle tasks would keep their buffers, and a busy one would flush each batch. And RocksDB's own cap
 * would let those buffers stall the others for ever.
 *
 * <p>Thread-safe.
 */
final class UnflushedRows {
    private static final Logger LOG = LoggerFactory.getLogger(UnflushedRows.class);

    static final UnflushedRows PROCESS = new UnflushedRows(RocksDbSettings.WRITE_BUFFERS);

    private final WriteBuffers budget;

    /** The bytes in each database's active memtables, in the order of their first rows. Guarded by this object's monitor, like the sum. */
    private final Map<Buffer, Long> unflushed = new LinkedHashMap<>();

    private long unflushedBytes;

    private UnflushedRows(WriteBuffers budget) {
        this.budget = budget;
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
        while (unflushedBytes > budget.maxUnflushedBytes()) {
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
            if (families.isManagedBy(budget.manager())) {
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
