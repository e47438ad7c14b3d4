package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.LongRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The name in {@code bootstrap.servers} fails after the start. The instances run in a process with a hosts file of its own. */
@Tag("broker")
@Tag("process")
final class LostBootstrapTest {
    private static final String NAME = "bootstrap.test";
    private static final String LOCALHOST = "127.0.0.1 localhost\n";

    @TempDir
    private Path directory;

    @Test
    void nameStopsResolving_arrivingTaskIsRestored() throws Exception {
        run("use_all_dns_ips", "");
    }

    @Test
    @LongRuns.Only
    void canonicalNameStopsResolving_arrivingTaskIsRestored() throws Exception {
        run("resolve_canonical_bootstrap_servers_only", "");
    }

    @Test
    @LongRuns.Only
    void bootstrapBrokerIsGone_arrivingTaskIsRestored() throws Exception {
        run("use_all_dns_ips", "127.0.0.2 " + NAME);
    }

    private void run(String lookup, String laterEntry) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), LOCALHOST + "127.0.0.1 " + NAME);
        ProcessBuilder prepared = JavaProcess.prepare(
                directory, Instances.class, KafkaBroker.shared().address(), directory.toString(), lookup, laterEntry);
        prepared.command().addAll(1, List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=0"));
        Path output = directory.resolve("output");
        Process process = prepared.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(AppHarness.LONG.multipliedBy(4));
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Moves a task with state to an instance that needs a new worker, restore consumer and producer for it. */
    static final class Instances {
        private Instances() {}

        public static void main(String[] arguments) throws Exception {
            String id = "bootstrap-" + UUID.randomUUID();
            Path directory = Path.of(arguments[1]);
            var builder = new StreamsBuilder();
            builder.<String, String>stream(id)
                    .groupByKey()
                    .reduce(String::concat)
                    .toStream()
                    .to(id + "-out");
            Topology topology = builder.build();
            try (var harness = new AppHarness(directory.resolve("first"), LogProviders.installed(), arguments[0])) {
                harness.createTopic(id, 1);
                harness.createTopic(id + "-out", 1);
                Properties byName = harness.settings("application.id", id, "transaction.scope", "task");
                byName.put("bootstrap.servers", arguments[0].replace("127.0.0.1", NAME));
                byName.put("client.dns.lookup", arguments[2]);
                byName.put("state.dir", directory.resolve("second").toString());
                try (StreamsApp second = harness.app(topology, byName)) {
                    try (StreamsApp first = harness.app(topology, harness.settings("application.id", id))) {
                        harness.write(id, "key", "a");
                        first.start();
                        assertThat(first.awaitCaughtUp(AppHarness.LONG)).isTrue();
                        second.start();
                        await().atMost(AppHarness.LONG).until(second::state, StreamsApp.State.RUNNING::equals);
                        Files.writeString(directory.resolve("hosts"), LOCALHOST + arguments[3]);
                        assertThat(second.addStreamThread()).isPresent();
                    }

                    harness.write(id, "key", "b");

                    await().atMost(AppHarness.LONG)
                            .until(() -> harness.read(id + "-out"), List.of("key=a@0", "key=ab@0")::equals);
                }
            }
        }
    }
}
