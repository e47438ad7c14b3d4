package io.streamwright.task.input;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Marks the offsets of a shadow's task once it has passed over records that the log no longer had. Confined to the task's thread. */
public final class LossMark implements OffsetKeeper {
    private static final String NAME = "shadow/lost-input";

    private final TaskInputs inputs;
    private final Orders.Source orders;
    private boolean isCommitted;

    public LossMark(TaskInputs inputs, Orders.Source orders) {
        this.inputs = inputs;
        this.orders = orders;
    }

    public static boolean isIn(OffsetAndMetadata offset) {
        return CommittedTime.decode(offset.metadata()).saved().get(NAME) != OffsetValues.NONE;
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if ((isCommitted || inputs.lostOffsets() > 0) && orders.latest().writesCopies()) {
            saved.put(NAME, 1);
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        isCommitted = committed.get(NAME) != OffsetValues.NONE;
    }
}
