package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogProviders;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What opening tasks costs their worker. */
@Tag("broker")
final class OpeningOnKafkaTest extends RestoreFixture {
    private static final int PARTITIONS = 8;

    private final String output = id + "-out";

    @Test
    void tasksThatStartAndRestore_makeNoLookupOnTheirWorker() throws InterruptedException {
        connect(KafkaBroker.shared().address(), PARTITIONS);
        IntStream.range(0, PARTITIONS).forEach(this::writeTo);
        var first = new Watching();
        var second = new Watching();

        runWith(first);
        runWith(second);

        assertThat(harness.read(output)).hasSize(PARTITIONS);
        assertThat(first.lookupsOnWorkers).isEmpty();
        assertThat(second.lookupsOnWorkers).isEmpty();
        assertThat(first.restoreConsumers).as("the spare one").hasValueLessThanOrEqualTo(1);
        assertThat(second.restoreConsumers).hasValueBetween(1, 2);
    }

    @Test
    void noConsumerCanBeCreated_movedTasksOfAllSubTopologiesRestore() throws InterruptedException {
        connect(KafkaBroker.shared().address(), 1);
        var builder = new StreamsBuilder();
        KStream<String, String> values = builder.stream(input);
        for (String store : List.of("first", "second", "third", "fourth")) {
            values = values.repartition()
                    .groupByKey()
                    .reduce(String::concat, Materialized.as(Stores.inMemoryKeyValueStore(store)))
                    .toStream();
        }
        values.to(output);
        var clients = new Watching();
        try (var app =
                new StreamsApp(builder.build(), settings("disk", "num.stream.threads", "1"), clients, Time.SYSTEM)) {
            writeTo(0);
            app.start();
            awaitCaughtUp(app);
            await().atMost(AppHarness.LONG).until(() -> clients.restoreConsumers.get() > 0);

            clients.resolvesNames = false;
            assertThat(app.addStreamThread()).isPresent();
            writeTo(0);

            await().atMost(AppHarness.LONG).until(() -> harness.read(output).contains("k=11111@0"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @LongRuns.Only
    void changelogWithoutALeader_delaysOnlyItsTask(boolean hasCommitted) throws Exception {
        try (KafkaBroker first = KafkaBroker.start(Map.of())) {
            connect(first.address(), 2);
            writeTo(0);
            runWith(new Watching(), "application.id", "other"); // puts the coordinators on the first broker
            try (KafkaBroker second = first.startPeer(2, Map.of());
                    Admin admin = admin()) {
                await().atMost(AppHarness.LONG)
                        .until(() -> admin.describeCluster().nodes().get().size() == 2);
                NewTopic topic = new NewTopic(changelog.topic(), Map.of(0, List.of(1), 1, List.of(2)));
                // start() must read the deployment topic, so it may not be on the second broker.
                NewTopic deployment = new NewTopic(DeploymentTopic.nameFor(id), Map.of(0, List.of(1)));
                Map<String, String> compacted = Map.of("cleanup.policy", "compact");
                admin.createTopics(Set.of(topic.configs(compacted), deployment.configs(compacted)))
                        .all()
                        .get();
                writeTo(hasCommitted ? 1 : 0);
                runWith(new Watching());
                int before = harness.read(output).size();
                second.stop();

                try (StreamsApp app =
                        app(lastValues(), "disk", "num.stream.threads", "1", "task.timeout.ms", "30000")) {
                    app.start();
                    for (int written = 1; written <= 4; written++) {
                        int expected = before + written;
                        writeTo(0);
                        await().atMost(AppHarness.LONG)
                                .until(() -> harness.read(output).size() == expected);
                    }
                    assertThat(app.state()).isEqualTo(StreamsApp.State.REBALANCING);

                    second.start();
                    awaitCaughtUp(app);
                }
            }
            closeLog();
        }
    }

    private void connect(String address, int partitions) {
        harness = new AppHarness(directory, LogProviders.installed(), address);
        harness.createTopic(input, partitions);
        harness.createTopic(output, 1);
    }

    private void writeTo(int partition) {
        int partitions = harness.log().topics().describe(input).orElseThrow().partitions();
        String key = Stream.iterate("k", shorter -> shorter + "k")
                .filter(candidate -> KeyPartitioner.partition(candidate.getBytes(UTF_8), partitions) == partition)
                .findFirst()
                .orElseThrow();
        harness.write(input, key, "1");
    }

    private Topology lastValues() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .groupByKey()
                .reduce((before, next) -> next, Materialized.as(Stores.inMemoryKeyValueStore(STORE)))
                .toStream()
                .to(output);
        return builder.build();
    }

    private void runWith(Watching clients, String... more) throws InterruptedException {
        var settings = settings("disk", more);
        settings.put("num.stream.threads", "1");
        try (var app = new StreamsApp(lastValues(), settings, clients, Time.SYSTEM)) {
            app.start();
            awaitCaughtUp(app);
        }
    }

    private static final class Watching extends DefaultKafkaClientSupplier {
        private final List<String> lookupsOnWorkers = new CopyOnWriteArrayList<>();
        private final AtomicInteger restoreConsumers = new AtomicInteger();
        private volatile boolean resolvesNames = true;
        private volatile boolean hasWorker;

        @Override
        public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
            if (callers().contains(WorkerInput.class.getName())) {
                hasWorker = true;
            }
            return super.getConsumer(config);
        }

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            Admin admin = super.getAdmin(config);
            return (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                        List<String> callers = callers();
                        // The check for deleted topics does not wait for its response.
                        if (callers.contains(Worker.class.getName())
                                && !method.getName().equals("close")
                                && callers.stream().noneMatch(name -> name.endsWith(".DeletedTopics"))) {
                            lookupsOnWorkers.add(method.getName() + " from " + callers);
                        }
                        return method.invoke(admin, arguments);
                    });
        }

        @Override
        public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
            if (!resolvesNames) {
                throw new KafkaException("no name resolves");
            }
            if (callers().contains(Worker.class.getName())) {
                lookupsOnWorkers.add("the names that a new consumer resolves");
            }
            // Standby tasks have long fetches, and the check of serdes has ended before the first worker starts.
            if (hasWorker && config.containsKey("fetch.max.wait.ms")) {
                restoreConsumers.incrementAndGet();
            }
            return super.getRestoreConsumer(config);
        }

        private static List<String> callers() {
            return StackWalker.getInstance()
                    .walk(frames ->
                            frames.map(StackWalker.StackFrame::getClassName).toList());
        }
    }
}
