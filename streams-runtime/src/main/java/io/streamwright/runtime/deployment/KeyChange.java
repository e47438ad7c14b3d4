package io.streamwright.runtime.deployment;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.UnusableSerdeException;
import java.math.BigInteger;
import java.util.Arrays;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the keys of a store have got other bytes.
 *
 * @param stops false to log the change only
 */
record KeyChange(String store, boolean stops) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyChange.class);

    static String ofId(Bytes id, Bytes former) {
        return "writes schema id " + new BigInteger(id.get()) + " into keys that were stored with id "
                + new BigInteger(former.get());
    }

    /** Returns whether a serializer writes a key as it just did. Otherwise, other bytes show no change. */
    @SuppressWarnings("unchecked") // it has just written this key
    static boolean isRepeatable(Object key, byte[] bytes, Serializer<?> serializer, String topic, boolean hasHeaders) {
        var writer = (Serializer<Object>) serializer;
        try {
            return Arrays.equals(
                    bytes.clone(),
                    hasHeaders ? writer.serialize(topic, new RecordHeaders(), key) : writer.serialize(topic, key));
        } catch (RuntimeException e) {
            LOG.warn("a key of {} cannot be written for comparison: {}", topic, e.toString());
            return false;
        }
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
