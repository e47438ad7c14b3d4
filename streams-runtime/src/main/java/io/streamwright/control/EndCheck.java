package io.streamwright.control;

import io.streamwright.loop.Jitter;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic check that removes finished work from the deployment record. Thread-safe: one check runs at a time. */
public final class EndCheck {
    private static final Logger LOG = LoggerFactory.getLogger(EndCheck.class);
    private static final int MAX_SKIPPED_CHECKS = 60;

    private final String work;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    // Guarded by isChecking.
    private int failures;
    private long checksToSkip;

    public EndCheck(String work) {
        this.work = work;
    }

    /** Starts a check, unless one is running or has failed recently. */
    public void start(Executor background, Jitter jitter, Runnable check) {
        if (isChecking.compareAndSet(false, true)) {
            background.execute(() -> run(jitter, check));
        }
    }

    private void run(Jitter jitter, Runnable check) {
        try {
            if (checksToSkip-- <= 0) {
                check.run();
            }
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            // All instances see the end at once, and their writers fence each other.
            checksToSkip = jitter.spread(Math.min(MAX_SKIPPED_CHECKS, 5L * ++failures));
            if (failures == 1) {
                LOG.debug("the end of {} is checked again soon", work, failure);
            } else {
                LOG.info("the end of {} is checked again later: {}", work, failure.toString());
            }
        } finally {
            isChecking.set(false);
        }
    }
}
