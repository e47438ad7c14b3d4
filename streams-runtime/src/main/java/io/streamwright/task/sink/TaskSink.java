package io.streamwright.task.sink;

import com.google.common.collect.Iterables;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.rollback.TransactionalState;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects a task's commits to the {@link SinkDelivery} that it runs, if it runs one.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskSink implements TransactionalState {
    /** In the offset metadata: all records below this offset are written, or were skipped by a handler. */
    private static final String SETTLED_BELOW = "sink-settled-below";

    private final TaskInputs inputs;
    private final Runnable requestCommit;

    private @Nullable SinkDelivery<?, ?> delivery;
    private long settledBelow;

    /** The sink's position when the last commit began. It outlasts a rewind, so that each write is progress only once. */
    private long sealedSinkOffset;

    private boolean needsCommit;
    private boolean awaitsSealedCommit;
    private boolean sealedWhileStalled;

    public TaskSink(TaskInputs inputs, Runnable requestCommit) {
        this.inputs = inputs;
        this.requestCommit = requestCommit;
    }

    public boolean isPresent() {
        return delivery != null;
    }

    void attach(SinkDelivery<?, ?> current) {
        delivery = current;
    }

    InputQueue queue() {
        return Iterables.getOnlyElement(inputs.queues().all());
    }

    PartitionLookups lookups() {
        return inputs.lookups();
    }

    /** Returns the offset to commit for an input, which never exceeds the position of the sink. */
    public long offsetOf(InputQueue queue) {
        return delivery == null ? queue.consumedOffset() : Math.min(queue.consumedOffset(), delivery.writtenBelow());
    }

    void readFrom(long offset) {
        inputs.seek(queue(), offset, queue().partitionTime());
    }

    long settledBelow() {
        return settledBelow;
    }

    /** Notes in the open transaction that the first unwritten record is skipped. */
    void skip(long offset) {
        settledBelow = offset + 1;
        commitBeforeWriting();
    }

    /** Makes {@link #mayWrite} false until the open transaction has committed. */
    void commitBeforeWriting() {
        needsCommit = true;
        requestCommit.run();
    }

    boolean mayWrite() {
        return !needsCommit && !awaitsSealedCommit;
    }

    public void save(SavedTimes saved) {
        if (delivery != null && settledBelow > offsetOf(queue())) {
            saved.put(SETTLED_BELOW, settledBelow);
        }
    }

    public void restore(SavedTimes saved) {
        settledBelow = saved.get(SETTLED_BELOW, 0);
    }

    /** Returns whether the last commit left records waiting for a sink that has written nothing since the commit before. */
    public boolean wasStalled() {
        return sealedWhileStalled;
    }

    @Override
    public void sealed() {
        awaitsSealedCommit = needsCommit;
        needsCommit = false;
        long before = sealedSinkOffset;
        sealedSinkOffset = delivery == null ? before : delivery.sinkOffset().orElse(before);
        sealedWhileStalled = delivery != null
                && sealedSinkOffset <= before
                && (delivery.isBusy()
                        || queue().size() > 0
                        || !inputs.lag(queue()).equals(OptionalLong.of(0)));
    }

    @Override
    public void committed() {
        awaitsSealedCommit = false;
    }

    @Override
    public void rewound() {
        needsCommit = false;
        awaitsSealedCommit = false;
    }
}
