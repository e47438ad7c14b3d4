package io.streamwright.task.input;

import com.google.common.base.Suppliers;
import io.streamwright.log.LogClient;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Decides how long a task's offset metadata may be. Kafka Streams and earlier releases read only its uncompacted form, so
 * a task uses all the room that the log has, if that form has a chance to fit.
 *
 * <p>Thread-safe. The log is asked once, in the background, when the first task that depends on time opens.
 */
public final class MetadataLimit {
    private final Supplier<CompletableFuture<OptionalInt>> ofLog;

    public MetadataLimit(LogClient log) {
        this.ofLog = Suppliers.memoize(
                () -> CompletableFuture.supplyAsync(log.topics()::maxOffsetMetadataLength, log.blockingCalls()));
    }

    /** Returns a live view of the number of characters for a task with the given table. */
    public IntSupplier forTask(TimeTable table) {
        if (table.size() == 0) {
            return () -> CommittedTime.SAFE_LENGTH;
        }
        CompletableFuture<OptionalInt> answer = ofLog.get();
        return () -> {
            int length = Math.min(CommittedTime.USUAL_LENGTH, answer.getNow(OptionalInt.empty()).orElse(0));
            return CommittedTime.fitsByName(table, length) ? Math.max(length, CommittedTime.SAFE_LENGTH) : CommittedTime.SAFE_LENGTH;
        };
    }
}
