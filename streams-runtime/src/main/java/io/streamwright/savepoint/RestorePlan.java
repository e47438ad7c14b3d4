package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.reset.StartingPoint;
import io.streamwright.reset.stopped.Offsets;
import io.streamwright.reset.stopped.Origin;
import io.streamwright.reset.stopped.OwnTopics;
import io.streamwright.reset.stopped.ReplayLedger;
import io.streamwright.reset.stopped.Rewind;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.savepoint.SavedTopic.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Checks that a savepoint fits its target, and decides the changes. It changes nothing itself. */
final class RestorePlan {
    /** The settings that say what a topic keeps. Others may not suit another cluster. */
    private static final Pattern PORTABLE_SETTING = Pattern.compile(
            "cleanup\\.policy|(delete\\.)?retention\\..+|m(in|ax)\\.compaction\\.lag\\.ms|max\\.message\\.bytes|message\\.timestamp\\.type|segment\\.bytes");

    final Set<String> deletedTopics = new TreeSet<>();
    final List<TopicSpec> newInputs = new ArrayList<>();
    final Map<TopicPartition, Long> inputOffsets = new HashMap<>();
    final List<String> lines = new ArrayList<>();

    /** The new partition counts of the topics that are kept and grow. */
    final Map<String, Integer> grownTopics = new TreeMap<>();

    /** The topics of sinks that are not recreated, so that the positions in their databases stay valid. */
    final Set<String> keptTopics = new HashSet<>();

    /** Of the internal topics, by their saved names. */
    final Map<String, String> newNames = new HashMap<>();

    private final Manifest manifest;
    private final StoppedApplication target;
    private final LogTopics topics;
    private final RestoreOptions options;
    private boolean isSameLog;

    RestorePlan(Manifest manifest, StoppedApplication target, RestoreOptions options) {
        this.manifest = manifest;
        this.target = target;
        this.topics = target.log().topics();
        this.options = options;
        planDeletion();
        manifest.topics(Role.INPUT).forEach(this::planInput);
        planLaterInputs();
        manifest.topics(Role.CHANGELOG, Role.REPARTITION).forEach(this::planInternalTopic);
        checkReplayed();
        lines.addAll(manifest.omissions());
        if (topics.areMadeByOthers() && !deletedTopics.isEmpty()) {
            lines.add("if Kafka Streams is to run this application again, call its cleanUp() on each instance first");
        }
    }

    Map<String, String> configOf(SavedTopic topic) {
        return Maps.filterKeys(
                topic.config(),
                name -> isSameLog || PORTABLE_SETTING.matcher(name).matches());
    }

    /** Refuses to process replayed records twice, also those that other applications have added to the inputs. */
    void checkReplayed() {
        if (options.acceptsReplayed) {
            return;
        }
        Rewind inputs = Rewind.ofInputs(target, inputOffsets);
        var own = new ReplayLedger(target.log(), target.id());
        Optional<String> refusal = own.refusalOf(inputs, isOwnState() ? Optional.of(offsetIn(own)) : Optional.empty());
        if (refusal.isEmpty() && isSameLog && !isOwnState()) {
            refusal = ReplayLedger.ofOther(target.log(), manifest.applicationId())
                    .flatMap(saved -> saved.refusalOf(inputs, Optional.of(offsetIn(saved))));
        }
        refusal = refusal.or(() -> ReplayLedger.refusalByOthers(target, inputs));
        if (refusal.isPresent()) {
            throw new SavepointException(refusal.get());
        }
    }

    private boolean isOwnState() {
        return isSameLog && target.id().equals(manifest.applicationId());
    }

    private long offsetIn(ReplayLedger ledger) {
        return ledger.savepoint(manifest.createdMs()).orElseGet(() -> ledger.firstOffsetAfter(manifest.createdMs()));
    }

