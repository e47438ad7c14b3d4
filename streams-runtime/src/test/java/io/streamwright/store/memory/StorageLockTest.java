package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class StorageLockTest {
    /** Enough to meet every stripe. */
    private static final int THREADS = 64;

    private final StorageLock lock = new StorageLock(4);

    @Test
    void writer_excludesTheReadersOfAllStripes() {
        lock.exclusively(() -> {
            for (int thread = 0; thread < THREADS; thread++) {
                assertThat(onNewThread(this::canRead)).isFalse();
            }
        });
    }

    @Test
    void reader_excludesAWriter_whoseAttemptLeavesNoStripeLocked() {
        for (int thread = 0; thread < THREADS; thread++) {
            assertThat(onNewThread(() -> {
                        Lock shared = lock.shared();
                        shared.lock();
                        try {
                            return !onNewThread(lock::tryLockExclusively);
                        } finally {
                            shared.unlock();
                        }
                    }))
                    .isTrue();
        }

        assertThat(lock.tryLockExclusively()).isTrue();
    }

    private boolean canRead() {
        return lock.shared().tryLock();
    }

    private static boolean onNewThread(BooleanSupplier code) {
        return CompletableFuture.supplyAsync(code::getAsBoolean, run -> new Thread(run).start())
                .join();
    }
}
