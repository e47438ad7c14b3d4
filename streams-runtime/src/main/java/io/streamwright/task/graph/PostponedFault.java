package io.streamwright.task.graph;

import io.streamwright.errors.StreamsException;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.task.fault.RecordFaults;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a failure behind a stateful operator until the operator has finished its record.
 *
 * <p><b>Rule: a processor may catch the exception of {@code forward} unless that leaves state inconsistent.</b> So the exception
 * interrupts no operator with stores and no update of a table: those finish, and pass the update to their other children, before it
 * goes on. Only the failing step is then left out, as after a skip. If another table needs that very step, the task fails regardless.
 *
 * <p>Only the operators behind a user's processor or a wrapper have one. Confined to the task's thread.
 */
final class PostponedFault {
    private final RecordFaults faults;

    /** The names of the nodes whose failure makes a table miss an update of the table from which it derives. */
    private final Set<String> feedingTables;

    private boolean isProcessing;
    private @Nullable RecordFault first;

    PostponedFault(RecordFaults faults, Set<String> feedingTables) {
        this.faults = faults;
        this.feedingTables = feedingTables;
    }

    /** Gives a record to the operator, and then throws the first failure behind it. */
    void process(
            Processor<@Nullable Object, @Nullable Object, Object, Object> operator,
            Record<@Nullable Object, @Nullable Object> record) {
        RecordFault postponed;
        isProcessing = true;
        try {
            operator.process(record);
        } catch (RuntimeException later) {
            if (first == null) {
                throw later;
            }
            first.catchable(false).addSuppressed(later);
        } finally {
            isProcessing = false;
            postponed = first;
            first = null;
        }
        if (postponed != null) {
            throw postponed;
        }
    }

    /** Takes the failure of a child, and returns whether the operator may go on. */
    boolean take(RecordFault fault, String child) {
        if (!fault.wasReleased() && feedingTables.contains(child)) {
            forbidCatching(fault, "a table would miss the update that has failed in " + child);
        }
        if (!isProcessing || !faults.release(fault)) {
            return false;
        }
        if (first == null) {
            first = fault;
        }
        return true;
    }

    /** Makes a fault end the transaction whatever a processor does, and adds the reason to it. */
    static void forbidCatching(RecordFault fault, String reason) {
        if (fault.isCatchable()) {
            fault.catchable(false)
                    .addSuppressed(new StreamsException("the task fails even if a processor catches this: " + reason));
        }
    }
}
