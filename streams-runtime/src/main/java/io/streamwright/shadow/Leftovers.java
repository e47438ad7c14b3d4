package io.streamwright.shadow;

import com.google.common.collect.Sets;
import io.streamwright.assign.Subscription;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.correct.StaleKey;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What a {@link ShadowCleanup} deletes of one application. The factories make all checks. Confined to one thread.
 *
 * <p><b>Rule: a topic is deleted only if the application has recorded it as internal, or if the engine derives its whole name from the
 * id.</b> A prefix proves nothing, since {@code shop-} begins {@code shop-v2-}. Each topic outlasts those that are found or judged by it,
 * so a repeated command decides as the interrupted one did.
 */
final class Leftovers {
    private final Inventory inventory;
    private final ApplicationLog application;
    private final LogAdmin topics;
    private final ShadowTopics names;
    private final Set<String> listed;
    private final Set<String> needed;

    /** In the order of their deletion. */
    private final Set<String> deleted = new LinkedHashSet<>();

    /** Why each topic or group stays. */
    private final Map<String, String> kept = new TreeMap<>();

    private boolean deletesGroup;

    /** Present for a shadow. Its mark then goes last, because it must not start on a part of its state. */
    private Optional<ShadowRecord> lastRecord = Optional.empty();

    private Leftovers(Inventory inventory, Set<String> needed) {
        this.inventory = inventory;
        this.application = inventory.application();
        this.topics = application.log().topics();
        this.names = new ShadowTopics(application.id());
        this.listed = new TreeSet<>(topics.names());
        this.needed = Sets.union(needed, Sets.filter(externalIn(inventory.recorded()), topic -> !names.isCopy(topic)));
    }

    static Set<String> externalIn(RecordedTopics recorded) {
        return Sets.union(Sets.union(recorded.inputs(), recorded.globals()), recorded.outputs());
    }

    /** Only says that the original of an application stays. */
    static Leftovers none(Inventory inventory, String original, String reason) {
        var found = new Leftovers(inventory, Set.of());
        found.kept.put("application " + original, reason);
        return found;
    }

    /** Finds those of an application that goes on. */
    static Leftovers copiesOf(Inventory inventory, Predicate<String> hasWaitingLetters) {
        var found = new Leftovers(
                inventory, Sets.union(inventory.inputs(), inventory.recorded().globals()));
        found.addCopies(hasWaitingLetters);
        return found.checked();
    }

    static Leftovers ofRetired(Inventory inventory, Set<String> needed, Predicate<String> hasWaitingLetters) {
        var found = new Leftovers(inventory, needed);
        found.requireStopped();
        found.addCopies(hasWaitingLetters);
        found.addState();
        found.add(found.names.mark());
        found.keep(inventory.deploymentTopic(), "it records the retirement");
        return found.checked();
    }

    /** The dead letters of a shadow concern no real output, so they go too. */
    static Leftovers ofShadow(Inventory inventory, Set<String> needed, ShadowRecord givenUp) {
        var found = new Leftovers(inventory, needed);
        found.requireStopped();
        found.addCopies(_ -> false);
        found.addState();
        found.add(inventory.deploymentTopic());
        found.lastRecord = Optional.of(givenUp);
        inventory.check().needWriter();
        inventory.check().need(found.names.mark(), AclOperation.WRITE, AclOperation.DELETE);
        return found.checked();
    }

    private void requireStopped() {
        if (topics.hasMembers(names.id())) {
            inventory.check().refuse("it still runs. Stop its instances; after a crash, wait for the session timeout");
            inventory.check().conclude();
        }
    }

    private void addCopies(Predicate<String> hasWaitingLetters) {
        for (String copy : Sets.filter(listed, names::isCopy)) {
            if (hasWaitingLetters.test(copy)) {
                keep(copy, "dead letters wait in it, or may after the restore of a backup");
            } else {
                add(copy);
            }
        }
    }

