package io.streamwright.log.kafka;

import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.KafkaBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
    private final List<Proxy> proxies = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    public ProxiedCluster() throws IOException {
        for (int id = 1; id <= BROKERS; id++) {
            var proxy = new Proxy();
            proxies.add(proxy);
            Map<String, String> settings = new HashMap<>(SETTINGS);
            settings.put("advertised.listeners", "PROXIED://" + proxy.address());
            String listener = "PROXIED://127.0.0.1:" + proxy.brokerPort;
            brokers.add(
                    id == 1
                            ? KafkaBroker.start(settings, listener)
                            : brokers.get(0).startPeer(id, settings, listener));
            var _ = threads.submit(proxy::accept);
        }
    }

    public String address() {
        return brokers.stream().map(KafkaBroker::address).collect(Collectors.joining(","));
    }

    public String proxiedAddress() {
        return proxies.stream().map(Proxy::address).collect(Collectors.joining(","));
    }

    /** Makes a broker's proxy forward nothing during an action. As in a broken network, its connections stay open. */
    public void cutOff(int brokerId, Runnable action) {
        Proxy proxy = proxies.get(brokerId - 1);
        proxy.mended = new CompletableFuture<>();
        try {
            action.run();
        } finally {
            proxy.mended.complete(true);
        }
    }

    @Override
    public void close() throws IOException {
        brokers.forEach(KafkaBroker::close);
        for (Proxy proxy : proxies) {
            proxy.listener.close();
        }
        threads.shutdown();
    }

    /** Its threads end with the exception of a closed socket. */
    private final class Proxy {
        private final int brokerPort = FreePorts.next();
        private final ServerSocket listener;
        private volatile CompletableFuture<Boolean> mended = CompletableFuture.completedFuture(true);

        Proxy() throws IOException {
            listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        }

        String address() {
            return "127.0.0.1:" + listener.getLocalPort();
        }

        Void accept() throws IOException {
            while (true) {
                Socket client = listener.accept();
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
                var unusedRequests = threads.submit(() -> forward(client, broker));
                var unusedResponses = threads.submit(() -> forward(broker, client));
            }
        }

        private Void forward(Socket from, Socket to) throws IOException {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                byte[] buffer = new byte[65_536];
                for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                    mended.join();
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
            return null;
        }
    }
}
