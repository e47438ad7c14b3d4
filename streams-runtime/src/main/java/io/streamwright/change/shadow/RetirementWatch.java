package io.streamwright.change.shadow;

import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.ImageFollower;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that the original of a running shadow has switched to another. Confined to the thread of {@link OriginalOffsets}. */
final class RetirementWatch implements ImageFollower.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RetirementWatch.class);

    /** An original whose offsets have moved within this time costs no request. */
    private static final long QUIET_MS = 10_000;

    private final String shadow;
    private final Consumer<String> onRetired;
    private final ImageFollower follower;

    private long movedMs;
    private boolean hasEnded;

    /** Takes the receiver of a sentence that names the successor. */
    RetirementWatch(EngineLog log, String original, String shadow, Clock clock, Consumer<String> onRetired) {
        this.shadow = shadow;
        this.onRetired = onRetired;
        this.movedMs = clock.monotonicMs();
        var unread = new DeploymentImage(original, DeploymentImage.Presence.UNLISTED, /* hasShadowMark= */ false);
        this.follower = new ImageFollower(log, unread, (_, _) -> {}, this, clock);
    }

    void step(long nowMs, boolean hasMoved) {
        if (hasMoved) {
            movedMs = nowMs;
        } else if (!hasEnded && nowMs - movedMs >= QUIET_MS) {
            var _ = follower.step(nowMs);
        }
    }

    void reset(RuntimeException cause) {
        follower.reset(cause);
    }

    @Override
    public void onImage(DeploymentImage before, DeploymentImage image) {
        image.retirement()
                .filter(_ -> before.retirement().isEmpty() && !image.isRetiredFor(shadow))
                .ifPresent(retirement -> {
                    String finding = "Shadow " + shadow + " gets no more input, because " + image.applicationId()
                            + " is retired for " + retirement.successor() + ". Stop it, and run streamwright clear-up.";
                    LOG.warn("{}", finding);
                    onRetired.accept(finding);
                });
    }

    @Override
    public void onDenied() {
        hasEnded = true; // that ACL is optional
    }

    @Override
    public void onRefreshed() {}

    @Override
    public boolean expectsEntry(long nowMs) {
        return false;
    }
}
