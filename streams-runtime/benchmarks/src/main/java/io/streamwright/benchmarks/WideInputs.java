package io.streamwright.benchmarks;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the backlogs of the wide benchmark to the broker. Cells with equal backlogs share their topics. Confined to one thread. */
final class WideInputs implements AutoCloseable {
    private final LogTopics topics;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Map<Backlog, List<String>> shared = new HashMap<>();

    WideInputs(String address, LogTopics topics) {
        this.topics = topics;
        Map<String, Object> settings = new HashMap<>(EngineSettings.TUNED_PRODUCER);
        settings.put("bootstrap.servers", address);
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Returns the topics that hold a cell's backlog. */
    List<String> topicsOf(String cellId, Backlog backlog) {
        if (backlog.shape() == Backlog.Shape.CLOSED_LATER) {
            return load(cellId + "-input", backlog);
        }
        return shared.computeIfAbsent(backlog, _ -> load("input" + shared.size(), backlog));
    }

    private List<String> load(String prefix, Backlog backlog) {
        List<String> names = Stream.of(prefix + "-left", prefix + "-right")
                .limit(backlog.shape().topics())
                .toList();
        names.forEach(name -> topics.create(new TopicSpec(name, backlog.partitions(), Map.of())));
        write(names, backlog, backlog.events());
        return names;
    }

    void write(List<String> names, Backlog backlog, List<Event> events) {
        for (Event event : events) {
            // A failed send fails the check.
            var _ = producer.send(new ProducerRecord<>(
                    event.isRight() ? names.getLast() : names.getFirst(),
                    backlog.partitionOf(event),
                    event.timeMs(),
                    Longs.toByteArray(event.key()),
                    backlog.valueOf(event),
                    backlog.headersOf(event)));
        }
        producer.flush();
    }

    @Override
    public void close() {
        producer.close();
    }
}
