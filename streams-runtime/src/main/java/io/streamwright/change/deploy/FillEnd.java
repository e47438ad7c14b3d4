package io.streamwright.change.deploy;

import io.streamwright.control.Deployment;
import io.streamwright.control.EndCheck;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.UnlistedTopics;
import io.streamwright.loop.Jitter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a fill from the deployment record once all tasks have done their part, and its {@link RowTransit} is over. From then
 * on, nothing depends on their offset metadata, which tools and Kafka Streams erase.
 *
 * <p>Thread-safe: one check runs at a time.
 */
public final class FillEnd {
    private static final Logger LOG = LoggerFactory.getLogger(FillEnd.class);

    private final DeploymentWriter writer;
    private final LogAdmin topics;
    private final String applicationId;
    private final Supplier<Optional<RowTransit>> recorded;
    private final Jitter jitter;
    private final EndCheck check = new EndCheck("the fill");

    // Volatile: read before a check starts. Recording the deployment may replace the fill that was verified.
    private volatile Optional<RowTransit> ended = Optional.empty();

    FillEnd(
            DeploymentWriter writer,
            LogAdmin topics,
            String applicationId,
            Supplier<Optional<RowTransit>> recorded,
            Jitter jitter) {
        this.writer = writer;
        this.topics = topics;
        this.applicationId = applicationId;
        this.recorded = recorded;
        this.jitter = jitter;
    }

    /** Starts a check, unless there is no fill. Call it periodically. */
    public void poll(Executor background) {
        Optional<RowTransit> fill = recorded.get();
        if (fill.isPresent() && !fill.equals(ended)) {
            check.start(background, jitter, () -> removeIfFinished(fill.get()));
        }
    }

    private void removeIfFinished(RowTransit transit) {
        RecordedFill own = transit.recorded();
        var offsets = new FillOffsets(topics.lastCommittedOffsets(applicationId));
        Set<String> listed = topics.names();
        Set<String> existing = own.inputs().keySet().stream()
                .filter(input -> listed.contains(input) || UnlistedTopics.exists(topics, input))
                .collect(Collectors.toSet());
        if (!transit.advance(offsets, existing, topics) || !offsets.isFinished(own, existing)) {
            return;
        }
        Deployment before = writer.readSettled();
        if (before.fill().filter(entry -> entry.fill().equals(own.fill())).isPresent()) {
            writer.replace(before, before.withoutFill());
        }
        LOG.info(
                "all tasks of application {} have sent their rows to {}, which are complete once their topics have no lag",
                applicationId,
                own.incomplete());
        ended = Optional.of(transit);
    }
}
