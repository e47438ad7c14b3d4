package io.streamwright.log.kafka.faults;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the inputs of {@link Orders} in transactions, with an aborted one before each. Confined to one thread. */
final class OrdersFeed implements AutoCloseable {
    private static final int ABORTED_RECORDS = 20;

    private final Orders orders;
    private final Producer<String, String> producer;
    private int written;

    /** Creates the topics, and the names of this many orders. */
    OrdersFeed(FaultyCluster cluster, Orders orders, int count) {
        this.orders = orders;
        orders.userTopics().forEach(topic -> cluster.createTopic(topic, Orders.PARTITIONS));
        Map<String, Object> settings = cluster.directSettings();
        settings.put("transactional.id", "feed." + orders.id());
        settings.put("max.in.flight.requests.per.connection", 1); // a new leader can reject only the first batch
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        for (int number = 0; number < count; number++) {
            send(orders.names(), Integer.toString(number), "name-" + number);
        }
        producer.commitTransaction();
    }

    /** Writes orders, and rows of the global table that no order needs. */
    void write(int count) {
        producer.beginTransaction();
        for (int number = 0; number < ABORTED_RECORDS; number++) {
            send(orders.input(), Integer.toString(number), "-1");
        }
        producer.flush();
        producer.abortTransaction();
        producer.beginTransaction();
        for (int end = written + count; written < end; written++) {
            send(orders.input(), Integer.toString(written), Integer.toString(written + 1));
            if (written % 4 == 0) {
                send(orders.names(), "later-" + written, "unused");
            }
        }
        producer.commitTransaction();
    }

    private void send(String topic, String key, String value) {
        var _ = producer.send(new ProducerRecord<>(topic, key, value)); // a failure prevents the commit
    }

    @Override
    public void close() {
        producer.close();
    }
}
