package io.streamwright.task.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task's input is recreated after something else has failed. */
final class InputTopicIdsTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);

    private final InputQueue queue = new InputQueue(INPUT, null);
    private EngineLog log;
    private TaskInputs inputs;
    private boolean failsToDescribe;

    @BeforeEach
    void openTask(@TempDir Path directory) {
        log = LogProviders.open("embedded:" + directory, Map.of());
        create();
        var lookups = new PartitionLookups(Proxies.mapping(EngineLog.class, log, "topics", this::failing));
        inputs = new TaskInputs(
                new TaskId(0, 0),
                new InputQueues(List.of(queue), 0),
                () -> new GapFinder(gap -> {}, Clock.system()),
                new StartOffsets(lookups, Map.of(), partition -> {}, Clock.system()),
                new NoReader(lookups),
                100);
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void rewindComesBetweenAnOutOfRangeErrorAndItsReset_nextFetchFromTheNewTopicIsRefused() {
        fetch(0, 10);
        recreate();
        inputs.outOfRange(INPUT, 10, OptionalInt.empty());

        inputs.rewind(queue, 5, -1);
        fetch(5, 30);

        assertThatThrownBy(inputs::skipGaps).hasMessageContaining("deleted and recreated");
    }

    @Test
    void idIsUnknownAtTheOpening_taskDoesNotOpenAtItsOffset() {
        var committed = Map.of(INPUT, new OffsetAndMetadata(10));
        failsToDescribe = true;

        assertThat(inputs.prepare(Set.of(INPUT), committed)).isDone();

        assertThatThrownBy(() -> inputs.topicIds().rewind(committed)).hasMessageContaining("no broker responds");
    }

    @Test
    void idIsUnknownAtTheLastFetch_isLookedUpWhileIdle() {
        failsToDescribe = true;
        fetch(0, 10);
        failsToDescribe = false;
        inputs.skipGaps();

        recreate();
        inputs.outOfRange(INPUT, 10, OptionalInt.empty());
        fetch(10, 30);

        assertThatThrownBy(inputs::skipGaps).hasMessageContaining("deleted and recreated");
    }

    private void fetch(long from, long next) {
        inputs.seek(queue, from, -1);
        inputs.add(new FetchedRecords(INPUT, List.of(), next), Long.MAX_VALUE);
    }

    private void recreate() {
        log.topics().delete(INPUT.topic());
        create();
    }

    private void create() {
        log.topics().create(new TopicSpec(INPUT.topic(), 1, Map.of()));
    }

    private LogAdmin failing(LogAdmin topics) {
        return Proxies.around(LogAdmin.class, topics, (method, arguments, call) -> {
            if (failsToDescribe && method.equals("topicIds")) {
                throw new TimeoutException("no broker responds");
            }
            return call.get();
        });
    }

    private record NoReader(PartitionLookups lookups) implements TaskInput {
        @Override
        public void seek(TopicPartition partition, long offset) {}

        @Override
        public OptionalLong lag(TopicPartition partition) {
            return OptionalLong.of(0);
        }
    }
}
