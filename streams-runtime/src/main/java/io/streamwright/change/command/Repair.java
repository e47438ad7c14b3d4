package io.streamwright.change.command;

import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.Preflight.Presence;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.RepairMark;
import io.streamwright.control.Rewind;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Causes;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.task.graph.SkippedOffsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The checks and changes that a reset, a restore and a rescale share. Confined to one thread.
 *
 * <p><b>Invariant:</b> the first transaction writes a {@link RepairMark}, and the last removes it. In between, the application
 * refuses to start. Every attempt begins by deleting the topics that it replaces, so it does not depend on how far an earlier one
 * came. If the very first deletion is refused, the mark is removed again.
 */
public final class Repair {
    private final Inventory before;
    private final Preflight check;
    private final ApplicationLog application;
    private final TopicCreation creation;
    private final Map<TopicPartition, OffsetAndMetadata> marked = new HashMap<>();
    private final boolean hasHistory;
    private Optional<TopicSpec> missingTopic = Optional.empty();
    private Deployment recorded;
    private boolean restoresReplays;

    /**
     * Notes what every repair needs. It changes nothing.
     *
     * @param common the {@code topic.} settings for new topics
     * @param needsAllInputs false if the user has named the inputs that matter
     */
    public Repair(Inventory before, Map<String, String> common, boolean needsAllInputs) {
        this.before = before;
        this.recorded = before.deployment();
        this.check = before.check();
        this.application = before.application();
        this.creation = new TopicCreation(application.log().topics(), common);
        application.log().topics().replicateLike(before::inputs);
        check.needWriter();
        if (check.presenceOf(before.deploymentTopic()) == Presence.HIDDEN
                && !before.stateTopics().isEmpty()
                && application.log().topics().topicIds(before.stateTopics()).isEmpty()) {
            check.need(
                    before.deploymentTopic(), READ); // only the ids in it would make instances give up their old disks
        }
        Inventory.topicsOf(before.inputOffsets().keySet()).forEach(input -> check.need(input, READ));
        this.hasHistory = needHistory(needsAllInputs);
    }

    /** Notes what the restore of a savepoint needs that has the application's present topics. */
    public static void needToRestore(Inventory inventory, StreamsConfig settings) {
        var repair = new Repair(inventory, inventory.recorded().commonWith(settings), true);
        repair.needToDelete(inventory.stateTopics());
        repair.needToWrite(inventory.stateTopics());
    }

    /** Asks unless this user can read all that the application has recorded, and add to it. Returns whether it can add. */
    private boolean needHistory(boolean needsAllInputs) {
        String topic = before.deploymentTopic();
        String ledger = LedgerTopic.of(application.id()).topic();
        List<String> obstacles = new ArrayList<>();
        before.doubt(needsAllInputs).ifPresent(obstacles::add);
        switch (check.presenceOf(ledger)) {
            case PRESENT -> check.need(ledger, READ);
            case HIDDEN -> obstacles.add("the ACLs hide topic " + ledger + ", if it exists. Grant READ on it");
            case ABSENT -> {}
        }
        switch (check.presenceOf(topic)) {
            case PRESENT -> check.need(topic, READ, WRITE);
            case ABSENT -> planCreation().ifPresent(obstacles::add);
            case HIDDEN -> {}
        }
        obstacles.forEach(obstacle -> check.ask(
                Question.HIDDEN_TOPICS,
                obstacle + ". If this user sees all of its topics, and the application needs no others"));
        return check.presenceOf(topic) == Presence.PRESENT || missingTopic.isPresent();
    }

    /** Returns why the deployment topic cannot be created. */
    private Optional<String> planCreation() {
        try {
            missingTopic = Optional.of(creation.accepted(DeploymentTopic.specFor(application.id(), creation.common())));
            return Optional.empty();
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            return Optional.of("a later replay would not know of this command, because topic "
                    + before.deploymentTopic() + " cannot be created: " + Causes.message(refused));
        }
    }

    public void needToDelete(Set<String> topics) {
        topics.forEach(topic -> check.need(topic, DELETE));
        if (!topics.isEmpty()) {
            needDeletionEnabled();
        }
        Maps.filterKeys(before.own().uncertain(), topics::contains)
                .forEach((topic, group) -> check.askAbout(
                        Question.OWN_TOPIC,
                        topic,
                        "topic " + topic + " may belong to an application " + group
                                + ", whose group the ACLs hide. Grant DESCRIBE on groups with the prefix "
                                + application.id() + "-. If the topic is this application's"));
    }

