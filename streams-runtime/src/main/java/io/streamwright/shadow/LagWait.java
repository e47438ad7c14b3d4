package io.streamwright.shadow;

import com.google.common.base.Preconditions;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.OwnTopics;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkDefinition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;

/** Waits until a shadow and its original have both processed the input behind their present results. Confined to one thread. */
final class LagWait {
    private static final long POLL_MS = 200;
    private static final long REPORT_INTERVAL_MS = 10_000;
    private static final long MAX_STALL_MS = 60_000;

    /** Exceeds the default commit interval of Kafka Streams under {@code at_least_once}. */
    private static final long MAX_COMMIT_DELAY_MS = 35_000;

    private final ApplicationLog shadow;
    private final LogAdmin topics;
    private final ShadowTopics names;
    private final ShadowRecord record;
    private final Consumer<String> progress;
    private final CommandTime time;

    /** Whether a range of offsets has records, and not only markers and aborted ones. */
    private final Map<Span, Boolean> scanned = new HashMap<>();

    private long reportedMs;

    LagWait(ApplicationLog shadow, ShadowRecord record, CommandTime time, Consumer<String> progress) {
        this.shadow = shadow;
        this.topics = shadow.log().topics();
        this.names = new ShadowTopics(shadow.id());
        this.record = record;
        this.progress = progress;
        this.time = time;
        this.reportedMs = time.monotonicMs();
    }

    /** Waits only for the shadow, whose commits may be far more frequent than the original's. */
    void awaitShadow() {
        Inputs inputs = inputs();
        awaitInputs(inputs);
        awaitStages(Map.of(shadow.id(), inputs.own));
    }

    void await() {
        Inputs inputs = inputs();
        Set<String> existing = topics.names();
        if (!existing.contains(DeploymentTopic.nameFor(record.original()))) {
            awaitNextCommit(inputs.shared);
        }
        awaitInputs(inputs);
        // The original is behind only after a rewind.
        require(
                record.original(),
                Maps.filterKeys(offsetsOf(shadow.id()), shadow.partitionsOf(inputs.shared)::contains));
        awaitStages(Map.of(shadow.id(), inputs.own, record.original(), ownTopicsOfOriginal(inputs, existing)));
    }

    private Inputs inputs() {
        Set<String> read = Sets.union(
                record.inputs(),
                Sets.difference(Inventory.topicsOf(offsetsOf(shadow.id()).keySet()), record.formerInputs()));
        Set<String> readByOriginal =
                Inventory.topicsOf(offsetsOf(record.original()).keySet());
        Preconditions.checkArgument(
                !readByOriginal.isEmpty(), "the original %s has no committed offsets", record.original());
        Set<String> unshared = Sets.difference(read, readByOriginal);
        Set<String> own =
                Sets.filter(unshared, topic -> names.isCopy(topic) || OwnTopics.isRepartition(shadow.id(), topic));
        return new Inputs(
                Sets.intersection(read, readByOriginal),
                own,
                newAmong(Sets.difference(unshared, own)),
                Sets.difference(readByOriginal, read));
    }

    /** A shadow reads an input without its original only if the original has recorded its topics, and lacks that one. */
    private Set<String> newAmong(Set<String> inputs) {
        if (inputs.isEmpty()) {
            return inputs;
        }
        try {
            return new DeploymentTopic(shadow.log(), record.original())
                    .read()
                    .deployment()
                    .topics()
                    .filter(RecordedTopics::isComplete)
                    .<Set<String>>map(recorded -> Sets.difference(inputs, recorded.inputs()))
                    .orElse(Set.of());
        } catch (TopicAuthorizationException hidden) {
            progress.accept("WARNING: the ACLs hide the original's topics, so the shadow's lag in " + inputs
                    + " is not awaited");
            return Set.of();
        }
    }

    private void awaitInputs(Inputs inputs) {
        require(shadow.id(), stableOffsetsOf(record.original(), shadow.partitionsOf(inputs.shared)));
        // A new input may rightly stand still, such as a stream that waits for a table of the original.
        Set<TopicPartition> stalled =
                awaitOffsets(shadow.id(), topics.stableOffsets(shadow.partitionsOf(inputs.added)));
        if (!stalled.isEmpty()) {
            progress.accept("WARNING: the shadow has stopped before the end of " + stalled
                    + ", which can appear as differences");
        }
    }

    private Set<String> ownTopicsOfOriginal(Inputs inputs, Set<String> existing) {
        Set<String> counterparts = inputs.own.stream()
                .map(topic -> names.isCopy(topic)
                        ? names.declaredName(topic)
                        : record.original() + topic.substring(shadow.id().length()))
                .collect(Collectors.toSet());
        Sets.difference(counterparts, existing).forEach(this::warnIfHidden);
        return Sets.union(
                Sets.intersection(counterparts, existing),
                Sets.filter(inputs.onlyOfOriginal, topic -> OwnTopics.isRepartition(record.original(), topic)));
    }

    private void warnIfHidden(String topic) {
        try {
            topics.partitionCounts(Set.of(topic));
        } catch (TopicAuthorizationException hidden) {
            progress.accept("WARNING: the ACLs hide topic " + topic
                    + ", so the original's lag there can appear as differences. Grant READ on it");
        }
    }

