package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

final class SerdeHeadersTest {
    @Test
    void serdeWithTheDefaultMethod_needsNoHeaders() {
        Serializer<byte[]> lambda = (topic, data) -> data;

        assertThat(SerdeHeaders.reachSerializer(lambda)).isFalse();
        assertThat(SerdeHeaders.reachSerializer(new StringSerializer())).isFalse();
        assertThat(SerdeHeaders.reachDeserializer(new LongDeserializer())).isFalse();
    }

    @Test
    void overrideInAClassSuperclassOrInterface_needsHeaders() {
        Tagging lambda = (topic, data) -> new byte[0];

        assertThat(SerdeHeaders.reachSerializer(lambda)).isTrue();
        assertThat(SerdeHeaders.reachDeserializer(new TagReader())).isTrue();
        assertThat(SerdeHeaders.reachDeserializer(new TagReader() {})).isTrue();
    }

    private interface Tagging extends Serializer<String> {
        @Override
        default byte[] serialize(String topic, Headers headers, String data) {
            headers.add("tag", new byte[0]);
            return serialize(topic, data);
        }
    }

    private static class TagReader extends StringDeserializer {
        @Override
        public String deserialize(String topic, Headers headers, byte[] data) {
            return deserialize(topic, headers.lastHeader("tag").value());
        }
    }
}
