package io.streamwright.log.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.ManualClock;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

/** Sending a request takes all of the time for which callers wait, so none of them does. */
class BoundedLookupTest {
    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> inFlight = new ArrayDeque<>();
    private final BoundedLookup<String, Integer> lookup = new BoundedLookup<>(this::send, clock, this::respond);

    private int responses;

    @Test
    void attemptsWithoutAResponse_shareOneRequest_whoseResultIsUsedOnce() {
        assertPending("topic");
        assertPending("topic");
        assertThat(inFlight).hasSize(1);

        inFlight.remove().run();

        assertThat(lookup.get("topic")).isEqualTo(1);
        assertPending("topic");
    }

    @Test
    void lateFailure_reachesTheNextAttempt() {
        assertPending("missing");

        inFlight.remove().run();

        assertThatThrownBy(() -> lookup.get("missing")).isInstanceOf(UnknownTopicOrPartitionException.class);
    }

    @Test
    void resultThatNoAttemptTakes_expires() {
        assertPending("topic");
        inFlight.remove().run();

        clock.advanceMs(BoundedLookup.KEEP_MS);

        assertPending("topic");
    }

    private void assertPending(String topic) {
        assertThatThrownBy(() -> lookup.get(topic)).isInstanceOf(BoundedLookup.PendingException.class);
    }

    private void send(Runnable request) {
        inFlight.add(request);
        clock.advanceMs(BoundedLookup.WAIT_MS);
    }

    private int respond(String topic) {
        if (topic.equals("missing")) {
            throw new UnknownTopicOrPartitionException(topic);
        }
        return ++responses;
    }
}
