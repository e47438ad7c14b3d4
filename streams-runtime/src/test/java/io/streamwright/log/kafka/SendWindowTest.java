package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.junit.jupiter.api.Test;

final class SendWindowTest {
    private final SendWindow window = new SendWindow(100, 1);
    private final CompletableFuture<String> first = new CompletableFuture<>();

    @Test
    void windowFullOfUnacknowledgedRecords_timesOut() {
        window.sent(50, first);
        window.sent(49, new CompletableFuture<>());

        assertThatThrownBy(() -> window.sent(1, new CompletableFuture<>()))
                .isInstanceOf(BufferExhaustedException.class);
    }

    @Test
    void acknowledgement_makesRoom() {
        window.sent(50, first);
        first.complete("acknowledged");

        assertThatCode(() -> window.sent(50, new CompletableFuture<>())).doesNotThrowAnyException();
    }

    @Test
    void abortedRecord_doesNotFailTheNextTransaction() {
        window.sent(50, first);
        first.completeExceptionally(new TransactionAbortedException());
        window.reset();

        assertThatCode(() -> window.sent(50, new CompletableFuture<>())).doesNotThrowAnyException();
    }
}