    /** Returns the work that the restore undoes. If the ledger lacks the savepoint, the saved offsets tell. */
    Rewind rewind() {
        var ledger = new ReplayLedger(target.log(), target.id());
        if (ledger.savepoint(manifest.createdMs()).isPresent()) {
            return new Rewind(offsetIn(ledger), Map.of(), false);
        }
        Map<TopicPartition, Rewind.Range> ranges =
                new HashMap<>(Rewind.ofInputs(target, inputOffsets).ranges());
        if (!isOwnState()) {
            return new Rewind(Rewind.NO_ENTRY, ranges, true);
        }
        for (SavedTopic topic : manifest.topics(Role.INPUT, Role.REPARTITION)) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                ranges.put(
                        new TopicPartition(topic.name(), number),
                        new Rewind.Range(Origin.textOf(topic.id()), topic.offsetOf(number), Long.MAX_VALUE));
            }
        }
        return new Rewind(offsetIn(ledger), ranges, true);
    }

    private void planDeletion() {
        OwnTopics own = target.ownTopics(
                manifest.topics(Role.INPUT).stream().map(SavedTopic::name).collect(Collectors.toSet()));
        deletedTopics.addAll(Sets.difference(own.names(), own.unrecorded()));
        boolean wasInterrupted = deletedTopics.remove(DeploymentTopic.restoreMarkerFor(target.id()));
        if (!options.overwrites
                && !wasInterrupted
                && !(own.names().isEmpty() && target.offsets().isEmpty())) {
            throw new SavepointException(
                    "application " + target.id()
                            + " already has state or offsets. To replace them, restore with --overwrite; create a savepoint first if you may need them");
        }
        Set<String> existing = topics.names();
        for (SavedTopic topic : manifest.topics(Role.CHANGELOG, Role.REPARTITION)) {
            String name = target.id()
                    + topic.name().substring(manifest.applicationId().length());
            newNames.put(topic.name(), name);
            if (name.equals(topic.name()) && canKeep(topic)) {
                keptTopics.add(name);
                deletedTopics.remove(name);
                planGrowth(topic, target.partitionsOf(Set.of(name)).size());
            } else if (own.names().contains(name)) {
                deletedTopics.add(name);
            } else if (existing.contains(name)) {
                throw new SavepointException("topic " + name + " exists, and is not an internal topic of application "
                        + target.id() + ". Choose another application id");
            }
        }
        deletedTopics.forEach(
                topic -> lines.add((newNames.containsValue(topic) ? "recreate topic " : "delete topic ") + topic));
    }

    /** A sink's topic is kept only if it is as it was saved, and has nothing left to write. */
    private boolean canKeep(SavedTopic topic) {
        if (!topic.isOfSink() || !topic.isIn(topics)) {
            return false;
        }
        return topics.endOffsets(target.partitionsOf(Set.of(topic.name()))).entrySet().stream()
                .allMatch(end -> topic.partition(end.getKey().partition())
                        .filter(saved -> saved.committed().offset() == end.getValue())
                        .isPresent());
    }

    private void planGrowth(SavedTopic topic, int present) {
        var growth = new Growth(present, topic.partitions().size());
        if (growth.grows()) {
            topics.checkGrowth(topic.name(), growth.after());
            grownTopics.put(topic.name(), growth.after());
            lines.add("grow topic " + topic.name() + " " + growth);
        }
    }

    private void planInput(SavedTopic input) {
        String name = input.name();
        Map<TopicPartition, Long> saved = new HashMap<>();
        input.partitions()
                .forEach(partition -> saved.put(
                        new TopicPartition(name, saved.size()),
                        partition.committed().offset()));
        Set<TopicPartition> present = target.partitionsOf(Set.of(name));
        if (present.isEmpty()) {
            Set<String> tables = Maps.filterValues(
                            manifest.deployment(), store -> store.topic().equals(name))
                    .keySet();
            if (!tables.isEmpty()) {
                throw new SavepointException("stores " + tables + " have their rows only in topic " + name
                        + ", which does not exist there. Copy that topic first");
            }
            requireStart(name, "does not exist there");
            newInputs.add(new TopicSpec(name, saved.size(), configOf(input)));
            saved.keySet().forEach(partition -> inputOffsets.put(partition, 0L));
            lines.add("create input topic " + name + " with " + saved.size() + " partitions");
            return;
        }
        boolean isSameTopic = input.isIn(topics);
        if (isSameTopic && options.rescaling.isPresent() && present.size() < saved.size()) {
            planGrowth(input, present.size());
            saved.keySet().retainAll(present);
        } else if (present.size() != saved.size()) {
            throw new SavepointException("input topic " + name + " has " + present.size()
                    + " partitions, and the savepoint is for " + saved.size() + ". Restore "
                    + (present.size() > saved.size()
                            ? "with --partitions " + present.size()
                            : "to a log in which it has as many"));
        }
        isSameLog |= isSameTopic;
        Map<TopicPartition, Long> available = shifted(saved, 0);
        if (isSameTopic && available.equals(saved)) {
            inputOffsets.putAll(saved);
            lines.add("continue input " + name + " at the saved offsets");
            return;
        }
        StartingPoint start = requireStart(
                name, isSameTopic ? "no longer has the saved offsets" : "is another topic than the saved one");
        Map<TopicPartition, Long> chosen = start.kind() == StartingPoint.Kind.SHIFT
                ? shifted(saved, start.number())
                : new Offsets(target.log(), target.id()).of(start, present);
        inputOffsets.putAll(chosen);
        // The state already has the records below a saved offset that still applies.
        inputOffsets.putAll(isSameTopic ? Maps.difference(available, saved).entriesInCommon() : Map.of());
        lines.add("start input " + name + " at the offsets "
                + IntStream.range(0, saved.size())
                        .mapToObj(number -> inputOffsets.get(new TopicPartition(name, number)))
                        .toList());
    }

    /** Returns the nearest offsets that the partitions have. */
    private Map<TopicPartition, Long> shifted(Map<TopicPartition, Long> saved, long by) {
        Map<TopicPartition, Long> starts = topics.startOffsets(saved.keySet());
        Map<TopicPartition, Long> ends = topics.endOffsets(saved.keySet());
        return Map.copyOf(Maps.transformEntries(
                saved,
                (partition, offset) -> Longs.constrainToRange(
                        offset + by, requireNonNull(starts.get(partition)), requireNonNull(ends.get(partition)))));
    }

    private StartingPoint requireStart(String input, String reason) {
        return options.start.orElseThrow(
                () -> new SavepointException(
                        "input topic " + input + " " + reason
                                + ". Choose where to start: --to-earliest if it has only records that the state lacks, --to-datetime or --to-latest otherwise"));
    }

    /** The savepoint has no record of a topic that the application began to read afterwards. */
    private void planLaterInputs() {
        Set<String> later = target.offsets().keySet().stream()
                .filter(partition -> !inputOffsets.containsKey(partition))
                .map(TopicPartition::topic)
                .filter(topic -> !deletedTopics.contains(topic) && !newNames.containsValue(topic))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!later.isEmpty()) {
            inputOffsets.putAll(topics.startOffsets(target.partitionsOf(later)));
            lines.add("start inputs " + later + " at their beginning, since the savepoint has no offsets for them");
        }
    }

    private void planInternalTopic(SavedTopic topic) {
        if (!keptTopics.contains(topic.name())) {
            lines.add("write " + topic.describeRecords() + " to topic " + newNames.get(topic.name()));
        }
        if (topic.records() == 0 || target.id().equals(manifest.applicationId())) {
            return;
        }
        if (topic.isOfSink()) {
            lines.add(
                    "under another application id a sink writes all of these, also any that the former one has written since its last commit");
        } else if (topic.name().endsWith("-pending-changelog")) {
            lines.add("under another application id, pending calls get other idempotency keys");
        }
    }
}
