package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.testing.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator finds in the log when nothing is wrong. */
@Tag("broker")
final class HealthyLogTest extends RestoreFixture {
    private final String orders = id + "-orders";
    private final String output = id + "-out";
    private int written;

    @Test
    void twoInstancesStartTogetherRestartAndStop_noWarning() {
        connect(LogKind.KAFKA);
        harness.createTopic(orders, 4);
        harness.createTopic(output, 4);
        Queue<String> warnings = new ConcurrentLinkedQueue<>();

        Warnings.ofAll(warnings::add, this::live);

        assertThat(warnings).isEmpty();
    }

    private void live() {
        List<StreamsApp> apps = new ArrayList<>(List.of(instance(0), instance(1)));
        try {
            assertThat(apps.stream()
                            .map(app -> CompletableFuture.runAsync(app::start, start -> new Thread(start).start()))
                            .toList())
                    .allSatisfy(start -> assertThat(start).succeedsWithin(LONG));
            processAnOrder(apps);
            for (int number = 0; number < apps.size(); number++) {
                apps.get(number).close();
                apps.set(number, instance(number));
                apps.get(number).start();
                processAnOrder(apps);
            }
        } finally {
            apps.forEach(StreamsApp::close);
        }
    }

    private void processAnOrder(List<StreamsApp> apps) {
        harness.write(orders, "order" + written++, "ann");
        await().atMost(LONG)
                .until(() -> apps.stream().allMatch(app -> app.state() == StreamsApp.State.RUNNING)
                        && harness.read(output).size() == written);
    }

    private StreamsApp instance(int number) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(orders)
                .map((order, customer) -> KeyValue.pair(customer, order))
                .groupByKey()
                .reduce(String::concat, Materialized.as(STORE))
                .toStream()
                .to(output);
        return app(
                builder.build(),
                "disk-" + number,
                "client.id",
                id + "-" + number,
                "num.standby.replicas",
                "1",
                "schema.registry.url",
                "mock://orders");
    }
}
