package io.streamwright.runtime.offsets;

import static io.streamwright.log.client.PartitionLookups.all;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;

/**
 * Refuses to start an application whose committed offsets have expired. It covers all tasks before any of them opens,
 * because a stateless task would otherwise repeat its input into the repartition topic of a stateful one.
 *
 * <p>The evidence is the local {@link OffsetHistory}, the record of the {@link ConsumedInputs}, or a committed record in an internal topic: the transaction that
 * wrote it also committed offsets. A changelog partition that does not respond is left to its task, which cannot open
 * without it anyway.
 */
public record ExpiredOffsetsCheck(EngineLog log, String groupId, OffsetHistory history) {
    private static final long CHANGELOG_WAIT_MS = 2_000;

    /**
     * Checks that no input partition of the tasks has lost its committed offset. The internal topics must exist.
     *
     * @param consumed the recorded ids of inputs, as read before this call
     * @throws io.streamwright.errors.StreamsException if offsets have expired or were deleted
     */
    public void verify(Collection<TaskInfo> tasks, Collection<TopicSpec> internalTopics, Map<String, String> consumed) {
        if (!log.topics().expiresOffsets() || tasks.isEmpty()) {
            return;
        }
        Set<TopicPartition> inputs = partitions(tasks, TaskTopicPartition::isSource);
        Map<TopicPartition, Long> committed =
                Maps.transformValues(log.topics().lastCommittedOffsets(groupId), OffsetAndMetadata::offset);
        history.requireNeverCommitted(Sets.difference(inputs, committed.keySet()));
        // Offsets of former inputs explain state without offsets: the topology now reads other topics.
        if (inputs.containsAll(committed.keySet())) {
            Set<String> internal = internalTopics.stream().map(TopicSpec::name).collect(Collectors.toSet());
            List<Uncommitted> idle = tasks.stream()
                    .map(task -> new Uncommitted(
                            partitions(List.of(task), TaskTopicPartition::isSource),
                            partitions(List.of(task), used -> !used.isSource())))
                    .filter(task -> Collections.disjoint(task.inputs(), committed.keySet()))
                    .toList();
            var wholeGroup = new Uncommitted(
                    inputs,
                    partitions(
                            tasks,
                            used -> internal.contains(used.topicPartition().topic())));
            Set<TopicPartition> silent = requireUnwritten(committed.isEmpty() ? List.of(wholeGroup) : idle);
            idle.stream()
                    .filter(task -> !Collections.disjoint(task.internal(), silent))
                    .forEach(task -> history.defer(task.inputs(), () -> requireUnwritten(task)));
        }
        Map<String, String> ids = history.lookUpIds(inputs);
        Set<String> lost = new HashSet<>(Maps.filterEntries(
                        consumed,
                        topic -> ids.containsKey(topic.getKey())
                                && history.isSameTopic(
                                        topic.getKey(), topic.getValue(), requireNonNull(ids.get(topic.getKey()))))
                .keySet());
        committed.keySet().forEach(input -> lost.remove(input.topic()));
        requireEmpty(Sets.filter(inputs, input -> lost.contains(input.topic())));
        history.note(() -> Maps.filterKeys(committed, inputs::contains), true);
        history.saveIfDue();
    }

