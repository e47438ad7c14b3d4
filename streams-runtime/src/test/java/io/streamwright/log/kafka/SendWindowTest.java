package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.junit.jupiter.api.Test;

final class SendWindowTest {
    private final SendWindow window = SendWindow.ofProducer(100, 1);
    private final CompletableFuture<String> first = new CompletableFuture<>();

    @Test
    void windowFullOfUnacknowledgedRecords_timesOut() {
        window.sent(50, first);
        window.sent(49, new CompletableFuture<>());

        assertThatThrownBy(() -> window.sent(1, new CompletableFuture<>()))
                .isInstanceOf(BufferExhaustedException.class);
    }

    @Test
    void silentPartition_isAwaitedOncePerHalfWindow_andFailsNothing() {
        var waits = new AtomicInteger();
        var silent = new CompletableFuture<String>() {
            @Override
            public String get(long timeout, TimeUnit unit) throws TimeoutException {
                waits.incrementAndGet();
                throw new TimeoutException();
            }
        };
        SendWindow records = SendWindow.ofRecords(10);

        for (int record = 0; record < 20; record++) {
            records.sent(1, silent);
        }

        assertThat(waits).hasValue(3);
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
