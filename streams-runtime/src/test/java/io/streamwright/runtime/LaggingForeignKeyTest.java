package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.streamwright.change.correct.OutputsFixture;
import io.streamwright.kstream.TableJoined;
import io.streamwright.testing.LongRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An inner foreign-key join ends with the present rows, however its internal topics lag. A step updates the order or a price, or holds back a
 * topic for some steps: all responses, or the subscriptions to product 5. Product 6 is in another partition.
 */
@Tag("slow")
final class LaggingForeignKeyTest extends OutputsFixture {
    private static final View JOINED = (orders, others) ->
            to(orders.join(others, product -> "p" + product, (product, price) -> price, TableJoined.as("join")));
    private static final Map<String, TopicPartition> HELD = Map.of(
            "subscriptions", new TopicPartition("app-join-subscription-registration-topic", 0),
            "responses", new TopicPartition("app-join-subscription-response-topic", 1));
    private static final long STEP_MS = 300;

    private final Map<String, Long> rows = new HashMap<>();

    @Test
    void rowReturnsToADeletedForeignKeyBeforeItsFormerResponse_hasNoResult() {
        deploy(build(JOINED));

        assertExactAfter(
                Splitter.on(' ').splitToList("p5=1 subscriptions=5 o=5 o=6 o= p6= responses=6 p6= p6= p5= o=5"));
    }

    @Test
    void manyRowsLeaveAForeignKeyWhoseTaskLags_eachGetsOneResult() {
        deploy(build(JOINED));
        write("others", "p5=1", "p6=2");
        write("orders", IntStream.range(0, 500).mapToObj(row -> row + "=5").toArray(String[]::new));
        app.runUntilQuiet(2_000);

        app.cluster().holdFetches(HELD.get("subscriptions")::equals, 1_000);
        write("orders", IntStream.range(0, 500).mapToObj(row -> row + "=6").toArray(String[]::new));
        app.runUntilQuiet(2_000);

        assertThat(app.read("out")).filteredOn(result -> result.value() == 2).hasSize(500);
    }

    @Test
    @LongRuns.Only
    void randomSteps_leaveThePresentResults() {
        var random = new Random(LongRuns.seed(1));
        List<String> steps = List.of("o=5", "o=5", "o=6", "o=", "p5=1", "p5=", "p6=2", "p6=");
        deploy(build(JOINED));

        for (int round = 0; round < 2_000; round++) {
            List<String> script = new ArrayList<>(List.of("p5=1", "subscriptions=" + random.nextInt(4, 8)));
            random.ints(10, 0, steps.size()).mapToObj(steps::get).forEach(script::add);
            script.add(random.nextInt(5, 9), "responses=8");
            assertExactAfter(script);
        }
    }

    private void assertExactAfter(List<String> steps) {
        for (String step : steps) {
            List<String> parts = Splitter.on('=').splitToList(step);
            String key = parts.get(0);
            if (HELD.containsKey(key)) {
                app.cluster().holdFetches(HELD.get(key)::equals, STEP_MS * Long.parseLong(parts.get(1)));
            } else {
                write(key.equals("o") ? "orders" : "others", step);
                rows.compute(key, (any, former) -> Longs.tryParse(parts.get(1)));
                app.runFor(STEP_MS);
            }
        }
        app.runUntilQuiet(2_000);

        assertThat(table().get("o")).as("after %s", steps).isEqualTo(rows.get("p" + rows.get("o")));
    }
}
