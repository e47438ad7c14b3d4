package io.streamwright.log.kafka.faults;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.util.concurrent.Futures;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.DelayingProxy;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.harness.broker.RefusableLogins;
import io.streamwright.log.kafka.faults.WireProxy.Fate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Two brokers with two replicas of everything. Applications log in with SASL/PLAIN, through a {@link WireProxy}, and each user has faults of its own.
 * The test has a listener without faults. Broker 1 is also the controller, and there is no authorizer. The brokers reach each other and the
 * controller through links that can be cut.
 *
 * <p>Thread-safe.
 */
final class FaultyCluster implements AutoCloseable {
    static final List<Integer> BROKER_IDS = List.of(1, 2);

    private static final Map<String, String> SETTINGS = Map.of(
            "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,FAULTY:SASL_PLAINTEXT,PEERS:PLAINTEXT,QUORUM:PLAINTEXT",
            "inter.broker.listener.name", "PEERS",
            "default.replication.factor", "2",
            "offsets.topic.replication.factor", "2",
            "transaction.state.log.replication.factor", "2",
            // Kafka's defaults, so that a busy machine fences no broker.
            "broker.session.timeout.ms", "9000",
            "broker.heartbeat.interval.ms", "2000");

    private final Path refusals = Files.createTempDirectory("streamwright-refusals-");
    private final List<KafkaBroker> brokers = new ArrayList<>();
    private final List<WireProxy> proxies = new ArrayList<>();
    private final Map<String, Function<ApiKeys, Fate>> fates = new ConcurrentHashMap<>();
    private final List<DelayingProxy> linksFromPeers = new ArrayList<>();
    private final DelayingProxy linkToController;
    private final Admin admin;

    FaultyCluster() throws IOException {
        this(Map.of());
    }

    FaultyCluster(Map<String, String> brokerSettings) throws IOException {
        int quorumPort = FreePorts.next();
        linkToController = new DelayingProxy(quorumPort);
        for (int id : BROKER_IDS) {
            int peersPort = FreePorts.next();
            linksFromPeers.add(new DelayingProxy(peersPort));
            int port = FreePorts.next();
            var proxy = new WireProxy(
                    port,
                    (user, type) ->
                            fates.getOrDefault(user, any -> Fate.DELIVERED).apply(type));
            proxies.add(proxy);
            Map<String, String> settings = new HashMap<>(SETTINGS);
            settings.putAll(RefusableLogins.brokerSettings("FAULTY", Files.createDirectory(refusalsOf(id))));
            settings.putAll(brokerSettings);
            String listeners = "FAULTY://127.0.0.1:" + port + ",PEERS://127.0.0.1:" + peersPort;
            String advertised = "FAULTY://" + proxy.address() + ",PEERS://127.0.0.1:"
                    + linksFromPeers.getLast().port();
            if (brokers.isEmpty()) {
                settings.put("controller.listener.names", "CONTROLLER,QUORUM");
                settings.put("advertised.listeners", advertised + ",QUORUM://127.0.0.1:" + linkToController.port());
                brokers.add(KafkaBroker.start(settings, listeners, "QUORUM://127.0.0.1:" + quorumPort));
            } else {
                settings.put("controller.listener.names", "QUORUM");
                settings.put("controller.quorum.voters", "1@127.0.0.1:" + linkToController.port());
                settings.put("advertised.listeners", advertised);
                brokers.add(brokers.getFirst().startPeer(id, settings, listeners));
            }
        }
        admin = Admin.create(directSettings());
    }

    private Path refusalsOf(int brokerId) {
        return refusals.resolve(Integer.toString(brokerId));
    }

    /** Returns the settings of a client that meets no faults. */
    Map<String, Object> directSettings() {
        String servers = brokers.stream().map(KafkaBroker::address).collect(Collectors.joining(","));
        return new HashMap<>(Map.of("bootstrap.servers", servers));
    }

    /** Returns the settings of an application that logs in under its id. */
    Map<String, Object> settingsOf(String user) {
        Map<String, Object> settings = new HashMap<>(RefusableLogins.clientSettings(user));
        settings.put(
                "bootstrap.servers", proxies.stream().map(WireProxy::address).collect(Collectors.joining(",")));
        settings.put("application.id", user);
        return settings;
    }

    /** Returns an admin client that meets no faults. */
    Admin admin() {
        return admin;
    }

    /** Creates a topic whose partitions are led by the brokers in turn, and waits until their leaders know it. */
    void createTopic(String name, int partitions) {
        Map<Integer, List<Integer>> replicas = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(
                        number -> number, number -> number % 2 == 0 ? BROKER_IDS : Lists.reverse(BROKER_IDS)));
        Futures.getUnchecked(
                admin.createTopics(List.of(new NewTopic(name, replicas))).all());
        await("the leaders of " + name)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> new CommittedRecords(this).endOffsets(name).size() == partitions);
    }

    Set<String> topics() {
        return Futures.getUnchecked(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    }

    /** Deletes the topics whose names contain this text. */
    void deleteTopics(String part) {
        Futures.getUnchecked(admin.deleteTopics(
                        topics().stream().filter(name -> name.contains(part)).toList())
                .all());
    }

    /** Decides from now on what happens to each request of a user. */
    void decideRequests(String user, Function<ApiKeys, Fate> fate) {
        fates.put(user, fate);
    }

    /** Makes a broker refuse a user's logins, including those that renew a session. */
    void refuseLogins(int brokerId, String user, boolean refuses) {
        try {
            Path file = refusalsOf(brokerId).resolve(user);
            if (refuses) {
                Files.writeString(file, "");
            } else {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Cuts broker 2 off from the controller during an action. It goes on serving clients with the metadata that it had. */
    void cutOffFromController(Runnable action) {
        linkToController.cutOff(action);
    }

    /** Keeps the other broker's fetches and markers from a broker during an action. */
    void cutOffFromFollowers(int brokerId, Runnable action) {
        linksFromPeers.get(brokerId - 1).cutOff(action);
    }

    void pause(int brokerId, Duration length) {
        brokers.get(brokerId - 1).pause(length);
    }

    /** Returns how many logins a broker has refused. */
    long refusedLogins(int brokerId) {
        return brokers.get(brokerId - 1).countLogLines("Invalid username or password");
    }

    @Override
    public void close() throws IOException {
        admin.close();
        brokers.forEach(KafkaBroker::close);
        linkToController.close();
        for (DelayingProxy link : linksFromPeers) {
            link.close();
        }
        for (WireProxy proxy : proxies) {
            proxy.close();
        }
        MoreFiles.deleteRecursively(refusals, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}