    /** DELETE lets the same user repeat an interrupted attempt. */
    public void needToWrite(Collection<String> topics) {
        topics.forEach(topic -> check.need(topic, CREATE, READ, WRITE, DELETE));
        if (!topics.isEmpty()) {
            needDeletionEnabled();
        }
    }

    /** Brokers with {@code delete.topic.enable=false} say so even for a topic that does not exist. */
    private void needDeletionEnabled() {
        LogAdmin topics = application.log().topics();
        try {
            if (topics.areMadeByOthers() && check.presenceOf(before.probeTopic()) != Presence.PRESENT) {
                topics.delete(before.probeTopic());
            }
        } catch (ApiException response) {
            if (response instanceof TopicDeletionDisabledException || response instanceof UnsupportedVersionException) {
                check.refuse("the cluster does not delete topics (" + Causes.message(response)
                        + "). It needs delete.topic.enable=true");
            } else if (!(response instanceof UnknownTopicOrPartitionException || Refusals.isRefusal(response))) {
                throw response;
            }
        }
    }

    /** Returns the warnings about what keeps its present rows when the state is replaced. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(warningsOfLocalStores());
        warnings.addAll(warningsOfSkips());
        boolean mayHaveHadTables = before.mark().isPresent()
                || before.stateTopics().stream().anyMatch(topic -> topic.endsWith("-changelog"));
        if (mayHaveHadTables
                && before.deployment().state().isEmpty()
                && before.deployment().outputs().isEmpty()) {
            warnings.add("WARNING: no output is corrected, since application " + application.id()
                    + " has not recorded its tables."
                    + " If it writes a table to a topic, that topic may keep outdated rows. Compare it with the table");
            if (!before.recorded().isComplete()) {
                warnings.add(
                        "WARNING: only the inputs with committed offsets are known. If the application writes and reads another topic,"
                                + " its records there count twice. Let it read that topic before this command, and name it with --intermediate-topics");
            }
        }
        return warnings;
    }

    /** Returns a warning for each persistent store without a changelog. Only its instances' disks have its rows. */
    private List<String> warningsOfLocalStores() {
        return Maps.filterValues(
                        before.deployment().state().storesInUse(),
                        store -> store.topic().isEmpty())
                .keySet()
                .stream()
                .sorted()
                .map(name -> "WARNING: store " + name
                        + " has no changelog, so instances keep its present rows, and input that is read again counts twice there."
                        + " Call cleanUp() on each instance to start it empty")
                .toList();
    }

    /** A local copy is checked by its offset in the source topic, which does not show that records were read again with another result. */
    private List<String> warningsOfSkips() {
        Set<String> stores = before.deployment().descriptions().keySet();
        return before.offsets().entrySet().stream()
                .flatMap(input -> SkippedOffsets.storesWithSkipsAt(
                        input.getKey(),
                        input.getValue().offset(),
                        RepairMark.removeFrom(input.getValue().metadata()),
                        stores))
                .distinct()
                .sorted()
                .map(name -> "WARNING: store " + name
                        + " has skipped records of the topic that it is restored from. An instance that starts late keeps its copy without"
                        + " them, even if they are now processed. Call cleanUp() on each instance")
                .toList();
    }

    public TopicCreation creation() {
        return creation;
    }

    public boolean hasHistory() {
        return hasHistory;
    }

    /**
     * Throws if this user cannot commit the present and new offsets, where the cluster has not told that. It aborts its transaction, so
     * it changes nothing.
     */
    public void tryOffsets(TransactionalWriter writer, GroupMembership membership, Set<TopicPartition> newOffsets) {
        Set<Preflight.Acl> unknown = check.unknownAcls();
        Map<TopicPartition, OffsetAndMetadata> trial = new HashMap<>();
        for (String input : Inventory.topicsOf(Sets.union(before.inputOffsets().keySet(), newOffsets))) {
            if (unknown.contains(Preflight.Acl.onTopic(READ, input)) && check.presenceOf(input) == Presence.PRESENT) {
                trial.put(new TopicPartition(input, 0), new OffsetAndMetadata(0));
            }
        }
        if (!trial.isEmpty()) {
            writer.begin();
            addOffsets(writer, membership, trial);
            ApplicationLog.await(writer.flush());
            ApplicationLog.await(writer.abort());
        }
    }

