package io.streamwright.runtime.orders;

import com.google.common.collect.Maps;
import io.streamwright.AutoOffsetReset;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorTime;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Tells a switch which inputs a task may have begun behind their first records, which a shadow reads. Confined to the task's thread. */
public final class LateStarts implements OffsetKeeper {
    private static final Set<AutoOffsetReset.Strategy> SKIPPING =
            Set.of(AutoOffsetReset.Strategy.LATEST, AutoOffsetReset.Strategy.BY_DURATION);

    private final TaskAccess task;
    private final Set<TopicPartition> inputs;

    private LateStarts(TaskAccess task, Set<TopicPartition> inputs) {
        this.task = task;
        this.inputs = Set.copyOf(inputs);
    }

    public static void connect(TaskAccess task) {
        Set<TopicPartition> inputs = Maps.filterValues(
                        task.definition().offsetResets(), policy -> SKIPPING.contains(policy.strategy()))
                .keySet();
        if (!inputs.isEmpty()) {
            task.addKeeper(new LateStarts(task, inputs));
        }
    }

    @Override
    public void save(TopicPartition input, SavedTimes saved) {
        if (task.holds(Hold.EVENT_TIME) && inputs.contains(input)) {
            saved.put(OperatorTime.LATE_START, 1);
        }
    }

    @Override
    public void restore(SavedTimes committed) {}
}
