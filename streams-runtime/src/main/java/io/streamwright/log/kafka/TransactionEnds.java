package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the end of a transaction is visible: a broker answers when the end is decided, and writes the markers afterwards.
 *
 * <p>Asking the coordinator costs two requests, so the first question is delayed by the time that markers have recently taken.
 *
 * <p>Thread-safe: that delay is an estimate, which tolerates lost updates.
 */
final class TransactionEnds {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionEnds.class);
    private static final long LIMIT_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long MAX_PAUSE_MS = 20;

    // With these steps, the delay settles where about four of five first questions find the markers written.
    private static final double DELAY_GROWTH = 1.5;
    private static final double DELAY_DECAY = 0.9;

    private final Admin admin;
    private final Clock clock;
    private volatile double delayMs = 1;

    TransactionEnds(Admin admin, Clock clock) {
        this.admin = admin;
        this.clock = clock;
    }

    /**
     * Waits until every partition of the id's last transaction, whose end was decided, has its marker. Whatever goes wrong here
     * changes nothing of the decision, so it is no failure of the transaction: what is not visible yet will be.
     */
    void awaitVisible(String transactionalId) {
        long startNanos = clock.nanoTime();
        long pauseMs = (long) delayMs;
        try {
            Pause.forMs(pauseMs);
            boolean pending = isBeingEnded(transactionalId);
            delayMs = Math.max(1, Math.min(MAX_PAUSE_MS, delayMs * (pending ? DELAY_GROWTH : DELAY_DECAY)));
            while (pending) {
                if (clock.nanoTime() - startNanos > LIMIT_NANOS) {
                    LOG.warn("transaction of {} is decided, but readers cannot see it yet", transactionalId);
                    return;
                }
                Pause.forMs(pauseMs);
                pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
                pending = isBeingEnded(transactionalId);
            }
        } catch (RuntimeException unknown) {
            LOG.warn("transaction of {} is decided; when readers see it is not known", transactionalId, unknown);
        }
    }

    private boolean isBeingEnded(String transactionalId) {
        TransactionState state = KafkaFailures.await(
                        admin.describeTransactions(Set.of(transactionalId)).description(transactionalId))
                .state();
        return state == TransactionState.PREPARE_COMMIT || state == TransactionState.PREPARE_ABORT;
    }
}
