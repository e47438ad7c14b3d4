package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

final class MutationQuotaTest {
    private static final int TWO_HOURS_MS = 7_200_000;

    private long elapsedMs;
    private final MutationQuota quota = new MutationQuota(new Clock() {
        @Override
        public long nowMs() {
            return elapsedMs;
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(elapsedMs);
        }

        @Override
        public void sleep(long durationMs) {
            elapsedMs += durationMs;
        }
    });

    @Test
    void quotaAdmitsOneTopicAtATime_onlyThrottledTopicsAreSentAgain() {
        List<Set<String>> requests = new ArrayList<>();

        var failures = quota.send(Set.of("0", "1", "2", "refused"), topics -> {
            requests.add(topics);
            return Maps.toMap(topics, topic -> {
                if (topic.equals("refused")) {
                    return failed(new PolicyViolationException("no"));
                }
                return elapsedMs / TWO_HOURS_MS >= Integer.parseInt(topic)
                        ? KafkaFuture.completedFuture(null)
                        : throttled(TWO_HOURS_MS);
            });
        });

        assertThat(failures).containsOnlyKeys("refused");
        assertThat(requests).containsExactly(Set.of("0", "1", "2", "refused"), Set.of("1", "2"), Set.of("2"));
    }

    @Test
    void quotaNeverAdmitsTheTopic_failsAfterAnHour() {
        var failures = quota.send(Set.of("a"), topics -> Maps.toMap(topics, topic -> throttled(600_000)));

        assertThat(failures.get("a")).isInstanceOf(ThrottlingQuotaExceededException.class);
        assertThat(Duration.ofMillis(elapsedMs)).hasMinutes(70);
    }

    private static KafkaFuture<Void> throttled(int waitMs) {
        return failed(new ThrottlingQuotaExceededException(waitMs, "later"));
    }

    private static KafkaFuture<Void> failed(ApiException failure) {
        var response = new KafkaFutureImpl<Void>();
        response.completeExceptionally(failure);
        return response;
    }
}
