package io.streamwright.runtime.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.ManualClock;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StandbyAgeTest {
    private static final Uuid TOPIC = new Uuid(1, 1);

    private final ManualClock clock = new ManualClock();
    private long position = 100;
    private CompletableFuture<StandbyAge.End> end = endAt(TOPIC, 100);
    private final StandbyAge age = new StandbyAge(() -> position, () -> end, clock);

    private static CompletableFuture<StandbyAge.End> endAt(Uuid topic, long offset) {
        return CompletableFuture.completedFuture(new StandbyAge.End(topic, offset));
    }

    private void passFiveSeconds() {
        clock.advanceMs(5_000);
        age.measure();
    }

    @BeforeEach
    void catchUp() {
        age.measure();
        assertThat(age.refusal(1)).isEmpty();
    }

    @Test
    void changelogIsIdle_standbyStaysFresh() {
        passFiveSeconds();
        assertThat(age.refusal(1)).isEmpty();
    }

    @Test
    void standbyLags_isAsOldAsTheLastEndThatItReached() {
        end = endAt(TOPIC, 101);
        passFiveSeconds();
        assertThat(age.refusal(5_000)).isEmpty();
        assertThat(age.refusal(4_999)).contains("may be 5000 ms behind, of 4999 allowed");
        position = 101;
        assertThat(age.refusal(1)).isEmpty();
    }

    @Test
    void brokerIsUnreachable_standbyAgesWithoutLag() {
        end = CompletableFuture.failedFuture(new KafkaException("unreachable"));
        passFiveSeconds();
        assertThat(age.refusal(1_000)).get().asString().contains("5000 ms", "unreachable");
    }

    @Test
    void changelogIsRecreated_itsOffsetsDoNotCount() {
        end = endAt(new Uuid(2, 2), 100);
        passFiveSeconds();
        assertThat(age.refusal(1_000)).get().asString().contains("recreated");
    }

    @Test
    void offsetsOfASourceTopicAreReset_standbyAheadOfThemIsNotFresh() {
        end = endAt(TOPIC, 3);
        passFiveSeconds();
        assertThat(age.refusal(1_000)).get().asString().contains("reset");
    }

    @Test
    void storeIsRebuilt_doesNotServe() {
        position = 0;
        assertThat(age.refusal(60_000)).contains("has not caught up with its changelog");
    }
}
