package io.streamwright.log.kafka.faults;

import com.google.common.reflect.Reflection;
import io.streamwright.KafkaClientSupplier;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/**
 * Supplies clients whose calls can fail, as can their construction. Thread-safe.
 *
 * @param closedAdmin empty to leave admin clients unwrapped, since the log sends further requests through Kafka's own class
 */
@SuppressWarnings("unchecked") // a proxy has the type arguments of its client
record FaultyClients(KafkaClientSupplier real, FaultDraw draw, Optional<Admin> closedAdmin)
        implements KafkaClientSupplier {
    @Override
    public Admin getAdmin(Map<String, Object> config) {
        construct("admin");
        Admin admin = real.getAdmin(config);
        return closedAdmin
                .map(closed -> Reflection.newProxy(Admin.class, new FaultyAdmin(admin, closed, draw)))
                .orElse(admin);
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        String role = config.containsKey("transactional.id") ? "producer" : "plain producer";
        construct(role);
        return Reflection.newProxy(Producer.class, new FaultyProducer(real.getProducer(config), role, draw));
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        String role = config.get("group.id") == null ? "input consumer" : "member";
        construct(role);
        return faulty(real.getConsumer(config), role);
    }

    @Override
    public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
        String role = String.valueOf(config.get("client.id")).contains("heartbeat")
                ? "heartbeat consumer"
                : "restore consumer";
        construct(role);
        return faulty(real.getRestoreConsumer(config), role);
    }

    @Override
    public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
        construct("global consumer");
        return faulty(real.getGlobalConsumer(config), "global consumer");
    }

    private Consumer<byte[], byte[]> faulty(Consumer<byte[], byte[]> consumer, String role) {
        return Reflection.newProxy(Consumer.class, new FaultyConsumer(consumer, role, draw));
    }

    private void construct(String role) {
        draw.next(role + ".constructor", FaultyClient.CHANCE).ifPresent(fault -> {
            throw fault.strike(false, new KafkaException("injected: failed to construct the " + role));
        });
    }
}
