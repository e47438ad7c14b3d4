package io.streamwright.change.shadow;

import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.topology.ShadowTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.TopicConfig;

/** Creates the topics that a shadow writes in place of its outputs. Thread-safe. */
public record Copies(ShadowTopics names, TopicCreation creation) {
    /** The settings that decide which records a topic accepts, and which timestamps they get. */
    private static final Pattern INHERITED =
            Pattern.compile("cleanup\\.policy|max\\.message\\.bytes|message\\.timestamp\\..+");

    /** Creates the copy of an output unless it exists. Returns false if neither exists. */
    public boolean create(String output) {
        names.checkLength(output);
        LogAdmin topics = creation.topics();
        String copy = names.copyOf(output);
        if (!topics.partitionCounts(Set.of(copy)).isEmpty()) {
            return true;
        }
        Optional<TopicSpec> real = topics.describe(output);
        real.ifPresent(
                spec -> creation.create(new TopicSpec(copy, spec.partitions(), settingsFor(spec.config(), creation))));
        return real.isPresent();
    }

    /** Returns the settings of a copy, given those of its output. */
    public static Map<String, String> settingsFor(Map<String, String> ofOutput, TopicCreation creation) {
        Map<String, String> settings =
                new HashMap<>(Maps.filterKeys(creation.common(), TopicConfig.MAX_MESSAGE_BYTES_CONFIG::equals));
        settings.putAll(Maps.filterKeys(ofOutput, INHERITED.asMatchPredicate()::test));
        // The results of old input have old timestamps, and would expire before they are read or compared.
        settings.put(TopicConfig.RETENTION_MS_CONFIG, "-1");
        if (settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            // Without its tombstone, a deleted row looks like one that the shadow has never changed.
            settings.put(TopicConfig.DELETE_RETENTION_MS_CONFIG, TopicCreation.LONGEST_RETENTION_MS);
        }
        return settings;
    }
}
