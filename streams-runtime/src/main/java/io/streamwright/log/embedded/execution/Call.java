package io.streamwright.log.embedded.execution;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A request to run an operation, whose sender waits for the result. */
public record Call<T extends @Nullable Object>(Operation<T> operation, CompletableFuture<T> reply)
        implements LogRequest {

    /** The work of a call. It runs on the log's loop, and ends by making the call succeed or by rejecting it. */
    public interface Operation<T extends @Nullable Object> {
        void execute(ProtocolExecutor log, Call<T> call);
    }

    @Override
    public void execute(ProtocolExecutor log) {
        operation.execute(log, this);
    }

    @Override
    public void fail(KafkaException failure) {
        reply.completeExceptionally(failure);
    }

    /** Responds once the changes so far are written. */
    void succeed(ProtocolExecutor log, T result) {
        log.groupCommit().reply(this, () -> reply.complete(result));
    }

    /** Fails once the changes so far are written. */
    void reject(ProtocolExecutor log, KafkaException reason) {
        log.groupCommit().reject(this, reason);
    }
}