    private void requireEmpty(Set<TopicPartition> consumed) {
        if (consumed.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> starts = log.topics().startOffsets(consumed);
        List<String> atRisk = Maps.filterEntries(
                        log.topics().endOffsets(consumed),
                        end -> end.getValue() > starts.getOrDefault(end.getKey(), 0L))
                .keySet()
                .stream()
                .map(TopicPartition::toString)
                .sorted()
                .toList();
        if (!atRisk.isEmpty()) {
            throw new ExpiredOffsetsException(
                    groupId, atRisk, "topic " + DeploymentTopic.nameFor(groupId) + " says that it has committed some");
        }
    }

    /**
     * Looks up the offsets for all candidates together, since every task that was idle so far is one. Either empty
     * inputs or empty internal partitions clear a candidate, so it need not wait for a leader of the others.
     *
     * @return the changelog partitions that were left out because they did not respond
     */
    private Set<TopicPartition> requireUnwritten(List<Uncommitted> candidates) {
        Set<TopicPartition> internal = union(candidates, Uncommitted::internal);
        if (internal.isEmpty()) {
            return Set.of();
        }
        var internalLookup = BoundedLookup.send(
                log.blockingCalls(), () -> log.topics().requestOffsets(internal, OffsetQuery.STABLE));
        var inputEnds = log.topics().requestOffsets(union(candidates, Uncommitted::inputs), OffsetQuery.END);
        var internalEnds = await(internalLookup);
        var changelogEnds = Maps.filterKeys(internalEnds, partition -> !inputEnds.containsKey(partition));
        await(all(changelogEnds).completeOnTimeout(Map.of(), CHANGELOG_WAIT_MS, TimeUnit.MILLISECONDS));
        Set<TopicPartition> silent = Set.copyOf(
                Maps.filterValues(changelogEnds, end -> !end.isDone()).keySet());
        for (Uncommitted candidate : candidates) {
            var written = all(Maps.filterKeys(internalEnds, Sets.difference(candidate.internal(), silent)::contains));
            var read = all(Maps.filterKeys(inputEnds, candidate.inputs()::contains));
            if (await(written.applyToEither(read, Map::values)).stream().anyMatch(end -> end > 0)) {
                requireUnwritten(await(read), Maps.filterValues(await(written), end -> end > 0));
            }
        }
        return silent;
    }

    private void requireUnwritten(Uncommitted task) {
        requireUnwritten(
                log.topics().endOffsets(task.inputs()),
                Maps.filterValues(log.topics().stableOffsets(task.internal()), end -> end > 0));
    }

    private static <T> T await(CompletableFuture<T> response) {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private static Set<TopicPartition> union(
            List<Uncommitted> candidates, Function<Uncommitted, Set<TopicPartition>> partitions) {
        return candidates.stream().map(partitions).flatMap(Set::stream).collect(Collectors.toSet());
    }

    private void requireUnwritten(Map<TopicPartition, Long> inputEnds, Map<TopicPartition, Long> written) {
        List<String> atRisk = inputEnds.entrySet().stream()
                .filter(input -> input.getValue() > 0 && !history.contains(input.getKey()))
                .map(input -> input.getKey().toString())
                .sorted()
                .toList();
        if (atRisk.isEmpty() || written.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> starts = log.topics().startOffsets(written.keySet());
        Optional<TopicPartition> witness = written.entrySet().stream()
                .filter(end ->
                        starts.getOrDefault(end.getKey(), 0L) > 0 || hasCommittedRecord(end.getKey(), end.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        if (witness.isPresent() && !hasOffsetsByNow(inputEnds.keySet())) {
            throw new ExpiredOffsetsException(groupId, atRisk, "the application has written " + witness.get());
        }
    }

    /**
     * Returns whether a committed record precedes the end offset. A crash during the first transaction leaves only
     * aborted ones.
     */
    private boolean hasCommittedRecord(TopicPartition partition, long endOffset) {
        return !CommittedScan.scan(log, partition, endOffset, _ -> false);
    }

    /** Checks again for committed offsets, since another instance may have made the first commit in the meantime. */
    private boolean hasOffsetsByNow(Set<TopicPartition> inputs) {
        try {
            return !log.topics().committedOffsets(groupId, inputs).isEmpty();
        } catch (UnstableOffsetCommitException beingCommitted) {
            return true;
        }
    }

    private static Set<TopicPartition> partitions(Collection<TaskInfo> tasks, Predicate<TaskTopicPartition> wanted) {
        return tasks.stream()
                .flatMap(task -> task.topicPartitions().stream())
                .filter(wanted)
                .map(TaskTopicPartition::topicPartition)
                .collect(Collectors.toSet());
    }

    /** Input partitions without committed offsets, and the internal partitions that processing them writes. */
    private record Uncommitted(Set<TopicPartition> inputs, Set<TopicPartition> internal) {}
}
