package io.streamwright.task.input;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Checks in the background what the gaps in tasks' inputs have cost. Thread-safe, and never blocks. */
@FunctionalInterface
public interface GapChecks {
    void found(OffsetGap gap);

    /** Returns the gaps of a partition that its next owner must check if this process ends now. At most one is of a load, and one is not. */
    default List<OffsetGap> pendingIn(TopicPartition partition) {
        return List.of();
    }
}
