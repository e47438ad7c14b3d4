package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Test;

/** A listing of transactions while the cluster's brokers change. */
final class AllBrokersRequestTest {
    private static final String UNKNOWN_BROKER = "Unexpected key set: [BrokerKey(brokerId=OptionalInt[2])]";

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void metadataLacksABroker_theRequestIsRepeated() {
        assertThat(listAfterFailures(2, UNKNOWN_BROKER)).isEqualTo("listed");
    }

    @Test
    void metadataKeepsLackingIt_theErrorIsRetriable() {
        assertThatThrownBy(() -> listAfterFailures(100, UNKNOWN_BROKER)).isInstanceOf(RetriableException.class);
    }

    @Test
    void otherIllegalArgument_isThrownAtOnce() {
        assertThatThrownBy(() -> listAfterFailures(1, "invalid pattern")).hasMessage("invalid pattern");
    }

    private String listAfterFailures(int failures, String message) {
        return KafkaFailures.awaitAllBrokers(() -> requests.incrementAndGet() <= failures
                ? CompletableFuture.<String>failedFuture(new IllegalArgumentException(message))
                : CompletableFuture.completedFuture("listed"));
    }
}