    private void addState() {
        String id = names.id();
        Set<String> recorded = Sets.union(inventory.recorded().internal().keySet(), DeploymentTopic.engineTopicsOf(id));
        for (String topic : Sets.difference(inventory.own().names(), Set.of(inventory.deploymentTopic()))) {
            if (recorded.contains(topic)) {
                add(topic);
            } else {
                keep(topic, "application " + id + " has not recorded it as an internal topic");
            }
        }
        List.of(id + Subscription.HEARTBEAT_TOPIC_SUFFIX, id + Subscription.TRIAL_TOPIC_SUFFIX, StaleKey.topicOf(id))
                .forEach(this::add);
        keep(LedgerTopic.of(id).topic(), "it tells other applications which input records were replayed");
        deletesGroup = !application.offsets().isEmpty() || topics.groupIds().contains(id);
        if (deletesGroup
                && !topics.authorizedOperations(ResourceType.GROUP, id)
                        .map(allowed -> allowed.contains(AclOperation.DELETE))
                        .orElse(true)) {
            keepGroup("this user lacks DELETE on it");
        }
    }

    private void add(String topic) {
        if (needed.contains(topic)) {
            keep(topic, "it is in use as an input, an output or another application's internal topic");
        } else if (listed.contains(topic)) {
            deleted.add(topic);
        }
    }

    private void keep(String topic, String reason) {
        if (listed.contains(topic)) {
            kept.put("topic " + topic, reason);
        }
    }

    private void keepGroup(String reason) {
        deletesGroup = false;
        kept.put(group(), reason + ". Its offsets expire by themselves");
    }

    private String group() {
        return "group " + names.id();
    }

    private Leftovers checked() {
        deleted.forEach(topic -> inventory.check().need(topic, AclOperation.DELETE));
        inventory.check().conclude();
        return this;
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        deleted.forEach(topic -> lines.add("delete topic " + topic));
        if (deletesGroup) {
            lines.add("delete " + group());
        }
        if (lastRecord.isPresent()) {
            lines.add(
                    deletesMark()
                            ? "delete topic " + names.mark()
                            : "topic " + names.mark() + " stays: it keeps the id from starting at the group's offsets");
        }
        kept.forEach((subject, reason) -> lines.add(subject + " stays: " + reason));
        return lines;
    }

    private boolean deletesMark() {
        return lastRecord.isPresent() && !kept.containsKey(group());
    }

    /** Makes the changes, and returns their description. */
    List<String> delete(Consumer<String> progress) {
        lastRecord.ifPresent(this::write);
        if (!deleted.isEmpty()) {
            progress.accept("deleting topics of application " + names.id());
        }
        deleted.forEach(this::deleteTopic);
        if (deletesGroup) {
            deleteGroup();
        }
        if (deletesMark()) {
            deleteTopic(names.mark());
        }
        return describe();
    }

    /** The writer ends before the deletions, or its producer would make the brokers create the mark again. */
    private void write(ShadowRecord record) {
        try (TransactionalWriter writer = application.openWriter()) {
            writer.begin();
            record.appendTo(writer, names, Clock.system().nowMs());
            ApplicationLog.commit(writer);
        }
        if (topics.hasMembers(names.id())) {
            throw new GroupNotEmptyException(
                    "shadow " + names.id() + " has started meanwhile. Stop it, and clear up again");
        }
    }

    private void deleteTopic(String topic) {
        try {
            topics.delete(topic);
        } catch (UnknownTopicOrPartitionException gone) {
            // The last request of an interrupted command has taken effect meanwhile.
        }
    }

    private void deleteGroup() {
        try {
            topics.deleteGroup(names.id());
        } catch (ApiException failure) {
            if (!Refusals.isRefusal(failure)) {
                throw failure;
            }
            keepGroup("the cluster refuses to delete it (" + Causes.message(failure) + ")");
        }
    }
}
