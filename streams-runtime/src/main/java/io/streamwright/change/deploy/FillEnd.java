package io.streamwright.change.deploy;

import io.streamwright.control.Deployment;
import io.streamwright.control.DeploymentWriter;
import io.streamwright.control.RecordedFill;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Jitter;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a fill from the deployment record once all tasks have done their part. From then on, nothing depends on their
 * offset metadata, which tools and Kafka Streams erase.
 *
 * <p>Thread-safe: one check runs at a time.
 */
public final class FillEnd {
    private static final Logger LOG = LoggerFactory.getLogger(FillEnd.class);

    private static final int MAX_SKIPPED_CHECKS = 60;

    private final DeploymentWriter writer;
    private final LogTopics topics;
    private final String applicationId;
    private final Supplier<Optional<RecordedFill>> recorded;
    private final Jitter jitter;
    private final AtomicBoolean isCheckingOrDone = new AtomicBoolean();

    // Guarded by isCheckingOrDone.
    private int failures;
    private long checksToSkip;

    FillEnd(
            DeploymentWriter writer,
            LogTopics topics,
            String applicationId,
            Supplier<Optional<RecordedFill>> recorded,
            Jitter jitter) {
        this.writer = writer;
        this.topics = topics;
        this.applicationId = applicationId;
        this.recorded = recorded;
        this.jitter = jitter;
    }

    /** Starts a check, unless there is no fill. Call it periodically. */
    public void poll(Executor background) {
        Optional<RecordedFill> fill = recorded.get();
        if (fill.isPresent() && isCheckingOrDone.compareAndSet(false, true)) {
            background.execute(() -> isCheckingOrDone.set(removeIfFinished(fill.get())));
        }
    }

    private boolean removeIfFinished(RecordedFill own) {
        if (checksToSkip > 0) {
            checksToSkip--;
            return false;
        }
        try {
            if (!new FillOffsets(topics.lastCommittedOffsets(applicationId)).isFinished(own, topics.names())) {
                return false;
            }
            Deployment before = writer.topic().read().deployment();
            if (before.fill().filter(entry -> entry.fill().equals(own.fill())).isPresent()) {
                writer.replace(before, before.withoutFill());
            }
            LOG.info(
                    "all tasks of application {} have sent their rows to {}, which are complete once their topics have no lag",
                    applicationId,
                    own.fill().targets());
            return true;
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            // All instances see the end at once, and their writers fence each other.
            checksToSkip = jitter.spread(Math.min(MAX_SKIPPED_CHECKS, 5L * ++failures));
            LOG.info("the end of the fill is checked again later: {}", failure.toString());
            return false;
        }
    }
}
