package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks switches of topologies with source patterns, load-first tables, global tables and calls. */
@Tag("slow")
final class PresentValuesTest extends SwitchFixture {
    private long rate = 1;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicOfAPatternComesAndGoesAfterTheSavepoint_asks(boolean shadowHasPattern) {
        Consumer<StreamsBuilder> code = builder -> sum(builder.stream(Pattern.compile("in.*")));
        startOriginal(code, 1);
        restore(save());
        original.createTopic("in2", 2);
        original.write(List.of(new ProducerRecord<>("in2", null, 1L, "a", 100L)));
        original.runFor(310_000);
        original.cluster().topics().delete("in2");
        original.runFor(310_000);
        startShadow(shadowHasPattern ? code : builder -> sum(builder.stream("in")));

        assertThat(values("out")).containsExactly(1L, 101L);
        assertAsks("present-values", "stores [sums] depend on the topics that a pattern matches");
    }

    @Test
    void storeIsBehindALoadFirstJoin_asks() {
        startBoth(builder -> sum(joined(builder, builder.stream("in"))));

        assertAsks("present-values", "stores [sums] depend on the rows of a load-first table");
    }

    @Test
    void storeIsBehindACall_asksAndContinuesTheShadowsTotalIfAccepted() {
        startBoth(builder -> sum(called(builder.stream("in")).repartition()));
        assertAsks("present-values", "stores [sums] depend on the answers to calls");

        run(tool().accepting(Set.of("present-values")));
        write(1);

        assertThat(values("out")).containsExactly(1L, 20L);
    }

    @Test
    void shadowDropsItsCallAndKeepsTheStore_asks() {
        startBoth(builder -> sum(called(builder.stream("in"))));
        shadow.stop(false);
        startShadow(builder -> sum(builder.stream("in")));

        assertAsks("present-values", "stores [sums] depend on the answers to calls");
    }

    @Test
    void customStoreIsBesideAGlobalTable_asks() {
        startBoth(pairsInACustomStore().andThen(builder -> builder.globalTable("other")));

        assertAsks("partial-state", "global tables on [other]");
    }

    @Test
    void storeIsBeforeTheJoinAndTheCalls_switchesUnasked() {
        startBoth(builder -> called(
                        called(joined(builder, sumsOf(builder.stream("in")).toStream())))
                .to("out"));

        run(tool());
        write(1);

        assertThat(values("out")).containsExactly(1L, 200L);
    }

    private void startBoth(Consumer<StreamsBuilder> code) {
        startOriginal(code, 1);
        rate = 10;
        startShadow(code);
    }

    private KStream<String, Long> called(KStream<String, Long> in) {
        return in.mapValuesAsync(
                (key, value) -> CompletableFuture.completedFuture(value * rate),
                Async.with(Serdes.String(), Serdes.Long()));
    }

    private static KStream<String, Long> joined(StreamsBuilder builder, KStream<String, Long> in) {
        return in.selectKey((key, value) -> key)
                .leftJoin(
                        builder.table(
                                "other",
                                Consumed.with(Serdes.String(), Serdes.Long()).withLoadFirst()),
                        (value, row) -> value);
    }

    private static void sum(KStream<String, Long> in) {
        in.groupByKey().reduce(Long::sum, Materialized.as("sums")).toStream().to("out");
    }
}