    /** Without transactions, results appear before their offsets. An original that commits nothing for long has stopped. */
    private void awaitNextCommit(Set<String> inputs) {
        Map<TopicPartition, Long> ends = topics.stableOffsets(shadow.partitionsOf(inputs));
        Map<TopicPartition, Long> offsets = offsetsOf(record.original());
        Set<TopicPartition> stalled = awaitOffsets(
                record.original(),
                Maps.transformEntries(
                                ends,
                                (input, end) ->
                                        new Span(input, Math.min(end, offsets.getOrDefault(input, 0L) + 1), end))
                        .values(),
                MAX_COMMIT_DELAY_MS);
        if (!stalled.isEmpty()) {
            progress.accept(record.original() + " has stopped before the end of " + stalled);
        }
    }

    /** The output of a transaction can be visible before its offsets are. */
    private Map<TopicPartition, Long> stableOffsetsOf(String group, Set<TopicPartition> inputs) {
        Map<TopicPartition, Long> first = offsetsOf(group);
        Set<TopicPartition> pending = new HashSet<>(inputs);
        for (long waitedMs = 0; !pending.isEmpty(); waitedMs += POLL_MS) {
            try {
                topics.committedOffsets(group, pending);
                pending.clear();
            } catch (UnstableOffsetCommitException undecided) {
                if (waitedMs > MAX_STALL_MS) {
                    throw new TimeoutException(group + " has an open transaction on its offsets", undecided);
                }
                time.sleepMs(POLL_MS);
                // A busy application always has one open. An offset that has moved is recent enough.
                Map<TopicPartition, Long> now = offsetsOf(group);
                pending.removeIf(input -> !Objects.equals(first.get(input), now.get(input)));
            }
        }
        return Maps.filterKeys(offsetsOf(group), inputs::contains);
    }

    /**
     * Each pass takes the records of all groups through at least one more of the topics that a group both writes and reads. The order
     * of those topics is unknown, so only a pass in which none has grown ends the wait early.
     */
    private void awaitStages(Map<String, Set<String>> ownTopicsByGroup) {
        Map<String, Set<String>> stages = Maps.transformValues(
                ownTopicsByGroup, own -> Sets.filter(own, topic -> !topic.endsWith(SinkDefinition.TOPIC_SUFFIX)));
        Map<String, Map<TopicPartition, Long>> reached = Map.of();
        for (int pass = 0; ; pass++) {
            int passed = pass;
            Map<String, Map<TopicPartition, Long>> ends = Map.copyOf(Maps.transformValues(
                    Maps.filterValues(stages, own -> own.size() > passed),
                    own -> topics.endOffsets(shadow.partitionsOf(own))));
            if (reached.entrySet().containsAll(ends.entrySet())) {
                return;
            }
            ends.forEach(this::require);
            reached = ends;
        }
    }

    private void require(String group, Map<TopicPartition, Long> offsets) {
        Set<TopicPartition> stalled = awaitOffsets(group, offsets);
        if (!stalled.isEmpty()) {
            throw new TimeoutException("application " + group + " lags in " + stalled
                    + " and makes no progress, so differences cannot be told from lag. Let it run");
        }
    }

    private Set<TopicPartition> awaitOffsets(String group, Map<TopicPartition, Long> offsets) {
        return awaitOffsets(
                group,
                Maps.transformEntries(offsets, (input, offset) -> new Span(input, offset, offset))
                        .values(),
                MAX_STALL_MS);
    }

    /**
     * Waits until a group has reached the start of each target, or has no record left before its end.
     *
     * @return the partitions in which it has stalled instead
     */
    private Set<TopicPartition> awaitOffsets(String group, Collection<Span> targets, long maxStallMs) {
        Set<Span> behind = Set.of();
        long movedMs = time.monotonicMs();

        while (true) {
            Map<TopicPartition, Long> offsets = offsetsOf(group);
            Set<Span> before = behind;
            behind = targets.stream()
                    .filter(target -> offsets.getOrDefault(target.partition, 0L) < target.startOffset)
                    .map(target ->
                            new Span(target.partition, offsets.getOrDefault(target.partition, 0L), target.endOffset))
                    .collect(Collectors.toSet());
            long nowMs = time.monotonicMs();
            if (!behind.isEmpty() && !behind.equals(before)) {
                movedMs = nowMs;
            } else if (behind.stream().noneMatch(this::hasRecords) || nowMs - movedMs > maxStallMs) {
                return behind.stream()
                        .filter(this::hasRecords)
                        .map(Span::partition)
                        .collect(Collectors.toSet());
            }
            if (nowMs - reportedMs > REPORT_INTERVAL_MS) {
                reportedMs = nowMs;
                progress.accept("waiting for " + group + ": lag="
                        + behind.stream()
                                .mapToLong(span -> span.endOffset - span.startOffset)
                                .sum());
            }
            scanned.keySet().retainAll(behind);
            time.sleepMs(POLL_MS);
        }
    }

    private boolean hasRecords(Span span) {
        return scanned.computeIfAbsent(span, _ -> {
            try {
                return !CommittedScan.scan(
                        shadow.log(),
                        span.partition,
                        span.startOffset,
                        span.endOffset,
                        found -> found.offset() >= span.endOffset);
            } catch (OffsetOutOfRangeException purged) {
                return true; // the group has moved on, which the next poll shows
            }
        });
    }

    private Map<TopicPartition, Long> offsetsOf(String group) {
        return Maps.transformValues(topics.lastCommittedOffsets(group), OffsetAndMetadata::offset);
    }

    /**
     * The topics that the two sides read.
     *
     * @param own those that the shadow writes for itself
     * @param added those from outside that the shadow reads without its original
     */
    private record Inputs(Set<String> shared, Set<String> own, Set<String> added, Set<String> onlyOfOriginal) {}

    private record Span(TopicPartition partition, long startOffset, long endOffset) {}
}
