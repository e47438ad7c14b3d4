package io.streamwright.task.graph;

import static io.streamwright.processor.PunctuationType.STREAM_TIME;
import static io.streamwright.processor.PunctuationType.WALL_CLOCK_TIME;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A schedule of a recreated processor never takes over the due time of another schedule. */
class TimersAfterRewindTest {
    private final List<String> fired = new ArrayList<>();
    private TopologyTestDriver driver;

    enum Rewind {
        ABORT,
        RESTART
    }

    @AfterEach
    void closeDriver() {
        driver.close();
    }

    @Test
    void wallClockTimerOfAnAbortedRecord_firesAfterItsOwnInterval() {
        start(orders -> {}, Orders::arm);
        pipe("a", 0);
        advance(4);

        driver.commitByHand();
        pipe("b", 0);
        driver.abort();
        driver.commitEachRecord();
        advance(5);

        assertThat(fired).containsExactly("b@9");
    }

    @Test
    void streamTimeTimerOfAnAbortedRecord_firesAtItsOwnStart() {
        start(orders -> {}, (orders, key) -> {
            if (!key.equals("tick")) {
                orders.armAt(key, orders.streamTimeSeconds() + 5);
            }
        });
        pipe("a", 0);

        driver.commitByHand();
        pipe("b", 4);
        driver.abort();
        driver.commitEachRecord();
        pipe("tick", 5);
        pipe("tick", 9);

        assertThat(fired).containsExactly("b@9");
    }

    @ParameterizedTest
    @EnumSource
    void initSchedulesATimerForEachStoredOrder_noneFiresEarly(Rewind rewind) {
        start(Orders::armStored, Orders::add);
        pipe("b", 0);
        rewind(rewind);
        advance(4);
        pipe("a", 0);

        rewind(rewind);
        advance(5);

        assertThat(fired).containsExactly("a@9", "b@9");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storedOrderIsReplacedByAnother_itsTimerIsNotInherited(boolean cancels) {
        start(Orders::armStored, (orders, key) -> {
            orders.store.delete("a");
            if (!cancels) {
                orders.add(key);
                return;
            }
            orders.timers.values().forEach(Cancellable::cancel);
            orders.store.put(key, "");
        });
        pipe("a", 0);
        rewind(Rewind.ABORT);
        advance(4);
        pipe("b", 0);

        rewind(Rewind.RESTART);
        advance(5);

        assertThat(fired).containsExactly("b@9");
    }

    @ParameterizedTest
    @EnumSource
    void periodicScheduleFollowsAChangingNumberOfTimers_continues(Rewind rewind) {
        start(
                orders -> {
                    orders.armStored();
                    orders.heartbeat(3);
                },
                Orders::add);
        advance(2);
        pipe("a", 0);

        rewind(rewind);
        advance(4);

        assertThat(fired).containsExactly("heartbeat@3", "heartbeat@6");
    }

    @ParameterizedTest
    @EnumSource
    void periodicScheduleHasTheIntervalOfTheTimers_continues(Rewind rewind) {
        start(orders -> orders.heartbeat(5), Orders::arm);
        advance(2);
        pipe("a", 0);

        rewind(rewind);
        pipe("b", 0);
        advance(5);

        assertThat(fired).containsExactly("heartbeat@5", "b@7");
    }

    @Test
    void cancellationIsRolledBack_scheduleContinues() {
        start(orders -> orders.arm("a"), (orders, key) -> {
            if (key.equals("cancel") && fired.isEmpty()) {
                fired.add("cancelled");
                orders.timers.get("a").cancel();
            }
        });
        pipe("other", 0);
        advance(4);

        driver.commitByHand();
        pipe("cancel", 0);
        driver.abort();
        driver.commitEachRecord();
        advance(1);

        assertThat(fired).containsExactly("cancelled", "a@5");
    }

    @Test
    void initSchedulesTwoStartsOnOneGrid_eachKeepsItsStart() {
        start(
                orders -> {
                    orders.armAt("early", 5);
                    orders.armAt("late", 15);
                },
                (orders, key) -> {});
        pipe("tick", 5);

        rewind(Rewind.RESTART);
        pipe("tick", 6);
        pipe("tick", 10);
        pipe("tick", 15);

        assertThat(fired).containsExactly("early@5", "early@10", "early@15", "late@15");
    }

    private void start(Consumer<Orders> onInit, BiConsumer<Orders, String> onRecord) {
        Topology topology = new Topology()
                .addSource("source", new StringDeserializer(), new StringDeserializer(), "in")
                .addProcessor("orders", () -> new Orders(onInit, onRecord), "source")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("store"), Serdes.String(), Serdes.String()),
                        "orders");
        driver = new TopologyTestDriver(topology, Instant.EPOCH);
    }

    private void pipe(String key, long seconds) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput(key, "", seconds * 1000);
    }

    private void advance(int seconds) {
        for (int second = 0; second < seconds; second++) {
            driver.advanceWallClockTime(ofSeconds(1));
        }
    }

    private void rewind(Rewind how) {
        if (how == Rewind.RESTART) {
            driver.crash();
            driver.restart();
        } else {
            driver.commitByHand();
            pipe("", 0);
            driver.abort();
            driver.commitEachRecord();
        }
    }

    /** Runs timers with an interval of 5 s. Ignores the empty key, which only opens a transaction. */
    private final class Orders extends ContextualProcessor<String, String, Void, Void> {
        final Map<String, Cancellable> timers = new HashMap<>();
        private final Consumer<Orders> onInit;
        private final BiConsumer<Orders, String> onRecord;
        KeyValueStore<String, String> store;

        Orders(Consumer<Orders> onInit, BiConsumer<Orders, String> onRecord) {
            this.onInit = onInit;
            this.onRecord = onRecord;
        }

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            super.init(context);
            store = context.getStateStore("store");
            onInit.accept(this);
        }

        @Override
        public void process(Record<String, String> record) {
            if (!record.key().isEmpty()) {
                onRecord.accept(this, record.key());
            }
        }

        void add(String key) {
            store.put(key, "");
            arm(key);
        }

        void armStored() {
            try (KeyValueIterator<String, String> stored = store.all()) {
                stored.forEachRemaining(order -> arm(order.key));
            }
        }

        void arm(String key) {
            timers.put(key, context().schedule(ofSeconds(5), WALL_CLOCK_TIME, time -> fire(key, time)));
        }

        void armAt(String key, long seconds) {
            context().schedule(Instant.ofEpochSecond(seconds), ofSeconds(5), STREAM_TIME, time -> fire(key, time));
        }

        void heartbeat(int seconds) {
            context().schedule(ofSeconds(seconds), WALL_CLOCK_TIME, time -> fire("heartbeat", time));
        }

        long streamTimeSeconds() {
            return context().currentStreamTimeMs() / 1000;
        }

        private void fire(String name, long timeMs) {
            fired.add(name + "@" + timeMs / 1000);
        }
    }
}
