package io.streamwright.log.kafka;

import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.DelayingProxy;
import io.streamwright.harness.broker.KafkaBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Three brokers with three replicas of everything, and Kafka's default timeouts. Each is also reachable through a proxy. */
public final class ProxiedCluster implements AutoCloseable {
    public static final int BROKERS = 3;

    private static final Map<String, String> SETTINGS = Map.of(
            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT",
            "default.replication.factor", "3",
            "offsets.topic.replication.factor", "3",
            "transaction.state.log.replication.factor", "3",
            "transaction.state.log.min.isr", "2",
            "min.insync.replicas", "2",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000",
            "broker.session.timeout.ms", "9000",
            "broker.heartbeat.interval.ms", "2000",
            "group.min.session.timeout.ms", "6000");

    private final List<KafkaBroker> brokers = new ArrayList<>();
    private final List<DelayingProxy> proxies = new ArrayList<>();

    public ProxiedCluster() throws IOException {
        for (int id = 1; id <= BROKERS; id++) {
            int port = FreePorts.next();
            var proxy = new DelayingProxy(port);
            proxies.add(proxy);
            Map<String, String> settings = new HashMap<>(SETTINGS);
            settings.put("advertised.listeners", "PROXIED://127.0.0.1:" + proxy.port());
            String listener = "PROXIED://127.0.0.1:" + port;
            brokers.add(
                    id == 1
                            ? KafkaBroker.start(settings, listener)
                            : brokers.get(0).startPeer(id, settings, listener));
        }
    }

    public String address() {
        return brokers.stream().map(KafkaBroker::address).collect(Collectors.joining(","));
    }

    public String proxiedAddress() {
        return proxies.stream().map(proxy -> "127.0.0.1:" + proxy.port()).collect(Collectors.joining(","));
    }

    /** Makes a broker's proxy forward nothing during an action. */
    public void cutOff(int brokerId, Runnable action) {
        proxies.get(brokerId - 1).cutOff(action);
    }

    @Override
    public void close() throws IOException {
        brokers.forEach(KafkaBroker::close);
        for (DelayingProxy proxy : proxies) {
            proxy.close();
        }
    }
}
