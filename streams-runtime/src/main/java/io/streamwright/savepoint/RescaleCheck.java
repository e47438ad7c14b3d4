package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;
import static org.apache.kafka.common.acl.AclOperation.READ;

import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Question;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.savepoint.SavedTopic.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Finds what would make results wrong after a rescale, or harm other applications. It changes nothing. */
record RescaleCheck(Manifest manifest, TopicGrowth growth, Rescaling rescaling, ApplicationLog target) {
    /** Reports all findings at once. It needs only the offsets of the manifest, and none of its rows. */
    void run() {
        var check = new Preflight(target, rescaling.accepted, SavepointException::new);
        for (SavedTopic input : presentInputs().keySet()) {
            check.need(input.name(), READ);
            check.needToGrow(input.name(), growth.of(input.name()).after());
        }
        check.requireAcls();
        checkOtherReaders(check);
        List<String> problems = new ArrayList<>();
        growth.used.forEach((name, store) -> checkStore(TopicGrowth.storeName(name), store, check));
        manifest.topics(Role.REPARTITION).stream()
                .filter(topic -> topic.records() > 0
                        && growth.used.values().stream()
                                .anyMatch(store -> store.inputs().containsKey(topic.name())))
                .forEach(topic -> problems.add("topic " + topic.name() + " has " + topic.records()
                        + " unread records. Start the application, run streamwright drain, and stop it"));
        checkUnread(check);
        problems.addAll(check.findings());
        if (!problems.isEmpty()) {
            if (target.unfinished().isPresent()) {
                problems.add(
                        "an earlier attempt has not finished. If no input has grown yet, restore its savepoint so that the application can run");
            }
            throw new SavepointException(
                    "application " + target.id() + " cannot be rescaled:\n  " + String.join("\n  ", problems));
        }
    }

    private void checkStore(String name, StateDescription store, Preflight check) {
        Partitioning rows = store.partitioning().orElseThrow();
        RowPlacement placement = RowPlacement.of(name, rows, growth, rescaling);
        Growth keys = placement.keys();
        if (!store.hasOwnChangelog()
                && (keys.grows() || growth.of(store.topic()).grows())) {
            check.askAbout(
                    Question.NO_CHANGELOG,
                    name,
                    "store " + name
                            + (store.topic().isEmpty()
                                    ? " has no changelog, so its rows cannot move. To start it empty, call cleanUp() on each instance"
                                    : " is restored from topic " + store.topic()
                                            + ", whose records do not move. It can get a changelog with the latest record of each key and that record's own timestamp."
                                            + " For that, leave reuse.ktable.source.topics out of topology.optimization, and call cleanUp() on each instance")
                            + ". Then");
        }
        if (!keys.grows() || store.topic().isEmpty()) {
            return;
        }
        boolean hasPartitioner = !Collections.disjoint(rows.keyedBy(), rescaling.partitioners.keySet());
        if (rows.owner() == Partitioning.Owner.UNKNOWN && !hasPartitioner && !rescaling.recordKeys.containsKey(name)) {
            check.refuse("store " + name
                    + " belongs to your own processor or partitioner. If each row has the key of its records, which are partitioned by Kafka's hash, use --by-key "
                    + name + ". If the rows belong to their tasks, use --in-place " + name);
        }
        if (hasPartitioner && rows.kind().windowBytes() > 0 && keys.after() % keys.before() != 0) {
            check.refuse("store " + name + " has windows and a custom partitioner. Choose a multiple of "
                    + keys.before() + " partitions");
        }
        boolean isUneven = rows.keyedBy().stream()
                .map(growth::of)
                .anyMatch(topic -> topic.before() == keys.before() && !topic.equals(keys));
        if (isUneven && !placement.isInTransit()) {
            check.askAbout(
                    Question.UNEVEN,
                    name,
                    "store " + name + " gets its keys from " + rows.keyedBy()
                            + ", of which only some grow. List each with --topic. If the others need not meet its rows");
        }
    }

    /** Describes the inputs with unread records that are not in the new partitions of their keys. */
    List<String> misplacedInput() {
        var check = new Preflight(target, rescaling.accepted, SavepointException::new);
        checkUnread(check);
        return check.findings();
    }

    private void checkUnread(Preflight check) {
        presentInputs().forEach((input, count) -> {
            boolean hasGrown = count == growth.of(input.name()).after();
            firstMisplaced(input, count, hasGrown)
                    .ifPresent(partition -> check.askAbout(
                            Question.MISPLACED,
                            input.name(),
                            "input " + partition + " has unread records that would miss their state. "
                                    + (hasGrown
                                            ? "Copy the unread records, move the group's offsets past them, and write them again"
                                            : "Stop the producers, and run the application until its lag is 0")
                                    + ". If neither their partitions nor their order matter"));
        });
    }

    private Optional<TopicPartition> firstMisplaced(SavedTopic input, int count, boolean hasGrown) {
        LogAdmin topics = target.log().topics();
        Set<TopicPartition> partitions = target.partitionsOf(Set.of(input.name()));
        Map<TopicPartition, Long> ends = topics.endOffsets(partitions);
        Rescaling.Partitioner partitioner = rescaling.partitionerOf(Set.of(input.name()));
        int windowBytes =
                Partitioning.windowBytesOf(input.name(), manifest.descriptions().values());
        return partitions.stream()
                .sorted(Comparator.comparingInt(TopicPartition::partition))
                .filter(partition -> !CommittedScan.scan(
                        target.log(),
                        partition,
                        input.offsetOf(partition.partition()),
                        requireNonNull(ends.get(partition)),
                        record -> hasGrown
                                && (record.key() == null
                                        || partitioner.partition(
                                                        Partitioning.withoutWindow(record.key(), windowBytes), count)
                                                == partition.partition())))
                .findFirst();
    }

    private void checkOtherReaders(Preflight check) {
        Set<String> growing = new TreeSet<>();
        presentInputs().forEach((input, count) -> {
            if (count < growth.of(input.name()).after()) {
                growing.add(input.name());
            }
        });
        check.needNoOtherReader(growing);
    }

    /** Returns the present partition counts of the rescaled inputs that are in the target's log. */
    private Map<SavedTopic, Integer> presentInputs() {
        Map<SavedTopic, Integer> counts = new LinkedHashMap<>();
        manifest.topics(Role.INPUT).stream()
                .filter(input -> growth.of(input.name()).grows()
                        && input.isIn(target.log().topics()))
                .forEach(input -> counts.put(
                        input, target.partitionsOf(Set.of(input.name())).size()));
        return counts;
    }
}
