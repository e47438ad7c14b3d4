package io.streamwright.control.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.Subscription;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Clock;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.migration.MarkTopic;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * The compacted topic in which an application describes its stores, and commands leave their requests and their history. Each record is
 * an {@link Entry}, and readers get them as a {@link DeploymentImage}.
 */
public record DeploymentTopic(EngineLog log, String applicationId) {
    public static String nameFor(String applicationId) {
        return applicationId + Subscription.DEPLOYMENT_TOPIC_SUFFIX;
    }

    /** Returns this topic and the others that are named like internal topics, but belong to the engine and to no topology. */
    public static Set<String> engineTopicsOf(String applicationId) {
        return Set.of(
                nameFor(applicationId),
                applicationId + Subscription.REPLAYS_TOPIC_SUFFIX,
                MarkTopic.nameFor(applicationId));
    }

    public static TopicPartition partitionOf(String applicationId) {
        return new TopicPartition(nameFor(applicationId), 0);
    }

    public static TopicSpec specFor(String applicationId, Map<String, String> common) {
        Map<String, String> settings = new HashMap<>(new InternalTopicSettings(common).compacted());
        settings.remove(TopicConfig.MAX_MESSAGE_BYTES_CONFIG); // chosen for the application's own records
        return new TopicSpec(nameFor(applicationId), 1, settings);
    }

    /** Like {@link LedgerTopic#highWatermark}, for this topic. */
    public static long highWatermark(LogAdmin topics, String applicationId) {
        return LedgerTopic.offset(topics, partitionOf(applicationId), topics::endOffsets);
    }

    public String name() {
        return nameFor(applicationId);
    }

    /** Takes the application's {@code topic.} settings, and returns whether it has created the topic. */
    public boolean createIfMissing(Map<String, String> common) {
        return new TopicCreation(log.topics(), common).createIfMissing(specFor(applicationId, common));
    }

    /**
     * Reads the committed entries. Looks for the topic in the list of all topics, because listing needs no ACL, whereas describing a
     * topic does.
     *
     * @throws TopicAuthorizationException if it is listed, and this user may not read it
     */
    public DeploymentImage read() {
        return readIfAmong(currentTopics());
    }

    /** Like {@link #read}, but returns a hidden image if this user may not read the topic. */
    public DeploymentImage readIfAllowed() {
        Set<String> listed = currentTopics();
        try {
            return readIfAmong(listed);
        } catch (TopicAuthorizationException refused) {
            return empty(DeploymentImage.Presence.HIDDEN, listed);
        }
    }

    /** Every start and command reads an image first, so their other lookups are current too. */
    private Set<String> currentTopics() {
        log.topics().forgetStaleBrokers();
        return log.topics().names();
    }

    private DeploymentImage readIfAmong(Set<String> listed) {
        if (!listed.contains(name())) {
            return empty(DeploymentImage.Presence.UNLISTED, listed);
        }
        long endOffset = stableOffset();
        List<LogRecord> records = new ArrayList<>();
        CommittedScan.scan(log, partitionOf(applicationId), endOffset, records::add);
        return empty(DeploymentImage.Presence.READ, listed).with(records, endOffset);
    }

    private DeploymentImage empty(DeploymentImage.Presence presence, Set<String> listed) {
        return new DeploymentImage(applicationId, presence, listed.contains(new ShadowTopics(applicationId).mark()));
    }

    long stableOffset() {
        TopicPartition partition = partitionOf(applicationId);
        return Objects.requireNonNull(
                log.topics().stableOffsets(Set.of(partition)).get(partition));
    }

    /** Returns whether a transaction hides the latest records, for example because a broker has skipped its marker. */
    public boolean hasOpenTransaction() {
        LogAdmin topics = log.topics();
        Set<TopicPartition> partition = Set.of(partitionOf(applicationId));
        return topics.names().contains(name())
                && !topics.stableOffsets(partition).equals(topics.endOffsets(partition));
    }

    /**
     * Adds entries to the open transaction of a command, which may also have offsets. Only an image that was read after its writer was
     * opened shows all that other commands have done. Instances use a {@link DeploymentWriter}.
     */
    public void append(TransactionalWriter writer, List<? extends Entry> entries) {
        append(writer, entries, Clock.system());
    }

    void append(TransactionalWriter writer, List<? extends Entry> entries, Clock clock) {
        for (Entry entry : entries) {
            String value = entry.value();
            writer.append(
                    partitionOf(applicationId),
                    clock.nowMs(),
                    entry.key().getBytes(UTF_8),
                    value == null ? null : value.getBytes(UTF_8),
                    LogRecord.NO_HEADERS);
        }
    }

    /** Adds an event to the history, in the open transaction of a command. */
    public void note(TransactionalWriter writer, Event event) {
        append(writer, List.of(new Entry.Noted(event)));
    }

    /** Words the refusal to write while instances run that have not converted the record. */
    public String explainPendingConversion() {
        return "application " + applicationId + " runs, and has not converted topic " + name()
                + " to the present format. Stop all its instances, and upgrade it as docs/change/release-notes.md says."
                + " If it may not write that topic, run this command once while it is stopped";
    }
}
