package io.streamwright.log.kafka;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets transactions send their offsets before the member joins a rebalance. The generation cannot change until it has
 * joined, unless it is expelled. Thread-safe.
 */
final class JoinDelays {
    private final Duration limit;
    private final Set<CountDownLatch> delays = new HashSet<>();
    private boolean hasJoined;

    /** Creates an instance that delays each join by at most {@code limit}. */
    JoinDelays(Duration limit) {
        this.limit = limit;
    }

    /** See {@link io.streamwright.log.client.GroupMembership#delayRebalance}. */
    synchronized Optional<Runnable> delay() {
        if (hasJoined) {
            return Optional.empty();
        }
        var ended = new CountDownLatch(1);
        delays.removeIf(delay -> delay.getCount() == 0);
        delays.add(ended);
        return Optional.of(ended::countDown);
    }

    /** Refuses further delays, and waits for the current ones. One that outlasts the limit delays no later join. */
    void join() {
        List<CountDownLatch> current;
        synchronized (this) {
            hasJoined = true;
            current = List.copyOf(delays);
            delays.clear();
        }
        long deadlineMs = Clock.system().monotonicMs() + limit.toMillis();
        for (CountDownLatch delay : current) {
            long leftMs = deadlineMs - Clock.system().monotonicMs();
            if (!Uninterruptibles.awaitUninterruptibly(delay, leftMs, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    /** Allows delays again, once the member knows the new generation. */
    synchronized void rebalanceEnded() {
        hasJoined = false;
    }
}
