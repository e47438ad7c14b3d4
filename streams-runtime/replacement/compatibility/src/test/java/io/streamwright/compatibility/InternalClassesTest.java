package io.streamwright.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.internals.DefaultErrorHandlerContext;
import org.apache.kafka.streams.errors.internals.ExceptionHandlerUtils;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.internals.ConsumedInternal;
import org.apache.kafka.streams.kstream.internals.GroupedInternal;
import org.apache.kafka.streams.kstream.internals.KTableImpl;
import org.apache.kafka.streams.kstream.internals.MaterializedInternal;
import org.apache.kafka.streams.kstream.internals.ProducedInternal;
import org.apache.kafka.streams.kstream.internals.RepartitionedInternal;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.TaskMetadataImpl;
import org.apache.kafka.streams.processor.internals.ThreadMetadataImpl;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.internals.StreamsMetadataImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses internal classes of Kafka Streams as libraries and their tests do. */
@Tag("both-libraries")
final class InternalClassesTest {
    private final Serde<String> keys = Serdes.String();
    private final Serde<Long> values = Serdes.Long();

    @Test
    void countIsCastAsInTheScalaDsl_hasItsSerdes() {
        var counts = (KTableImpl<String, ?, Long>) new StreamsBuilder()
                .stream("in", Consumed.with(keys, keys)).groupByKey().count();

        assertThat(counts.keySerde()).isSameAs(keys);
        assertThat(counts.valueSerde()).isInstanceOf(Serdes.LongSerde.class);
    }

    @Test
    void optionsOfTheDsl_canBeReadBack() {
        assertThat(new ConsumedInternal<>(
                        Consumed.with(keys, values).withName("a").withOffsetResetPolicy(AutoOffsetReset.latest())))
                .returns(
                        "LATEST",
                        consumed -> consumed.offsetResetPolicy()
                                .offsetResetStrategy()
                                .name())
                .returns(keys, ConsumedInternal::keySerde)
                .returns(values.deserializer(), ConsumedInternal::valueDeserializer)
                .returns("a", ConsumedInternal::name);
        assertThat(new ProducedInternal<>(Produced.with(keys, values).withName("b")))
                .returns(values, ProducedInternal::valueSerde)
                .returns("b", ProducedInternal::name);
        assertThat(new GroupedInternal<>(Grouped.with("c", keys, values)))
                .returns(keys, GroupedInternal::keySerde)
                .returns("c", GroupedInternal::name);
        assertThat(new RepartitionedInternal<>(Repartitioned.as("d").withNumberOfPartitions(3)))
                .returns(3, RepartitionedInternal::numberOfPartitions)
                .returns("d", RepartitionedInternal::name);
        assertThat(new MaterializedInternal<>(
                        Materialized.as(Stores.inMemoryKeyValueStore("e")).withCachingDisabled()))
                .returns("e", MaterializedInternal::queryableStoreName)
                .returns(false, MaterializedInternal::cachingEnabled)
                .returns(true, MaterializedInternal::loggingEnabled);
    }

    @Test
    void metadataIsCreated_hasItsArguments() {
        var input = new TopicPartition("in", 0);
        var task = new TaskMetadataImpl(
                new TaskId(0, 0), Set.of(input), Map.of(input, 1L), Map.of(input, 2L), Optional.empty());
        var thread = new ThreadMetadataImpl(
                "name", "RUNNING", "main", "restore", "producer", "admin", Set.of(task), Set.of());
        var instance = new StreamsMetadataImpl(
                new HostInfo("localhost", 1), Set.of("active"), Set.of(input), Set.of("standby"), Set.of());

        assertThat(task.endOffsets()).containsEntry(input, 2L);
        assertThat(thread.threadState()).isEqualTo("RUNNING");
        assertThat(thread.restoreConsumerClientId()).isEqualTo("restore");
        assertThat(thread.producerClientIds()).containsExactly("producer");
        assertThat(thread.activeTasks()).containsExactly(task);
        assertThat(instance.standbyStateStoreNames()).containsExactly("standby");
        assertThat(instance.topicPartitions()).containsExactly(input);
        assertThat(instance.port()).isOne();
    }

    @Test
    void handlerBuildsADeadLetter_hasItsBytesAndTheBuiltInHeaders() {
        byte[] key = {1};
        byte[] value = {2};
        var context = new DefaultErrorHandlerContext(
                null, "in", 3, 4, new RecordHeaders().add("own", key), "node", new TaskId(0, 3), 5, null, null);
        var failure = new TimeoutException("slow");

        ProducerRecord<byte[], byte[]> letter = ExceptionHandlerUtils.maybeBuildDeadLetterQueueRecords(
                        "dead", key, value, context, failure)
                .get(0);

        assertThat(letter).isEqualTo(new ProducerRecord<>("dead", null, 5L, key, value, letter.headers()));
        assertThat(letter.headers())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .hasSize(7)
                .contains("own=\1", "__streams.errors.message=slow", "__streams.errors.offset=4");
        assertThat(ExceptionHandlerUtils.maybeBuildDeadLetterQueueRecords(null, key, value, context, failure))
                .isEmpty();
        assertThatThrownBy(() -> ExceptionHandlerUtils.buildDeadLetterQueueRecord(null, key, value, context, failure))
                .isInstanceOf(InvalidConfigurationException.class);
    }
}
