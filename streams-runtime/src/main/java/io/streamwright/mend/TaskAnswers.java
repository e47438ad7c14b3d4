package io.streamwright.mend;

import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.correct.MendMark;
import io.streamwright.control.Entry;
import io.streamwright.task.input.CommittedTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What the tasks have committed about one step of a mend.
 *
 * @param marks one for each task that has answered, by its partition
 * @param offsets the sum of the application's offsets
 */
record TaskAnswers(Map<Integer, MendMark> marks, long offsets) {
    static TaskAnswers read(ApplicationLog application, Entry.Mend request) {
        Map<TopicPartition, OffsetAndMetadata> committed = application.offsets();
        Map<Integer, MendMark> marks = new HashMap<>();
        committed.forEach((input, offset) -> MendMark.in(
                        CommittedTime.decode(offset.metadata()).saved(), MendMark.OF_COMMAND)
                .filter(mark -> mark.stepId() == request.stepId())
                .ifPresent(mark -> marks.put(input.partition(), mark)));
        return new TaskAnswers(
                marks,
                committed.values().stream().mapToLong(OffsetAndMetadata::offset).sum());
    }

    boolean areAll(MendMark.State state) {
        return areComplete() && count(state) == marks.size();
    }

    boolean areComplete() {
        return !marks.isEmpty() && marks.values().stream().allMatch(mark -> mark.tasks() <= marks.size());
    }

    private long count(MendMark.State state) {
        return marks.values().stream().filter(mark -> mark.state() == state).count();
    }

    long keys() {
        return marks.values().stream().mapToLong(MendMark::keys).sum();
    }

    long failures() {
        return marks.values().stream().mapToLong(MendMark::failures).sum();
    }

    /** Returns a value that changes for as long as the step advances. Input counts only while a task waits for it. */
    Object progress() {
        return List.of(
                marks.size(), count(MendMark.State.SENT), keys(), count(MendMark.State.WAITING) > 0 ? offsets : 0);
    }

    @Override
    public String toString() {
        if (!areComplete()) {
            return marks.isEmpty() ? "no task has answered yet" : "only " + marks.size() + " tasks have answered yet";
        }
        long estimate =
                marks.values().stream().mapToLong(MendMark::estimatedKeys).sum();
        return count(MendMark.State.WAITING) > 0
                ? count(MendMark.State.WAITING) + " tasks wait for earlier input, or for the end of a fill or drain"
                : "the tasks have passed " + keys() + (estimate > keys() ? " of about " + estimate : "") + " keys";
    }
}
