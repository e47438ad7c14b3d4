package io.streamwright.recipe.processors;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.TopologyTestDriver;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The example of {@code docs/develop/processors.md} does what it says. */
final class ProcessorRecipesTest {
    // recipe: begin
    /** Sums each customer's cart, and emits it after 30 minutes without a new item. */
    static final class Carts extends ContextualProcessor<String, Long, String, Long> {
        static final TimerStore<String, String> TIMERS = new TimerStore<>("idle", Serdes.String(), Serdes.String());

        private KeyValueStore<String, Long> totals;
        private Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            totals = context.getStateStore("totals");
            timers = context.timers(TIMERS, this::abandon);
        }

        @Override
        public void process(Record<String, Long> item) {
            Long total = totals.get(item.key());
            totals.put(item.key(), total == null ? item.value() : total + item.value());
            timers.setInEventTime(item.key(), "abandon", item.timestamp() + 1_800_000, "");
        }

        private void abandon(Timer<String, String> timer) {
            context().forward(new Record<>(timer.key(), totals.delete(timer.key()), timer.dueMs()));
        }
    }
    // recipe: end

    @Test
    void cartWithoutANewItem_isEmittedWithItsSum() {
        StreamsBuilder builder = new StreamsBuilder();
        // recipe: begin
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("totals"), Serdes.String(), Serdes.Long()));
        builder.addStateStore(Carts.TIMERS.builder());
        builder.stream("items", Consumed.with(Serdes.String(), Serdes.Long()))
                .process(Carts::new, "totals", Carts.TIMERS.name())
                .to("abandoned", Produced.with(Serdes.String(), Serdes.Long()));
        // recipe: end

        try (var driver = new TopologyTestDriver(builder.build())) {
            var items = driver.createInputTopic("items", new StringSerializer(), new LongSerializer());
            items.pipeInput("ann", 3L, 0);
            items.pipeInput("ann", 4L, 1_000_000);
            items.pipeInput("bob", 5L, 2_800_000);

            assertThat(driver.createOutputTopic("abandoned", new StringDeserializer(), new LongDeserializer())
                            .readKeyValuesToList())
                    .containsExactly(KeyValue.pair("ann", 7L));
        }
    }
}
