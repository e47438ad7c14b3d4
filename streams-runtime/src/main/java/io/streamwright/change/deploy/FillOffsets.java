package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TopologyAgreement;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.control.Fill;
import io.streamwright.control.RecordedFill;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.Blueprint;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Relates a {@link RecordedFill} to the committed offsets, whose metadata has the progress of its tasks. */
record FillOffsets(Map<TopicPartition, OffsetAndMetadata> committed) {
    /** Describes a fill that begins now. */
    RecordedFill begin(Fill fill, Blueprint topology, TaskLayout layout) {
        var plan = new FillPlan(topology, fill);
        Map<String, Integer> inputs = layout.inputPartitions(plan::involves);
        return new RecordedFill(fill, TopologyAgreement.markOf(topology), inputs, toolOffsets(inputs.keySet()));
    }

    private Map<TopicPartition, Long> toolOffsets(Set<String> topics) {
        return Maps.transformValues(
                Maps.filterEntries(
                        committed,
                        one -> topics.contains(one.getKey().topic())
                                && one.getValue().metadata().isEmpty()),
                OffsetAndMetadata::offset);
    }

    /** Returns whether all tasks have done their part. An input that was deleted has none. */
    boolean isFinished(RecordedFill recorded, Set<String> existingTopics) {
        return haveAllTasks(recorded, existingTopics, FillPlan::isDone);
    }

    /** Returns whether all rows for stores have at least reached their first topic. */
    boolean areRowsSent(RecordedFill recorded, Set<String> existingTopics) {
        return haveAllTasks(recorded, existingTopics, FillPlan::hasFedStores);
    }

    private boolean haveAllTasks(
            RecordedFill recorded, Set<String> existingTopics, BiPredicate<Fill, OffsetValues> state) {
        return Maps.filterKeys(recorded.inputs(), existingTopics::contains).entrySet().stream()
                .allMatch(input -> IntStream.range(0, input.getValue()).allMatch(partition -> {
                    OffsetAndMetadata offset = committed.get(new TopicPartition(input.getKey(), partition));
                    return offset != null
                            && state.test(
                                    recorded.fill(),
                                    CommittedTime.decode(offset.metadata()).saved());
                }));
    }

    /** Returns whether the tasks of a topology can go on from their progress. */
    boolean canContinue(RecordedFill recorded, Blueprint starting) {
        return recorded.topology().equals(TopologyAgreement.markOf(starting))
                && recorded.toolOffsets()
                        .entrySet()
                        .containsAll(toolOffsets(recorded.inputs().keySet()).entrySet());
    }
}
