package io.streamwright.dsl.operator;

import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkDefinition;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Leaves the values of a topic as bytes, which its sinks deserialize. */
public record SinkValues(List<SinkDefinition<?, ?>> sinks) implements Deserializer<byte[]>, HeldData.OfTopic {
    @Override
    public byte[] deserialize(String topic, byte[] data) {
        return data;
    }

    @Override
    public HeldData held(@Nullable Serde<?> keys) {
        return sinks.size() == 1
                ? HeldData.of(
                        RowKind.RECORDS,
                        sinks.getFirst().keySerde(),
                        sinks.getFirst().valueSerde())
                : new HeldData(
                        RowKind.SINKS,
                        sinks.stream()
                                .collect(Collectors.toMap(
                                        SinkDefinition::name,
                                        sink -> new HeldData.Part(sink.keySerde(), sink.valueSerde()))));
    }
}
