package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.DelayingProxy;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a first start costs in round trips. */
@Tag("broker")
final class StartRequestsTest extends RestoreFixture {
    /** Each takes one or two round trips. */
    private static final int MAX_CALLS_IN_SEQUENCE = 31;

    private final String output = id + "-out";

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void firstStart_waitsForAFixedNumberOfAdminCalls(int stores) {
        connectTo(KafkaBroker.shared().address());
        var clients = new Recording();
        try (var app = new StreamsApp(chain(stores), settings("disk"), clients, Time.SYSTEM)) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> !harness.read(output).isEmpty());
        }

        assertThat(clients.calls.stream().map(Call::what)).hasSizeBetween(1, MAX_CALLS_IN_SEQUENCE);
    }

    @Test
    @LongRuns.Only
    void distantBroker_getsFurtherAdminClientsUntilTheClose() throws IOException {
        int port = FreePorts.next();
        try (var proxy = new DelayingProxy(port);
                KafkaBroker broker = KafkaBroker.start(
                        Map.of(
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,DISTANT:PLAINTEXT",
                                "advertised.listeners",
                                "DISTANT://127.0.0.1:" + proxy.port()),
                        "DISTANT://127.0.0.1:" + port)) {
            connectTo(broker.address());
            proxy.delay(Duration.ofMillis(100));
            try (var app =
                    new StreamsApp(chain(2), settings("disk", "bootstrap.servers", "127.0.0.1:" + proxy.port()))) {
                app.start();

                await().atMost(Duration.ofMinutes(2))
                        .until(() -> harness.read(output).equals(List.of("a=1@0")));
                assertThat(threads()).anyMatch(name -> name.endsWith("-admin-3"));
            }
            await().atMost(AppHarness.LONG).until(() -> threads().noneMatch(name -> name.contains("-admin")));
            closeLog();
        }
    }

    private Stream<String> threads() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).filter(name -> name.contains(id));
    }

    private void connectTo(String address) {
        connect(address);
        harness.createTopic(output, 1);
        writeOnes(1);
    }

    private Topology chain(int stores) {
        var builder = new StreamsBuilder();
        KStream<String, String> values = builder.stream(input);
        for (int store = 0; store < stores; store++) {
            values = values.repartition()
                    .groupByKey()
                    .reduce(String::concat, Materialized.as(Stores.inMemoryKeyValueStore("store-" + store)))
                    .toStream();
        }
        values.to(output);
        return builder.build();
    }

    /** A call that is repeated from the same place is equal to the first. */
    private record Call(String what, List<StackTraceElement> stack) {
        /** Whether these are called depends on how fast the broker is. */
        private static final Set<String> WAITS = Set.of("pollUntil", "listBrokers", "requireExisting", "advice");

        /** The steps of the start, the recording of the deployment in the rebalance, and the opening of one producer. */
        boolean isAwaited() {
            return Collections.disjoint(
                            WAITS,
                            stack.stream().map(StackTraceElement::getMethodName).toList())
                    && (isIn("InstanceStart", "run")
                            || isIn("DeploymentCheck", "record")
                            || (isIn("KafkaLogClient", "openSharedWriter")
                                    && Thread.currentThread().getName().endsWith("-committer-0")));
        }

        private boolean isIn(String type, String method) {
            return stack.stream()
                    .anyMatch(frame -> frame.getClassName().endsWith("." + type)
                            && frame.getMethodName().equals(method));
        }
    }

    private static final class Recording extends DefaultKafkaClientSupplier {
        private final Set<Call> calls = new CopyOnWriteArraySet<>();

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            Admin admin = super.getAdmin(config);
            return Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
                var call = new Call(
                        method.getName()
                                + (method.getName().matches(".*(Topics|Configs)") && arguments != null
                                        ? " " + arguments[0]
                                        : ""),
                        Arrays.asList(Thread.currentThread().getStackTrace()));
                if (method.getReturnType().getSimpleName().endsWith("Result") && call.isAwaited()) {
                    calls.add(call);
                }
                try {
                    return method.invoke(admin, arguments);
                } catch (InvocationTargetException failure) {
                    throw failure.getTargetException();
                }
            });
        }
    }
}
