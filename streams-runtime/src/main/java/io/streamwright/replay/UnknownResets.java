package io.streamwright.replay;

import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.reset.stopped.Preflight;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerTopic;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds waiting records that may have been processed again, after a reset that the ledger lacks. A reset deletes the deployment
 * topic, so the one that a dead letter names must still exist, or the ledger must have its deletion.
 *
 * <p>Confined to one thread.
 */
final class UnknownResets {
    private final StoppedApplication application;
    private final DeadLetterScan scan;
    private final String deploymentId;

    /** A record that has failed again since the reset is known to wait. */
    private final Map<DeadLetterScan.Identity, Boolean> isKnownByRecord = new HashMap<>();

    UnknownResets(StoppedApplication application, DeadLetterScan scan) {
        this.application = application;
        this.scan = scan;
        this.deploymentId = application.deploymentId();
    }

    void note(DeadLetter deadLetter) {
        String then = deadLetter.headers().text(DeadLetterHeaders.DEPLOYMENT);
        if (deadLetter.status() == DeadLetter.Status.WAITING && !then.isEmpty()) {
            isKnownByRecord.merge(
                    scan.identitiesOf(deadLetter).get(0),
                    then.equals(deploymentId) || scan.ledger().hasResetOf(then),
                    Boolean::logicalOr);
        }
    }

    /** Returns a finding about the noted records; none if the ACLs hide the deployment topic. */
    Optional<String> finding() {
        int count = Collections.frequency(isKnownByRecord.values(), false);
        String topic = DeploymentTopic.nameFor(application.id());
        if (count == 0
                || new Preflight(application, Set.of(), IllegalArgumentException::new).presenceOf(topic)
                        == Preflight.Presence.HIDDEN) {
            return Optional.empty();
        }
        return Optional.of(count + " of the waiting records failed before topic " + topic
                + " was deleted, and may have been processed again: the application was reset with another tool, or topic "
                + LedgerTopic.of(application.id()).topic() + " has lost entries");
    }
}
