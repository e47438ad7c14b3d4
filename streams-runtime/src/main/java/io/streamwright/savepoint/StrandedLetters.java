package io.streamwright.savepoint;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.control.Builds;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.topology.ShadowTopics;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.errors.AuthorizationException;

/** Reports the dead letters that a restore leaves behind. Only the id that has written one can replay it, and only on that log. */
record StrandedLetters(Manifest manifest, ApplicationLog target, boolean isSameLog) {
    /** Returns nothing if there are none. It is a warning only if the command's settings name a dead letter topic. */
    Optional<String> lineFor(StreamsConfig settings) {
        String topic = settings.deadLetterQueueTopic();
        return topic == null
                ? Optional.of(describe("the results"))
                : warningAbout(topic).map(text -> "WARNING: " + text);
    }

    private Optional<String> warningAbout(String topic) {
        if (!isSameLog) {
            return Optional.of(describe("the results"));
        }
        try {
            Set<String> lacking = lackingIn(topic);
            return lacking.isEmpty() ? Optional.empty() : Optional.of(describe("the results of " + lacking));
        } catch (AuthorizationException unreadable) {
            return Optional.of(describe("the results") + " (" + unreadable.getMessage() + ")");
        }
    }

    private String describe(String results) {
        return "application " + target.id() + " cannot replay dead letters of "
                + (isSameLog ? manifest.applicationId() : "another log") + ". If any waited at the savepoint, "
                + results + " lack them for good. Replay them there, and restore a new savepoint";
    }

    /** Returns the topics and stores in which records were skipped. A successor also has dead letters in its copy. */
    private Set<String> lackingIn(String topic) {
        Set<String> topics = Sets.intersection(
                Set.of(topic, new ShadowTopics(manifest.applicationId()).copyOf(topic)),
                target.log().topics().names());
        Set<String> lacking = new TreeSet<>();
        if (!topics.isEmpty()) {
            target.log()
                    .topics()
                    .stableOffsets(target.partitionsOf(topics))
                    .forEach((partition, end) -> CommittedScan.scan(target.log(), partition, end, record -> {
                        addPlacesOf(new DeadLetterHeaders(record.headers()), lacking);
                        return true;
                    }));
        }
        lacking.remove("");
        return lacking;
    }

    private void addPlacesOf(DeadLetterHeaders letter, Set<String> places) {
        if (letter.text(DeadLetterHeaders.APPLICATION).equals(manifest.applicationId())
                && letter.text(DeadLetterHeaders.ATTEMPT).isEmpty()) {
            places.add(letter.text(DeadLetterHeaders.TOPIC));
            places.addAll(Splitter.on(',').splitToList(letter.text(DeadLetterHeaders.STATEFUL)));
            places.addAll(new Builds(manifest.descriptions()).unchangedIn(letter.text(DeadLetterHeaders.AGGREGATIONS)));
        }
    }
}
