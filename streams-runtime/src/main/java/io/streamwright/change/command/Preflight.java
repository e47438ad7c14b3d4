package io.streamwright.change.command;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.UnlistedTopics;
import io.streamwright.loop.Causes;
import io.streamwright.topology.SinkDefinition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects what stands in the way of a command, before its first change. It changes nothing. Confined to one thread.
 *
 * <p><b>Rule:</b> the cluster answers yes, no or unknown. A no is a refusal. Where results depend on an unknown, the command
 * asks: it refuses until the user accepts the finding by its name.
 */
public final class Preflight {

    private static final Logger LOG = LoggerFactory.getLogger(Preflight.class);

    private final ApplicationLog application;
    private final LogAdmin topics;
    private final Set<String> accepted;
    private final Function<String, RuntimeException> refusal;
    private final Set<Acl> missing = new LinkedHashSet<>();
    private final Set<Acl> unknown = new LinkedHashSet<>();
    private final Set<String> findings = new LinkedHashSet<>();
    private final Set<String> answered = new LinkedHashSet<>();
    private final Map<String, Presence> presences = new HashMap<>();

    /** Whether a topic exists. */
    public enum Presence {
        PRESENT,
        ABSENT,
        HIDDEN
    }

    /** An operation on a resource, or on all whose names begin alike. */
    public record Acl(AclOperation operation, ResourceType type, String name, boolean isPrefix) {
        public static Acl onTopic(AclOperation operation, String topic) {
            return new Acl(operation, ResourceType.TOPIC, topic, false);
        }

        @Override
        public String toString() {
            return operation + " on " + Ascii.toLowerCase(type.name()).replace('_', ' ') + " " + name
                    + (isPrefix ? "*" : "");
        }
    }

    /** Takes the findings that the user accepts, and the constructor of the command's exception. */
    public Preflight(ApplicationLog application, Set<String> accepted, Function<String, RuntimeException> refusal) {
        this.application = application;
        this.topics = application.log().topics();
        this.accepted = Set.copyOf(accepted);
        this.refusal = refusal;
    }

    public ApplicationLog application() {
        return application;
    }

    /** Describes a topic, because a listing does not tell a hidden topic from a missing one. */
    public Presence presenceOf(String topic) {
        return presences.computeIfAbsent(topic, _ -> {
            try {
                return topics.partitionCounts(Set.of(topic)).isEmpty() ? Presence.ABSENT : Presence.PRESENT;
            } catch (TopicAuthorizationException refused) {
                return Presence.HIDDEN;
            }
        });
    }

    /** Refuses if a topic exists that was not listed. */
    void requireAbsent(String topic) {
        if (presenceOf(topic) == Presence.PRESENT || UnlistedTopics.exists(topics, topic)) {
            refuse("topic " + topic + " exists, but is not listed yet. Try again");
        }
    }

    /** Notes operations on a topic that the command needs. CREATE is for a topic that it recreates. */
    public void need(String topic, AclOperation... operations) {
        Optional<Set<AclOperation>> allowed = switch (presenceOf(topic)) {
            case PRESENT -> topics.authorizedOperations(ResourceType.TOPIC, topic);
            case ABSENT -> Optional.empty();
            case HIDDEN -> Optional.of(Set.of());
        };
        for (AclOperation operation : operations) {
            // CREATE on the cluster also allows it, which the topic's operations do not show.
            note(
                    Acl.onTopic(operation, topic),
                    operation == CREATE ? Optional.of(mayCreate(topic)) : allowed.map(all -> all.contains(operation)));
        }
    }

    /** Returns whether the ACLs allow a topic to be created. Brokers check them before anything else. */
    public boolean mayCreate(String topic) {
        try {
            topics.checkCreation(new TopicSpec(topic, 1, Map.of()));
        } catch (AuthorizationException refused) {
            return false;
        } catch (ApiException other) {
            Refusals.throwIfOutage(other);
            LOG.debug("the ACLs allow topic {} to be created", topic, other);
        }
        return true;
    }

    public void needToGrow(String topic, int count) {
        try {
            topics.checkGrowth(topic, count);
        } catch (AuthorizationException refused) {
            lack(Acl.onTopic(ALTER, topic));
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            refuse("topic " + topic + " cannot get " + count + " partitions: " + Causes.message(refused));
        }
    }

