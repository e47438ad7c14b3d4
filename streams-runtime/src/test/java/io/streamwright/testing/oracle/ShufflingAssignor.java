package io.streamwright.testing.oracle;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.TaskAssignor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** Places tasks at random, and elsewhere whenever a counter in the settings has changed. */
public final class ShufflingAssignor implements TaskAssignor {
    static final String COUNTER = "shuffles";

    private AtomicInteger shuffles;

    @Override
    public void configure(Map<String, ?> configs) {
        shuffles = (AtomicInteger) configs.get(COUNTER);
    }

    @Override
    public TaskAssignment assign(ApplicationState application) {
        List<KafkaStreamsAssignment> assignments = application.kafkaStreamsStates(false).keySet().stream()
                .sorted()
                .map(process -> KafkaStreamsAssignment.of(process, Set.of()))
                .toList();
        var random = new SplittableRandom(shuffles.get());
        for (TaskId task : new TreeSet<>(application.allTasks().keySet())) {
            assignments
                    .get(random.nextInt(assignments.size()))
                    .assignTask(new AssignedTask(task, AssignedTask.Type.ACTIVE));
        }
        return new TaskAssignment(assignments);
    }
}
