package io.streamwright.examples.broker;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** The configuration of a single-node development broker. */
final class BrokerSettings {
    private static final String FOREVER = "-1";

    /** Settings that do not depend on ports or directories. */
    private static final Map<String, String> SINGLE_NODE = Map.ofEntries(
            Map.entry("process.roles", "broker,controller"),
            Map.entry("node.id", "1"),
            Map.entry("controller.listener.names", "CONTROLLER"),
            Map.entry("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"),
            Map.entry("offsets.topic.replication.factor", "1"),
            Map.entry("offsets.topic.num.partitions", "4"),
            Map.entry("transaction.state.log.replication.factor", "1"),
            Map.entry("transaction.state.log.min.isr", "1"),
            Map.entry("transaction.state.log.num.partitions", "4"),
            Map.entry("share.coordinator.state.topic.replication.factor", "1"),
            Map.entry("share.coordinator.state.topic.min.isr", "1"),
            // A killed broker can register again only after its old session has expired.
            Map.entry("broker.session.timeout.ms", "3000"),
            Map.entry("broker.heartbeat.interval.ms", "500"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            // Applications may use arbitrary timestamps and be rerun after a long pause.
            Map.entry("log.retention.ms", FOREVER),
            Map.entry("log.message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)),
            Map.entry("offsets.retention.minutes", Integer.toString(Integer.MAX_VALUE)),
            // Little memory, and few threads.
            Map.entry("log.cleaner.dedupe.buffer.size", "4194304"),
            Map.entry("log.index.size.max.bytes", "1048576"),
            Map.entry("num.io.threads", "4"),
            Map.entry("num.network.threads", "2"),
            Map.entry("background.threads", "2"));

    private BrokerSettings() {}

    /** Writes the settings of a broker that keeps its data in a directory, and listens on the loopback interface only. */
    static void write(Path file, Path data, int port, int controllerPort, Map<String, String> overrides)
            throws IOException {
        Properties settings = new Properties();
        settings.putAll(SINGLE_NODE);
        settings.putAll(overrides);
        settings.put("log.dirs", data.toString());
        settings.put("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:" + controllerPort);
        settings.put("controller.quorum.voters", "1@127.0.0.1:" + controllerPort);
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, "overwritten at each start");
        }
    }
}