    /** Asks about the other groups that read, or may read, topics that are to grow. */
    public void needNoOtherReader(Set<String> growing) {
        ApplicationLog.Readers readers = application.otherReaders(growing);
        readers.topicsByGroup()
                .forEach(
                        (group, topic) -> askAbout(
                                Question.OTHER_READER,
                                group,
                                "group " + group + " also reads topic " + topic
                                        + ". If it keeps state by key, stop it at lag 0 and rescale it next. Then, or if it keeps none"));
        if (!readers.isComplete()) {
            ask(
                    Question.HIDDEN_GROUPS,
                    "this user cannot know whether other groups read " + growing
                            + ", which takes DESCRIBE on the cluster and on all groups."
                            + " Any that keep state by key would get wrong results. Ask the cluster's administrators. If there is none");
        }
    }

    /** Notes that the command joins the group, and reads its offsets. */
    public void needGroup() {
        note(
                new Acl(READ, ResourceType.GROUP, application.id(), false),
                topics.authorizedOperations(ResourceType.GROUP, application.id())
                        .map(allowed -> allowed.contains(READ)));
    }

    /** Notes that the command writes in transactions. */
    public void needWriter() {
        needWriter(application.transactionalId());
    }

    /** Notes that it does so with another of the application's transactional ids. */
    public void needWriter(String transactionalId) {
        try {
            topics.checkWriter(transactionalId);
        } catch (AuthorizationException refused) {
            lack(new Acl(WRITE, ResourceType.TRANSACTIONAL_ID, application.id() + "-", true));
        }
    }

    /** Notes what a replay of records from some topics needs. */
    public void needToReplay(Set<String> sources) {
        String id = application.id();
        needWriter();
        Sets.filter(sources, source -> source.endsWith(SinkDefinition.TOPIC_SUFFIX))
                .forEach(ofSink -> need(ofSink, AclOperation.READ, AclOperation.WRITE));
        for (String topic : List.of(new ReplayTopic(id).name(), DeploymentTopic.nameFor(id))) {
            need(topic, AclOperation.READ, AclOperation.WRITE);
            if (presenceOf(topic) == Presence.ABSENT) {
                need(topic, AclOperation.CREATE);
            }
        }
    }

    private void note(Acl acl, Optional<Boolean> isAllowed) {
        if (isAllowed.isEmpty()) {
            unknown.add(acl);
        } else if (!isAllowed.get()) {
            lack(acl);
        }
    }

    public void lack(Acl acl) {
        missing.add(acl);
    }

    public void refuse(String finding) {
        findings.add(finding);
    }

    /** Refuses, unless the user has answered. The finding ends with the condition under which that is safe. */
    public void ask(Question question, String finding) {
        ask(question.answer(), finding);
    }

    /** Asks a question of a single command, by its name for {@code --accept}. */
    public void ask(String answer, String finding) {
        String question = finding + ", use --accept " + answer;
        if (accepted.contains(answer)) {
            answered.add("accepted: " + question);
        } else {
            refuse(question);
        }
    }

    /** Asks about a topic, store or group. */
    public void askAbout(Question question, String subject, String finding) {
        ask(question.answerFor(subject), finding);
    }

    /** Returns the questions that the user's answers have covered. They need not be those that an earlier run has shown. */
    public List<String> answered() {
        return List.copyOf(answered);
    }

    public Set<Acl> missingAcls() {
        return ImmutableSet.copyOf(missing);
    }

    /** Returns the needed ACLs about which the cluster does not tell. */
    public Set<Acl> unknownAcls() {
        return ImmutableSet.copyOf(unknown);
    }

    public List<String> findings() {
        return List.copyOf(findings);
    }

    /** Ends the command if an ACL is missing, since further checks would fail for the same reason. */
    public void requireAcls() {
        if (!missing.isEmpty()) {
            conclude();
        }
    }

    /** Ends the command if there are findings, and reports all of them at once. */
    public void conclude() {
        if (missing.isEmpty() && findings.isEmpty()) {
            return;
        }
        String message = Stream.concat(missing.stream().map(acl -> "this user lacks " + acl), findings.stream())
                .collect(Collectors.joining(
                        "\n  ", "nothing was changed for application " + application.id() + ":\n  ", ""));
        if (missing.isEmpty()) {
            throw refusal.apply(message);
        }
        throw switch (missing.iterator().next().type) {
            case GROUP -> new GroupAuthorizationException(message, application.id());
            case TRANSACTIONAL_ID -> new TransactionalIdAuthorizationException(message);
            default ->
                new TopicAuthorizationException(
                        message,
                        missing.stream()
                                .filter(acl -> acl.type == ResourceType.TOPIC)
                                .map(Acl::name)
                                .collect(Collectors.toSet()));
        };
    }
}
