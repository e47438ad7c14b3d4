package io.streamwright.change.command;

import com.google.common.base.Throwables;
import com.google.common.collect.Multimap;
import io.streamwright.assign.Subscription;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries on a scratch topic what the cluster does not tell beforehand: whether its policy allows a topic, whether it accepts the
 * oldest, newest and largest records, and whether it deletes topics. No record is committed. Confined to one thread.
 *
 * <p>If the ACLs allow it, the topic gets a name that nobody can have foreseen. Success then shows that they cover the
 * application's whole prefix, and so also the topics about which the cluster does not tell.
 */
public final class TopicTrial {

    private static final Logger LOG = LoggerFactory.getLogger(TopicTrial.class);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String REMEDY = ". If that does not apply to the real topics";

    private final Preflight check;
    private final ApplicationLog application;
    private final LogAdmin topics;
    private final TopicCreation creation;
    private final boolean hasPrefix;
    private final String fixedName;
    private long number = Clock.system().nowMs();

    public TopicTrial(Inventory inventory, TopicCreation creation) {
        this.check = inventory.check();
        this.application = inventory.application();
        this.topics = application.log().topics();
        this.creation = creation;
        this.hasPrefix = check.presenceOf(inventory.probeTopic()) != Preflight.Presence.HIDDEN
                && check.mayCreate(inventory.probeTopic());
        this.fixedName = application.id() + Subscription.TRIAL_TOPIC_SUFFIX;
    }

    /** Deletes the scratch topics of commands that were killed, and asks about ACLs that no trial can show. */
    public void prepare(Set<String> changedTopics) {
        topics.names().stream()
                .filter(Pattern.compile(
                                Pattern.quote(application.id()) + "(-\\d{13})?" + Subscription.TRIAL_TOPIC_SUFFIX)
                        .asMatchPredicate())
                .forEach(this::delete);
        List<Preflight.Acl> unknown = check.unknownAcls().stream()
                .filter(acl -> changedTopics.contains(acl.name()))
                .toList();
        if (!hasPrefix && !unknown.isEmpty()) {
            check.ask(Question.UNCHECKED, "the cluster does not tell whether this user has " + unknown + ". If it has");
        }
        check.conclude();
    }

    /** Returns a topic with the settings that the policy accepts. Brokers do not apply it to a name that exists. */
    public TopicSpec accepted(TopicSpec wanted, UnaryOperator<TopicSpec> validation) {
        String name = check.presenceOf(wanted.name()) == Preflight.Presence.ABSENT ? wanted.name() : nextName();
        try {
            return new TopicSpec(
                    wanted.name(),
                    wanted.partitions(),
                    validation
                            .apply(new TopicSpec(name, wanted.partitions(), wanted.config()))
                            .config());
        } catch (AuthorizationException refused) {
            askForAcls(refused);
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            check.ask(
                    Question.FAILED_TRIAL,
                    "topic " + wanted.name() + " cannot be created: "
                            + Causes.message(refused).replace(name, wanted.name()) + REMEDY);
        }
        return wanted;
    }

    /**
     * Creates a topic, writes to it and deletes it. Returns its replication factor, if it came so far.
     *
     * @param records by the topics that they are meant for
     */
    public OptionalInt run(Map<String, String> settings, Multimap<String, LogRecord> records) {
        String name = nextName();
        try {
            creation.create(new TopicSpec(name, 1, settings));
        } catch (AuthorizationException refused) {
            askForAcls(refused);
            return OptionalInt.empty();
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            check.ask(Question.FAILED_TRIAL, "a scratch topic cannot be created: " + Causes.message(refused) + REMEDY);
            return OptionalInt.empty();
        }
        try {
            if (!records.isEmpty()) {
                write(
                        new TopicPartition(name, 0),
                        records,
                        "Raise the limit in --config-file, with topic.message.timestamp.before.max.ms, topic.message.timestamp.after.max.ms,"
                                + " or topic.max.message.bytes and max.request.size" + REMEDY);
            }
            return OptionalInt.of(topics.replicationFactor(name));
        } finally {
            delete(name);
        }
    }

    /** Writes records and aborts. The writer has an id of its own, so that a dry run fences no other command. */
    public void write(TopicPartition scratch, Multimap<String, LogRecord> records, String remedy) {
        try (TransactionalWriter writer = application.log().openWriter(new WriterOptions(fixedName, LIMIT, LIMIT))) {
            writer.begin();
            for (Map.Entry<String, LogRecord> sample : records.entries()) {
                LogRecord record = sample.getValue();
                try {
                    writer.append(
                            scratch,
                            record.timestamp(),
                            Objects.requireNonNullElse(record.key(), new byte[0]),
                            record.value(),
                            record.headers());
                    ApplicationLog.await(writer.flush());
                } catch (AuthorizationException refused) {
                    askForAcls(refused);
                    return;
                } catch (KafkaException refused) {
                    check.ask(
                            Question.FAILED_TRIAL,
                            "topic " + sample.getKey() + " would refuse its record of "
                                    + Instant.ofEpochMilli(record.timestamp()) + ": "
                                    + Causes.message(Throwables.getRootCause(refused))
                                            .replace(scratch.topic(), sample.getKey())
                                    + ". " + remedy);
                    return;
                }
            }
            ApplicationLog.await(writer.abort());
        } catch (AuthorizationException refused) {
            askForAcls(refused);
        }
    }

    private void delete(String name) {
        try {
            topics.delete(name);
        } catch (UnknownTopicOrPartitionException gone) {
            LOG.debug("another command has deleted topic {}", name, gone);
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            check.ask(
                    Question.FAILED_TRIAL,
                    "the empty scratch topic " + name + " cannot be deleted: " + Causes.message(refused) + REMEDY);
        }
    }

    private void askForAcls(ApiException refused) {
        check.ask(
                Question.UNCHECKED,
                "the changes cannot be tried on a scratch topic, which needs CREATE, WRITE and DELETE: "
                        + Causes.message(refused) + ". To go on without that");
    }

    private String nextName() {
        return hasPrefix ? application.id() + "-" + number++ + Subscription.TRIAL_TOPIC_SUFFIX : fixedName;
    }
}
