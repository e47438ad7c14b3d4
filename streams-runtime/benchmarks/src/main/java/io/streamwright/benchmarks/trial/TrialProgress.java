package io.streamwright.benchmarks.trial;

import io.streamwright.log.client.LogAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reads from the offsets how far a trial has come. Confined to one thread. */
public final class TrialProgress {
    private static final Pattern REPARTITION =
            Pattern.compile("-(repartition|topic)$"); // the latter are of foreign-key joins

    private final String applicationId;
    private final int partitionCount;
    private final List<String> inputTopics;
    private final String outputTopic;
    private final LogAdmin topics;

    /** The end offsets that were last found committed. */
    private Map<TopicPartition, Long> reached = Map.of();

    public TrialProgress(Trial trial, LogAdmin topics) {
        this(trial.id(), trial.input().partitions(), trial.inputTopics(), trial.outputTopic(), topics);
    }

    public TrialProgress(
            String applicationId, int partitionCount, List<String> inputTopics, String outputTopic, LogAdmin topics) {
        this.applicationId = applicationId;
        this.partitionCount = partitionCount;
        this.inputTopics = inputTopics;
        this.outputTopic = outputTopic;
        this.topics = topics;
    }

    public List<TopicPartition> inputs() {
        return partitions(inputTopics.stream());
    }

    public List<TopicPartition> outputs() {
        return partitions(Stream.of(outputTopic));
    }

    /** Returns whether an earlier call has found the input and the repartition topics committed, and none has grown since. */
    public boolean hasCommitted(Map<TopicPartition, Long> inputEnds) {
        if (lag(inputEnds, committedOffsets()) > 0) {
            return false;
        }
        Map<TopicPartition, Long> ends = new HashMap<>(topics.endOffsets(repartitions()));
        ends.putAll(inputEnds);
        if (ends.equals(reached)) {
            return true;
        }
        if (lag(ends, committedOffsets()) == 0) {
            reached = ends;
        }
        return false;
    }

    /** Returns the sum of the input's committed offsets. */
    public long committedInput() {
        return inputs().stream().mapToLong(committedOffsets()).sum();
    }

    ToLongFunction<TopicPartition> committedOffsets() {
        Map<TopicPartition, OffsetAndMetadata> committed = topics.lastCommittedOffsets(applicationId);
        return partition ->
                committed.getOrDefault(partition, new OffsetAndMetadata(0)).offset();
    }

    static long lag(Map<TopicPartition, Long> ends, ToLongFunction<TopicPartition> committed) {
        return ends.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - committed.applyAsLong(end.getKey())))
                .sum();
    }

    List<TopicPartition> repartitions() {
        return partitions(topics.names().stream()
                .filter(name -> name.startsWith(applicationId + "-")
                        && REPARTITION.matcher(name).find()));
    }

    private List<TopicPartition> partitions(Stream<String> names) {
        return names.flatMap(topic ->
                        IntStream.range(0, partitionCount).mapToObj(partition -> new TopicPartition(topic, partition)))
                .toList();
    }
}
