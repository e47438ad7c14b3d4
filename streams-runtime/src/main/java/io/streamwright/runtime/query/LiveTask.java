package io.streamwright.runtime.query;

import com.google.common.collect.Maps;
import io.streamwright.TaskMetadata;
import io.streamwright.processor.TaskId;
import io.streamwright.store.view.TaskView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The metadata of a task whose committed offsets advance for as long as it is open on this instance. Thread-safe. */
final class LiveTask implements TaskMetadata {
    private static final long NOT_COMMITTED = -1;

    private final LocalTask snapshot;
    private final LocalTasks tasks;
    private final Map<TopicPartition, Long> lastSeen;

    LiveTask(LocalTask snapshot, LocalTasks tasks) {
        this.snapshot = snapshot;
        this.tasks = tasks;
        this.lastSeen = new ConcurrentHashMap<>(snapshot.committedOffsets());
    }

    @Override
    public TaskId taskId() {
        return snapshot.taskId();
    }

    @Override
    public Set<TopicPartition> topicPartitions() {
        return snapshot.topicPartitions();
    }

    @Override
    public Map<TopicPartition, Long> committedOffsets() {
        tasks.view(taskId()).map(TaskView::consumed).ifPresent(lastSeen::putAll);
        return Maps.toMap(topicPartitions(), input -> lastSeen.getOrDefault(input, NOT_COMMITTED));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets() {
        return snapshot.endOffsets();
    }

    @Override
    public Optional<Long> timeCurrentIdlingStarted() {
        return snapshot.timeCurrentIdlingStarted();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LiveTask task
                && taskId().equals(task.taskId())
                && topicPartitions().equals(task.topicPartitions());
    }

    @Override
    public int hashCode() {
        return taskId().hashCode();
    }

    @Override
    public String toString() {
        return new LocalTask(taskId(), topicPartitions(), committedOffsets(), endOffsets()).toString();
    }
}
