package io.streamwright.log.client;

import io.streamwright.log.TopicSpec;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Tells a deleted topic from one that a broker has not learned of yet. Only the controller knows, and it validates each creation. */
public final class UnlistedTopics {
    private UnlistedTopics() {}

    /** Returns whether a topic exists although a broker did not know it. The controller tells only a user who may create it. */
    public static boolean exists(LogAdmin topics, String topic) {
        try {
            if (topics.areMadeByOthers()) {
                topics.checkCreation(new TopicSpec(topic, 1, Map.of()));
            }
            return false;
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            return refused instanceof TopicExistsException;
        }
    }
}
