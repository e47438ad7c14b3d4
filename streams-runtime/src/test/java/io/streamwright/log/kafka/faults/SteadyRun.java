package io.streamwright.log.kafka.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsConfig;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs {@link Orders} with Kafka's own clients on a steady input, so that a fault meets transactions at every stage. Confined to one thread. */
final class SteadyRun implements AutoCloseable {
    private static final long ORDER_INTERVAL_MS = 200;
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private final FaultyCluster cluster;
    private final Orders orders;
    private final Producer<String, String> producer;
    private final ScheduledExecutorService feed = Executors.newSingleThreadScheduledExecutor();
    private final List<RestartedInstance> instances = new ArrayList<>();
    private final AtomicInteger sent = new AtomicInteger();

    /** Starts the instances, with these settings beside the serdes. */
    SteadyRun(FaultyCluster cluster, String id, int instanceCount, Map<String, Object> chosen, Path directory) {
        this.cluster = cluster;
        this.orders = new Orders(id, /* hasSourceTable= */ false);
        orders.userTopics().forEach(topic -> cluster.createTopic(topic, Orders.PARTITIONS));
        producer = new KafkaProducer<>(cluster.directSettings(), new StringSerializer(), new StringSerializer());
        for (int number = 0; number < instanceCount; number++) {
            Map<String, Object> settings = cluster.directSettings();
            settings.putAll(chosen);
            settings.put("application.id", id);
            settings.put("state.dir", directory.resolve(id + "-" + number).toString());
            settings.put("default.key.serde", Serdes.StringSerde.class);
            settings.put("default.value.serde", Serdes.StringSerde.class);
            instances.add(new RestartedInstance(() -> new StreamsApp(orders.topology(), new StreamsConfig(settings))));
        }
    }

    /** Waits until all instances run, and starts the input. */
    void begin() {
        await("the start of " + orders.id())
                .atMost(START_LIMIT)
                .until(() -> instances.stream().allMatch(each -> each.running().isPresent()));
        var _ = feed.scheduleWithFixedDelay(this::send, 0, ORDER_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** The judge reads which orders have arrived, so a send may fail. */
    private void send() {
        int number = sent.incrementAndGet();
        var _ = producer.send(new ProducerRecord<>(orders.input(), Integer.toString(number), Integer.toString(number)));
    }

    /** Ends the input. */
    void end() {
        feed.close();
        producer.close();
    }

    /** Checks that the results are exact and that no instance has stopped, and returns the number of orders. */
    int judge() {
        new OrdersJudge(cluster, orders).check(instances);
        assertThat(instances).flatExtracting(RestartedInstance::stops).isEmpty();
        int count = new CommittedRecords(cluster).of(orders.input()).size();
        assertThat(count).as("orders").isPositive();
        return count;
    }

    @Override
    public void close() {
        end();
        instances.forEach(RestartedInstance::close);
        cluster.deleteTopics(orders.id());
    }
}