    /**
     * Opens the first transaction, with the mark. The caller adds to it, and commits it with {@link #commitMark}.
     *
     * @param writer opened before the checks, so that the commit fails if a replay has begun since
     * @param offsets the input offsets that carry the mark, with the metadata to keep
     * @param newTopics the internal topics that this attempt creates or keeps, which a later one must find
     * @param corrections what the outputs are owed once the topics are replaced
     */
    public void begin(
            TransactionalWriter writer,
            GroupMembership membership,
            RepairMark mark,
            InputCheck inputs,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            Collection<String> newTopics,
            Entry.Corrections corrections) {
        missingTopic.ifPresent(topic -> {
            creation.create(topic);
            // Brokers tell the ACLs only of topics that exist.
            var ofNewTopic = new Preflight(application, Set.of(), InvalidConfigurationException::new);
            ofNewTopic.need(topic.name(), READ, WRITE);
            ofNewTopic.conclude();
        });
        offsets.forEach((partition, offset) -> marked.put(
                partition, new OffsetAndMetadata(offset.offset(), RepairMark.removeFrom(offset.metadata()))));
        restoresReplays = newTopics.contains(new ReplayTopic(application.id()).name());
        RecordedTopics all = before.recorded().with(before.stateTopics()).with(newTopics);
        writer.begin();
        if (hasHistory) {
            inputs.history().appendUnwritten(writer);
            inputs.history().appendTopics(writer, all);
            inputs.noteInHistory(writer);
        }
        record(writer, before.deployment().marked(mark, all).withCorrections(corrections));
        addOffsets(
                writer,
                membership,
                Maps.transformValues(
                        marked, offset -> new OffsetAndMetadata(offset.offset(), mark.toText() + offset.metadata())));
    }

    /**
     * Commits the mark, closes its writer, and returns the writer for the rest. A producer makes the brokers create the topics
     * that it has written, so the first one must not outlive them.
     */
    public TransactionalWriter commitMark(TransactionalWriter first) {
        ApplicationLog.commit(first);
        first.close();
        return application.openWriter();
    }

    /** Deletes topics once the mark is committed. */
    public void delete(TransactionalWriter writer, GroupMembership membership, Set<String> topics) {
        // Offsets that were committed only to carry the mark cannot be removed again.
        boolean isWhole = before.mark().isEmpty() && before.offsets().keySet().containsAll(marked.keySet());
        for (String topic : topics) {
            try {
                application.log().topics().delete(topic);
                isWhole = false;
            } catch (ApiException failure) {
                if (isWhole && (Refusals.isRefusal(failure) || failure instanceof TopicDeletionDisabledException)) {
                    writer.begin();
                    record(writer, before.deployment());
                    commit(writer, membership, before.inputOffsets());
                    check.refuse("the cluster refuses to delete topic " + topic + ": " + Causes.message(failure));
                    check.conclude();
                }
                throw failure;
            }
        }
    }

    /** Adds a new deployment record to the open transaction. */
    private void record(TransactionalWriter writer, Deployment next) {
        if (hasHistory) {
            application.deploymentTopic().append(writer, recorded.changesTo(next));
            recorded = next;
        }
    }

    /** Runs the last transaction, which adds the rewind to the history, and replaces the deployment record and the offsets. */
    public void finish(
            TransactionalWriter writer,
            GroupMembership membership,
            Rewind rewind,
            Deployment next,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        writer.begin();
        if (hasHistory) {
            application.deploymentTopic().note(writer, rewind);
            if (restoresReplays) {
                application.deploymentTopic().note(writer, new Event.Replays()); // counts only behind the rewind
            }
        }
        record(writer, next);
        commit(writer, membership, offsets);
    }

    /** Commits the open transaction with the new offsets, which removes the mark from all. */
    private void commit(
            TransactionalWriter writer, GroupMembership membership, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(marked);
        all.putAll(offsets);
        addOffsets(writer, membership, all);
        ApplicationLog.commit(writer);
    }

    private static void addOffsets(
            TransactionalWriter writer, GroupMembership membership, Map<TopicPartition, OffsetAndMetadata> offsets) {
        if (!offsets.isEmpty()) {
            writer.addOffsets(Map.copyOf(offsets), membership);
        }
    }
}
