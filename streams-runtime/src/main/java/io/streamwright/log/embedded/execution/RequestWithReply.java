package io.streamwright.log.embedded.execution;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A request whose sender waits for a result. */
interface RequestWithReply<T extends @Nullable Object> extends LogRequest {
    CompletableFuture<T> reply();

    @Override
    default void fail(KafkaException failure) {
        reply().completeExceptionally(failure);
    }
}
