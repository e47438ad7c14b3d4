package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Clock;
import io.streamwright.reset.stopped.Inventory;
import io.streamwright.reset.stopped.OwnTopics;
import io.streamwright.reset.stopped.Preflight;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.RecordedKinds;
import io.streamwright.runtime.deployment.StoreRecord;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.replay.ReplayTopic;
import io.streamwright.task.sink.FormerTopic;
import io.streamwright.topology.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Copies the state of a stopped application from its log to files. */
record Capture(Inventory inventory, DraftDirectory draft, Consumer<String> progress) {
    private static final int RECORDS_PER_REPORT = 1_000_000;

    /** Checks the ACLs, and waits for the transactions of a crashed instance. The caller has joined the group. */
    static Inventory prepare(Preflight check) {
        StoppedApplication application = check.application();
        Inventory inventory = Inventory.take(check, Set.of());
        inventory.needToSave();
        check.conclude();
        application.requireWholeState();
        application.awaitTransactions(inventory.own().names());
        // A task's first commit may have ended only now.
        return Inventory.take(check, Set.of());
    }

    /** Saves the state, or for a quick check all but the rows of the stores. */
    Manifest run(boolean withRows) {
        StoppedApplication application = inventory.application();
        String id = application.id();
        OwnTopics own = inventory.own();
        Map<String, StoreRecord> deployment = inventory.deployment().stores();
        Map<TopicPartition, OffsetAndMetadata> offsets = inventory.offsets();
        Map<String, Role> roles = new TreeMap<>();
        inventory.inputs().forEach(input -> roles.put(input, Role.INPUT));
        deployment.values().stream()
                .filter(store -> !store.isOrphaned())
                .forEach(store -> Iterables.concat(
                                store.inputs().keySet(),
                                store.partitioning()
                                        .map(rows -> List.copyOf(rows.sizedBy().values()))
                                        .orElse(List.of()))
                        .forEach(input -> roles.put(input, Role.INPUT)));
        Sets.difference(own.names(), own.unrecorded())
                .forEach(topic -> roles.put(topic, topic.endsWith("-changelog") ? Role.CHANGELOG : Role.REPARTITION));
        roles.remove(DeploymentTopic.nameFor(id));
        roles.keySet().retainAll(application.log().topics().names());

        // The older records of a key are a versioned store's history, and a store that is not described may be one.
        Set<String> compacted = Maps.filterEntries(
                        deployment,
                        store -> (store.getValue().isStore() || store.getValue().holdsEdits())
                                && RecordedKinds.of(store.getKey(), store.getValue(), List.of()) != RowKind.VERSIONS)
                .values()
                .stream()
                .filter(StoreRecord::hasOwnChangelog)
                .map(StoreRecord::topic)
                .collect(Collectors.toSet());
        List<SavedTopic> topics = new ArrayList<>();
        roles.forEach((topic, role) -> topics.add(save(
                topic,
                role,
                offsets,
                role == Role.REPARTITION || (withRows && role == Role.CHANGELOG),
                compacted.contains(topic) || topic.equals(new ReplayTopic(id).name()))));
        return SavedEdits.withoutFinished(
                new Manifest(
                        id,
                        Clock.system().nowMs(),
                        deployment,
                        topics,
                        omissions(own, deployment),
                        inventory.recorded()),
                draft);
    }

    private SavedTopic save(
            String name,
            Role role,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            boolean hasRecords,
            boolean compacts) {
        LogTopics topics = inventory.application().log().topics();
        TopicSpec spec = topics.describe(name).orElseThrow();
        List<TopicPartition> all = IntStream.range(0, spec.partitions())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        Map<TopicPartition, Long> starts = topics.startOffsets(all);
        Map<TopicPartition, Long> ends = role == Role.INPUT ? topics.endOffsets(all) : topics.stableOffsets(all);
        List<SavedTopic.Partition> partitions = new ArrayList<>();
        for (TopicPartition partition : all) {
            OffsetAndMetadata committed =
                    offsets.getOrDefault(partition, new OffsetAndMetadata(requireNonNull(starts.get(partition))));
            long endOffset = requireNonNull(ends.get(partition));
            RecordFile file = hasRecords
                    ? copy(partition, committed, endOffset)
                    : draft.newFile().finish();
            partitions.add(
                    new SavedTopic.Partition(committed, endOffset, compacts ? Compaction.of(file, draft) : file));
        }
        var saved = new SavedTopic(
                name,
                role,
                topics.topicIds(Set.of(name)).getOrDefault(name, Uuid.ZERO_UUID),
                spec.config(),
                partitions);
        progress.accept("saved " + (role == Role.INPUT ? "the offsets" : saved.describeRecords()) + " of " + name);
        return saved;
    }

    private RecordFile copy(TopicPartition partition, OffsetAndMetadata committed, long endOffset) {
        LongPredicate isSkipped =
                FormerTopic.skippedIn(CommittedTime.decode(committed.metadata()).saved());
        RecordFile.Writer file = draft.newFile();
        var count = new AtomicLong();
        CommittedScan.scan(inventory.application().log(), partition, committed.offset(), endOffset, record -> {
            if (!isSkipped.test(record.offset())) {
                file.add(record);
            }
            if (count.incrementAndGet() % RECORDS_PER_REPORT == 0) {
                progress.accept("reading " + partition + ": offset " + record.offset() + " of " + endOffset);
            }
            return true;
        });
        return file.finish();
    }

    private List<String> omissions(OwnTopics own, Map<String, StoreRecord> deployment) {
        List<String> omissions = new ArrayList<>();
        Maps.filterValues(deployment, store -> store.isStore() && !store.hasOwnChangelog())
                .forEach((name, store) -> omissions.add("store " + name + " is not in the savepoint: "
                        + (store.topic().isEmpty()
                                ? "it has no changelog"
                                : "it is rebuilt from what topic " + store.topic()
                                        + " has below the restored offsets")));
        own.unrecorded()
                .forEach(
                        topic -> omissions.add(
                                "topic " + topic
                                        + " is not in the savepoint: no recorded store uses it. If a custom store does, first run the application with this version"));
        own.ofOthers()
                .forEach((topic, owner) -> omissions.add(
                        "topic " + topic + " is not in the savepoint: it is attributed to application " + owner));
        inventory.doubt(true).ifPresent(doubt -> omissions.add(Manifest.DOUBT + doubt));
        return omissions;
    }
}
