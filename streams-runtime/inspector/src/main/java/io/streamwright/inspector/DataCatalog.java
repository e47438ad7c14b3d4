package io.streamwright.inspector;

import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.inspection.Inspector;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * The topics and stores that can be read. These are the application's own: its credentials may open other topics, but
 * the inspector does not.
 */
record DataCatalog(SortedMap<String, Formats> topics, List<String> stores) {
    private static final List<String> TOPIC_SETTINGS =
            List.of(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, StreamsConfig.LATE_RECORDS_TOPIC_CONFIG);

    static DataCatalog of(Inspector.Instance instance) {
        Blueprint topology = instance.topology().blueprint();
        String applicationId = instance.config().applicationId();
        SortedMap<String, Formats> topics = new TreeMap<>();
        for (SourceNode source : topology.sources()) {
            var formats =
                    new Formats(ByteFormat.of(source.keyDeserializer()), ByteFormat.of(source.valueDeserializer()));
            source.topics().forEach(topic -> topics.put(topic.resolve(applicationId), formats));
            source.pattern().stream()
                    .flatMap(pattern -> matching(pattern, instance))
                    .forEach(topic -> topics.put(topic, formats));
        }
        for (SinkNode sink : topology.sinks()) {
            var formats = new Formats(ByteFormat.of(sink.keySerializer()), ByteFormat.of(sink.valueSerializer()));
            sink.topic().ifPresent(topic -> topics.putIfAbsent(topic.resolve(applicationId), formats));
        }
        Stream.concat(
                        topology.stores().values().stream()
                                .flatMap(store -> store.changelog().stream())
                                .map(changelog -> changelog.resolve(applicationId)),
                        TOPIC_SETTINGS.stream()
                                .map(instance.config()::getString)
                                .filter(Objects::nonNull))
                .forEach(topic -> topics.putIfAbsent(topic, new Formats(ByteFormat.SERDE, ByteFormat.SERDE)));
        return new DataCatalog(
                topics, topology.stores().keySet().stream().sorted().toList());
    }

    private static Stream<String> matching(Pattern pattern, Inspector.Instance instance) {
        try {
            return instance.log().map(EngineLog::topics).stream()
                    .flatMap(topics -> topics.names().stream())
                    .filter(pattern.asMatchPredicate())
                    .toList()
                    .stream();
        } catch (KafkaException failure) {
            throw new HttpError(503, "cannot list the topics that match " + pattern + ": " + failure);
        }
    }

    /** How a topic's records are displayed unless the request says otherwise. */
    record Formats(ByteFormat key, ByteFormat value) {}
}
