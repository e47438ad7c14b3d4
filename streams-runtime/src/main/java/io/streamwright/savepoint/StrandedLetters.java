package io.streamwright.savepoint;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.StoppedApplication;
import io.streamwright.control.Builds;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.topology.ShadowTopics;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.errors.AuthorizationException;

/** Finds what a restore under another id leaves behind on the same log: only the id that has written a dead letter can replay it. */
record StrandedLetters(Manifest manifest, StoppedApplication target) {
    /** Returns a warning, unless the topic of the command's settings has no dead letter of the saved id. */
    Optional<String> warning(StreamsConfig settings) {
        String topic = settings.deadLetterQueueTopic();
        if (topic == null) {
            return Optional.of(warningAbout("the results"));
        }
        try {
            Set<String> lacking = lackingIn(topic);
            return lacking.isEmpty() ? Optional.empty() : Optional.of(warningAbout("the results of " + lacking));
        } catch (AuthorizationException unreadable) {
            return Optional.of(warningAbout("the results") + " (" + unreadable.getMessage() + ")");
        }
    }

    private String warningAbout(String results) {
        return "application " + target.id() + " cannot replay dead letters of " + manifest.applicationId()
                + ". If any waited at the savepoint, " + results
                + " lack them for good. Replay them under that id, and restore a new savepoint";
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
            places.addAll(new Builds(manifest.deployment()).unchangedIn(letter.text(DeadLetterHeaders.AGGREGATIONS)));
        }
    }
}
