package io.streamwright;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/**
 * Creates the Kafka clients of an application, for example to add tracing. Each call must return a new client, which
 * the application closes. Called from several threads; not used on the embedded log.
 */
public interface KafkaClientSupplier {

    /** Creates the admin client. */
    default Admin getAdmin(Map<String, Object> config) {
        return Admin.create(config);
    }

    /** Creates the transactional producer of one task. */
    Producer<byte[], byte[]> getProducer(Map<String, Object> config);

    /** Creates a consumer that reads input or joins the group. */
    Consumer<byte[], byte[]> getConsumer(Map<String, Object> config);

    /** Creates a consumer that reads changelogs. */
    Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config);

    /** Creates a consumer that reads the topics of global stores. */
    Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config);
}
