package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.OperatorNotes;
import org.slf4j.Logger;

/** Counts the records that DSL operators drop, and logs rate-limited warnings about them. */
public final class DroppedRecords {
    private DroppedRecords() {}

    /** Drops the current record because it lacks a key or value. */
    public static void report(Logger logger, ProcessingContext context, String detail) {
        drop(logger, context, DropReason.INCOMPLETE, detail);
    }

    /** Drops the current record because it is too old. */
    public static void late(Logger logger, ProcessingContext context, String detail) {
        drop(logger, context, DropReason.LATE, detail);
    }

    /** Counts the current record as dropped by an inner join, because the table has no row for its key. */
    public static void unmatched(Logger logger, ProcessingContext context) {
        drop(logger, context, DropReason.UNMATCHED, "the joined table has no row for its key, but has unread rows");
    }

    /** Counts the current record as dropped for an {@linkplain DropReason#isIntended intended} reason. Logs nothing. */
    public static void intended(ProcessingContext context, DropReason reason) {
        if (context instanceof OperatorNotes notes) { // a ProcessorWrapper may give stateless operators its own context
            notes.dropped(reason, "");
        }
    }

    private static void drop(Logger logger, ProcessingContext context, DropReason reason, String detail) {
        long count = OperatorNotes.of(context).dropped(reason, detail);
        if (count > 0) {
            String origin = context.recordMetadata()
                    .map(record -> "topic=" + record.topic() + " partition=" + record.partition() + " offset="
                            + record.offset())
                    .orElse("it has no input record");
            logger.warn(
                    "task={} record dropped: {}; {}; {} so far at this operator, not all of them logged; {}",
                    context.taskId(),
                    detail,
                    origin,
                    count,
                    reason.remedy());
        }
    }
}
