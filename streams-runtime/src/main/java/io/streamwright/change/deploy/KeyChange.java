package io.streamwright.change.deploy;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.UnusableSerdeException;
import java.math.BigInteger;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the keys of a store have got other bytes.
 *
 * @param stops false if the user has accepted the change
 */
record KeyChange(String store, boolean stops) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyChange.class);

    static String ofId(Bytes id, Bytes former) {
        return "writes schema id " + new BigInteger(id.get()) + " into keys that were stored with id "
                + new BigInteger(former.get());
    }

    /** Warns of a change that is not proven. */
    void suspect(String change, String remedy) {
        LOG.warn(
                "store {}: it seems that its key serde {}. If its keys have changed, stored rows are not found. {}",
                store,
                change,
                remedy);
    }

    /** Throws or warns. The duration tells for how long the change would have to be accepted. */
    void report(String change, String remedy, String duration) {
        String text = "store " + store + ": its key serde " + change + ", so stored rows would not be found. " + remedy;
        if (stops) {
            text += ". To continue without those rows, list " + AcceptedChanges.Kind.KEYS.entryFor(store) + " in "
                    + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + " " + duration;
            throw new UnusableSerdeException(text, new IncompatibleDeploymentException(text));
        }
        LOG.warn("{}", text);
    }
}
