package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FaultyTopicsTest {
    private static final TopicSpec TOPIC = new TopicSpec("in", 1, Map.of());
    private static final List<TopicPartition> PARTITIONS = List.of(new TopicPartition("in", 0));

    private final FaultyLog faults = new FaultyLog();
    private final EngineLog log = faults.open("memory:faulty-topics", Map.of());
    private final LogAdmin topics = log.topics();

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void eachRequest_triggersTheFaultOfItsCall() {
        assertTriggers(LogCall.CREATE_TOPIC, () -> topics.createIfMissing(TOPIC));
        assertTriggers(LogCall.DESCRIBE_TOPIC, () -> topics.partitionCounts(List.of("in")));
        assertTriggers(LogCall.START_OFFSETS, () -> topics.startOffsets(PARTITIONS));
        assertTriggers(LogCall.START_OFFSETS, () -> topics.requestOffsets(PARTITIONS, OffsetQuery.START));
        assertTriggers(LogCall.STABLE_OFFSETS, () -> topics.stableOffsets(PARTITIONS));
        assertTriggers(LogCall.STABLE_OFFSETS, () -> topics.endOffsets(PARTITIONS));
        assertTriggers(LogCall.STABLE_OFFSETS, () -> topics.requestOffsets(PARTITIONS, OffsetQuery.END));
        assertTriggers(LogCall.COMMITTED_OFFSETS, () -> topics.committedOffsets("group", PARTITIONS));
        assertTriggers(LogCall.DELETE_RECORDS, () -> topics.deleteRecordsBefore(Map.of(PARTITIONS.get(0), 0L)));
        Fault listing = faults.at(LogCall.TOPIC_NAMES).watch();
        assertThat(topics.names()).contains("in");
        assertThat(listing.fired()).isOne();
    }

    @Test
    void errorOfTheLog_isNotWrapped() {
        topics.create(TOPIC);

        assertThatThrownBy(() -> topics.create(TOPIC)).isInstanceOf(TopicExistsException.class);
    }

    private void assertTriggers(LogCall call, Runnable request) {
        Fault fault = faults.at(call).ofTopic("in").watch();
        request.run();
        assertThat(fault.fired()).as("%s", call).isOne();
    }
}
