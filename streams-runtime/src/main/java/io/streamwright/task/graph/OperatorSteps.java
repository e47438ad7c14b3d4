package io.streamwright.task.graph;

import io.streamwright.log.client.HeldRecord;
import io.streamwright.loop.Nonces;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.SourceRecord;
import io.streamwright.transaction.LogCallFailedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a task's {@link BackgroundWork}, each like an input record. Confined to the task's thread. */
public final class OperatorSteps {
    private final TaskContext task;
    private final RecordFaults faults;
    private final WorkUnits units;

    public OperatorSteps(TaskContext task, RecordFaults faults) {
        this.task = task;
        this.faults = faults;
        this.units = new WorkUnits(task, faults);
    }

    /** Runs one step within the open transaction, and returns whether there was one. */
    public boolean runNext() {
        return task.work().step(this::runNextOf);
    }

    private boolean runNextOf(GraphNode node, OperatorWork work) {
        task.cursor().enterWithoutRecord(task.workTimeMs());
        task.cursor().moveTo(node);
        OperatorWork.Step step;
        try {
            step = poll(node, work);
        } catch (LogCallFailedException classified) {
            throw classified.thrownIn(PoisonSearch.NO_RECORD); // in particular, not the one that was taken last
        }
        if (step != null) {
            run(step, node);
        }
        task.cursor().moveTo(null);
        return step != null;
    }

    private OperatorWork.@Nullable Step poll(GraphNode node, OperatorWork work) {
        try {
            return work.poll();
        } catch (LogCallFailedException classified) {
            throw classified;
        } catch (Exception e) { // a call that starts deserializes its record
            faults.classify(task.faultContext(node), e);
            throw e;
        }
    }

    void run(OperatorWork.Step step, GraphNode node) {
        RawInput input = step.input();
        if (input == null) {
            task.cursor().enterWithoutRecord(step.timestamp());
            task.cursor().moveTo(node);
            task.cursor().held(step.held());
            node.time().received(step.timestamp());
        } else {
            task.work().countResult();
            task.cursor().enterRecord(input.partition(), TaskContext.asRecord(input), step.timestamp());
            if (input.isDerived()) {
                enterDerived(input, step.timestamp());
            }
        }
        Supplier<HeldResult> held = step.held();
        HeldResult row = held == null ? null : held.get();
        Derivation derivation = step.derivation();
        if (derivation == null) {
            long ofId = step.id().hashCode();
            derivation = new Derivation(
                    Nonces.next(),
                    row == null ? ofId : HeldRecord.pathIn(row.headers()).orElse(ofId));
        }
        Supplier<byte[]> pending = step.pending();
        task.cursor()
                .unit(new Derivations.Unit(
                        derivation, pending == null ? null : () -> new CalledRecord(node.name(), pending.get())));
        // After a rewind, the name of an uncommitted timer may go to another one.
        Object id = List.of(node.name(), step.id(), row == null ? 0L : row.valueHash());
        task.setbacks().search().takeStep(id, input != null);
        Exception failure = step.failure();
        Runnable action = failure == null
                ? step.action()
                : () -> faults.askProcessingHandler(task.faultContext(node), step.record(), failure);
        units.runAt(node, () -> id, step.record(), true, action);
    }

    private void enterDerived(RawInput input, long stepMs) {
        long timestamp = input.timestamp() == RawInput.DERIVED ? stepMs : input.timestamp();
        Cursor cursor = task.cursor();
        cursor.held(() ->
                new HeldResult(new byte[0], input.key(), input.value(), timestamp, input.headers(), Optional.empty()));
        HeldRecord.markedIn(input.headers()).ifPresent(held -> cursor.elsewhere(new Cursor.Elsewhere(originOf(held))));
    }

    /** Returns the position of a record that has waited in a store, if the store has kept it. */
    static Optional<RecordMetadata> originOf(HeldRecord held) {
        return Optional.ofNullable(held.source())
                .filter(_ -> held.offset() >= 0)
                .map(source -> new SourceRecord(source, held.offset()));
    }
}
