package io.streamwright.store.memory;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * The reentrant read-write lock that the stores of one task share.
 *
 * <p>Even a reader writes to its lock, so the cores would take turns at a store that all workers read. Such a lock has several stripes,
 * of which a reader takes one and a writer all.
 */
final class StorageLock {
    private final ReadWriteLock[] stripes;

    StorageLock(int count) {
        this.stripes = Stream.generate(ReentrantReadWriteLock::new).limit(count).toArray(ReadWriteLock[]::new);
    }

    /** Returns the read lock of the calling thread. */
    Lock shared() {
        int stripe =
                stripes.length == 1 ? 0 : Math.floorMod(Thread.currentThread().hashCode(), stripes.length);
        return stripes[stripe].readLock();
    }

    void lockExclusively() {
        for (ReadWriteLock stripe : stripes) {
            stripe.writeLock().lock();
        }
    }

    boolean tryLockExclusively() {
        for (int held = 0; held < stripes.length; held++) {
            if (!stripes[held].writeLock().tryLock()) {
                unlockFirst(held);
                return false;
            }
        }
        return true;
    }

    void unlockExclusively() {
        unlockFirst(stripes.length);
    }

    private void unlockFirst(int count) {
        for (int stripe = count - 1; stripe >= 0; stripe--) {
            stripes[stripe].writeLock().unlock();
        }
    }

    void exclusively(Runnable action) {
        lockExclusively();
        try {
            action.run();
        } finally {
            unlockExclusively();
        }
    }
}
