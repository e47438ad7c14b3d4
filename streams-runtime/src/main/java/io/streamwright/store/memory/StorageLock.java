package io.streamwright.store.memory;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The reentrant lock that the stores of one task share. */
final class StorageLock {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    Lock shared() {
        return lock.readLock();
    }

    Lock exclusive() {
        return lock.writeLock();
    }

    void exclusively(Runnable action) {
        exclusive().lock();
        try {
            action.run();
        } finally {
            exclusive().unlock();
        }
    }
}
