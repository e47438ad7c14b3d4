package io.streamwright.task.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.LogAdmin;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddedPartitionsTest {
    private static final Map<String, Integer> COUNTS = Map.of("in", 1);

    private int descriptions;

    @ParameterizedTest
    @CsvSource({"0, 20", "1, 20", "2, 40", "100, 120"})
    void minuteOfReadings_describesTheTopicsAsOftenAsTimeAdvances(int eventMsPerMs, int expected) {
        LogAdmin topics = Reflection.newProxy(LogAdmin.class, (proxy, method, arguments) -> {
            descriptions++;
            return COUNTS;
        });
        var added = new AddedPartitions(topics, () -> {});

        for (long nowMs = 0; nowMs < 60_000; nowMs += 100) {
            var times = Map.of(new TopicPartition("in", 0), eventMsPerMs * nowMs);
            assertThat(added.check(COUNTS, times, nowMs)).isEmpty();
        }

        assertThat(descriptions).isEqualTo(expected);
    }
}
