package io.streamwright.change.shadow;

import com.google.common.collect.Iterables;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.DrainMark;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.Blueprint;
import org.apache.kafka.common.TopicPartition;

/**
 * Reports the {@link HeldChecksum} of a task that is at rest in the cut of a switch.
 *
 * <p>Confined to the task's thread.
 */
public record HeldRecords(TaskAccess task, Blueprint topology) implements OffsetKeeper {
    /**
     * The name of the checksum, in the metadata of the task's first input. It is 0 for the other inputs, and in an unrepeatable task, about
     * which a switch asks anyway. It is absent if a store is the user's own implementation or the rows exceed a limit.
     */
    public static final String CHECKSUM = "cut/held";

    /** The task's orders have added their entries already. */
    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (!task.holds(Hold.EVENT_TIME) || !isAtRest(saved)) {
            return;
        }
        if (saved.get(OperatorTime.UNREPEATABLE) == OffsetValues.NONE
                && input.equals(Iterables.get(task.definition().inputs().keySet(), 0))) {
            HeldChecksum.of(task, topology).ifPresent(sum -> saved.put(CHECKSUM, sum));
        } else {
            saved.put(CHECKSUM, 0);
        }
    }

    private static boolean isAtRest(OffsetValues saved) {
        return DrainMark.in(saved)
                .filter(mark -> mark.state() != DrainMark.State.BUSY)
                .isPresent();
    }

    @Override
    public void restore(OffsetValues committed) {}
}
