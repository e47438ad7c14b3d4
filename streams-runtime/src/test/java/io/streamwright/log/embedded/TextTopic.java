package io.streamwright.log.embedded;

import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic of strings with one partition. */
final class TextTopic {
    static final TopicSpec SPEC = new TopicSpec("text", 1, Map.of());
    static final TopicPartition PARTITION = new TopicPartition(SPEC.name(), 0);

    private TextTopic() {}

    static TopicWriter<String, String> writer(EngineLog log, String id) {
        return TopicWriter.open(log, SPEC.name(), new StringSerializer(), new StringSerializer(), id);
    }

    static TopicReader<String, String> reader(EngineLog log) {
        return TopicReader.open(log, SPEC.name(), new StringDeserializer(), new StringDeserializer());
    }

    static void commit(TopicWriter<String, String> writer, String value) {
        writer.write(null, value);
        writer.commit();
    }

    static List<String> values(TopicReader<String, String> reader) {
        List<String> values = new ArrayList<>();
        reader.readAll().forEach(record -> values.add(record.value()));
        return values;
    }
}
