package io.streamwright.task.input;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.Futures;
import io.streamwright.log.client.EngineLog;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Decides how long a task's offset metadata may be. Kafka Streams reads only its uncompacted form, so
 * a task uses all the room that the log has, if that form has a chance to fit.
 *
 * <p>Thread-safe. The log is asked once, in the background, when the first task that depends on time opens.
 */
public final class MetadataLimit {
    private final Supplier<Future<OptionalInt>> ofLog;

    public MetadataLimit(EngineLog log) {
        this.ofLog =
                Suppliers.memoize(() -> Futures.submit(log.topics()::maxOffsetMetadataLength, log.blockingCalls()));
    }

    /** Returns a live view of the number of characters for a task with the given table. */
    public IntSupplier forTask(TimeTable table) {
        if (table.size() == 0) {
            return () -> CommittedTime.SAFE_LENGTH;
        }
        Future<OptionalInt> answer = ofLog.get();
        return () -> {
            int length = answer.isDone()
                    ? Math.min(
                            CommittedTime.USUAL_LENGTH,
                            Futures.getUnchecked(answer).orElse(0))
                    : 0;
            return CommittedTime.fitsByName(table, length)
                    ? Math.max(length, CommittedTime.SAFE_LENGTH)
                    : CommittedTime.SAFE_LENGTH;
        };
    }
}
