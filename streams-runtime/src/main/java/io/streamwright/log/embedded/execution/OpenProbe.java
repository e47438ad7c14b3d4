package io.streamwright.log.embedded.execution;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A no-op request whose response signals that recovery has finished. */
public record OpenProbe(CompletableFuture<@Nullable Void> reply) implements LogRequest {

    @Override
    public void execute(ProtocolExecutor log) {
        log.groupCommit().reply(this, () -> reply.complete(null));
    }

    @Override
    public void fail(KafkaException failure) {
        reply.completeExceptionally(failure);
    }
}
