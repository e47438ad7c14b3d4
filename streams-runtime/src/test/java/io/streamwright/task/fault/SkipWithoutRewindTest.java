package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.SessionWindowedKStream;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A record that is undone within its transaction leaves no trace, and no other record runs again. */
final class SkipWithoutRewindTest {
    private static final String COMMIT = "commit";
    private static final JoinWindows NEAR = JoinWindows.ofTimeDifferenceWithNoGrace(ofSeconds(1));
    private static final TimerStore<String, String> TIMERS = new TimerStore<>("due", Serdes.String(), Serdes.String());

    enum Work {
        COPY,
        REPARTITION,
        CACHED_SUM,
        UNCACHED_TABLE,
        REGROUPED_TABLE,
        TABLE_LOOKUP,
        HOPPING_WINDOWS,
        SLIDING_WINDOWS,
        FINAL_WINDOWS,
        SESSIONS,
        UNCACHED_SESSIONS,
        FINAL_SESSIONS,
        INNER_JOIN,
        SELF_JOIN,
        OUTER_JOIN,
        WINDOWS_BEHIND_JOIN,
        PROCESSOR_BEHIND_JOIN,
        PROCESSOR;

        KStream<?, String> on(KStream<String, String> in, StreamsBuilder builder) {
            return switch (this) {
                case COPY -> in.mapValues(value -> value.repeat(value.endsWith("0") ? 9_000 : 1));
                case REPARTITION -> in.selectKey((key, value) -> value).repartition();
                case CACHED_SUM -> sums(in).toStream();
                case UNCACHED_TABLE ->
                    rows(in).filter((key, value) -> !value.endsWith("1")).toStream();
                case REGROUPED_TABLE ->
                    rows(in).groupBy((key, value) -> KeyValue.pair("all", value))
                            .count()
                            .mapValues(Object::toString)
                            .toStream();
                case TABLE_LOOKUP -> in.leftJoin(sums(in), (value, sum) -> value + "/" + sum);
                case HOPPING_WINDOWS ->
                    in.groupByKey()
                            .windowedBy(
                                    TimeWindows.ofSizeWithNoGrace(ofSeconds(2)).advanceBy(ofSeconds(1)))
                            .reduce(SkippingApp::sum)
                            .toStream();
                case SLIDING_WINDOWS ->
                    in.groupByKey()
                            .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(ofSeconds(1)))
                            .reduce(SkippingApp::sum)
                            .toStream();
                case FINAL_WINDOWS -> finalWindows(in);
                case SESSIONS -> sessions(in).reduce(SkippingApp::sum).toStream();
                case UNCACHED_SESSIONS ->
                    sessions(in)
                            .reduce(
                                    SkippingApp::sum,
                                    Materialized.<String, String, SessionStore<Bytes, byte[]>>as("sessions")
                                            .withCachingDisabled())
                            .toStream();
                case FINAL_SESSIONS ->
                    sessions(in)
                            .emitStrategy(EmitStrategy.onWindowClose())
                            .reduce(SkippingApp::sum)
                            .toStream();
                case INNER_JOIN -> in.join(in.filter((key, value) -> value.endsWith("3")), SkippingApp::sum, NEAR);
                case SELF_JOIN -> in.join(in, SkippingApp::sum, NEAR);
                case OUTER_JOIN -> outerJoin(in);
                case WINDOWS_BEHIND_JOIN -> finalWindows(outerJoin(in));
                case PROCESSOR_BEHIND_JOIN -> outerJoin(in).process(Numbers::new);
                case PROCESSOR -> in.process(EveryStore::new, EveryStore.addTo(builder));
            };
        }

        private static KStream<Windowed<String>, String> finalWindows(KStream<String, String> in) {
            return in.groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(1)))
                    .emitStrategy(EmitStrategy.onWindowClose())
                    .reduce(SkippingApp::sum)
                    .toStream();
        }

        private static SessionWindowedKStream<String, String> sessions(KStream<String, String> in) {
            return in.groupByKey().windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofSeconds(1)));
        }

        private static KStream<String, String> outerJoin(KStream<String, String> in) {
            return in.filterNot((key, value) -> value.endsWith("7"))
                    .outerJoin(
                            in.filter((key, value) -> value.endsWith("7")),
                            (left, right) -> Objects.toString(left, "") + Objects.toString(right, ""),
                            NEAR);
        }

        private static KTable<String, String> sums(KStream<String, String> in) {
            return in.groupByKey().reduce(SkippingApp::sum);
        }

        private static KTable<String, String> rows(KStream<String, String> in) {
            return in.mapValues(value -> value.endsWith("3") ? null : value)
                    .toTable(Materialized.<String, String>as(Stores.inMemoryKeyValueStore("rows"))
                            .withCachingDisabled());
        }
    }

    @ParameterizedTest
    @EnumSource
    void recordsFailAfterTheirEffects_allTopicsAreAsWithoutThem(Work work) {
        LongRuns.seeds(2, 200).forEach(seed -> {
            var random = new SplittableRandom(seed);
            int keys = random.nextInt(1, 40);
            List<String> all = IntStream.range(1, 120)
                    .mapToObj(index -> random.nextInt(30) == 0
                            ? COMMIT
                            : "k" + random.nextInt(keys)
                                    + (random.nextInt(3) == 0
                                            ? "=-" + index + "@" + (50 * index + random.nextInt(9_000))
                                            : "=" + index + "@" + 50 * index))
                    .toList();
            List<String> good =
                    all.stream().filter(record -> !record.contains("-")).toList();

            assertThat(topicsAfter(work, all))
                    .as("-Dseed=%d", seed)
                    .containsKey("out")
                    .isEqualTo(topicsAfter(work, good));
        });
    }

    /** Returns the outputs and changelogs, with their order and timestamps. Each record does its work up to three times. */
    private static Map<String, List<String>> topicsAfter(Work work, List<String> input) {
        var builder = new StreamsBuilder();
        List<String> runs = new ArrayList<>();
        KStream<String, String> in = builder.<String, String>stream("in").peek((key, value) -> runs.add(value));
        work.on(
                        in.flatMapValues(value -> List.of(value, value + "3", value + "7")
                                .subList(0, 1 + Math.floorMod(value.hashCode(), 3))),
                        builder)
                .selectKey((key, value) -> key.toString())
                .to("out");
        in.foreach((key, value) -> failIf(value.startsWith("-")));
        try (var app = new SkippingApp(
                builder, null, Map.of("application.id", "app", "topology.optimization", "single.store.self.join"))) {
            app.driver.commitByHand();
            for (String record : input) {
                if (record.equals(COMMIT)) {
                    app.driver.commit();
                } else {
                    app.pipe(record);
                }
            }
            app.driver.commit();

            assertThat(runs).doesNotHaveDuplicates();
            assertThat(app.deadLetters())
                    .containsExactlyElementsOf(input.stream()
                            .filter(record -> record.contains("-"))
                            .map(record -> record.replaceAll("@.*", " input none in"))
                            .toList());
            Map<String, List<String>> topics = new TreeMap<>();
            app.driver
                    .producedTopicNames()
                    .forEach(topic -> topics.put(
                            topic,
                            app.records(topic).stream()
                                    .map(record -> record.key() + "=" + record.value() + "@" + record.timestamp())
                                    .toList()));
            topics.remove("dead");
            return topics;
        }
    }

    @Test
    void processorCollectsRecordsInAField_rewindKeepsTheGoodOnes() {
        assertThat(outputOf(Batches::new)).containsExactly("k=[1, 2, 3]");
    }

    @Test
    void processorInheritsACounter_skipUndoesItsCount() {
        assertThat(outputOf(Numbers::new)).containsExactly("k=1", "k=2", "k=3");
    }

    @Test
    void processorSwapsItsStores_skipSwapsThemBack() {
        assertThat(outputOf(Alternating::new)).containsExactly("k=rows", "k=others", "k=rows");
    }

    @Test
    void processorMirrorsItsStoreInAStaticField_rewindRebuildsIt() {
        assertThat(outputOf(StaticMirror::new)).containsExactly("k=1", "k=12", "k=123");
    }

    @Test
    void processorMirrorsItsStoreInAnEnum_rewindRebuildsIt() {
        assertThat(outputOf(EnumMirror::new)).containsExactly("k=1", "k=12", "k=123");
    }

    @Test
    void processorScansItsStoreIntoAnotherClass_rewindRebuildsIt() {
        assertThat(outputOf(ScannedMirror::new)).containsExactly("k=1", "k=12", "k=123");
    }

    @Test
    void recordFailsBehindItsProcessor_rewindUndoesTheCount() {
        assertThat(outputOf(
                        NumbersInAnObject::new,
                        (in, processed) -> processed
                                .peek((key, value) -> failIf(key.equals("x")))
                                .to("out")))
                .containsExactly("k=1", "k=2", "k=3");
    }

    @Test
    void processorCopiesARowIntoAnotherClass_rewindRebuildsIt() {
        assertThat(outputOf(ForeignMirror::new)).containsExactly("k=1", "k=12", "k=123");
    }

    @Test
    void processorAssignsItsFieldsAndThenThrows_skipUndoesThem() {
        assertThat(warningsOfRejecting(AssignsFirst::new, "k=1:1", "k=2:12", "k=3:123"))
                .isEmpty();
    }

    @Test
    void processorChangesACopyInAnotherClassAndThenThrows_warns() {
        assertThat(warningsOfRejecting(MirrorsFirst::new, "k=1", "k=1bad2", "k=1bad2bad3"))
                .singleElement()
                .asString()
                .contains("read from its stores");
    }

    @Test
    void processorReadsARowInInitAndThrows_keepsItsCommittedRecords() {
        assertThat(warningsOfRejecting(ReadsASetting::new, "k=[1]", "k=[1, 2]", "k=[1, 2, 3]"))
                .hasSize(1);
    }

    @Test
    void timerAssignsAFieldAndThenThrows_skipUndoesIt() {
        assertThat(warningsOfRejecting(AssignsInATimer::new, "k=1", "k=12", "k=123"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transformerCountsARowThatFails_skipUndoesItsCount(boolean failsLater) {
        var builder = new StreamsBuilder();
        builder.<String, String>table("in")
                .transformValues(() -> new NumbersRows(!failsLater))
                .toStream()
                .peek((key, value) -> failIf(key.equals("x")))
                .to("out");
        assertThat(warningsOfRejecting(builder, "k=1", "k=2", "k=3")).isEmpty();
    }

    @Test
    void processorWithAListThrows_keepsItsCommittedRecordsAndWarnsOnce() {
        assertThat(warningsOfRejecting(ValidatesFirst::new, "k=[1]", "k=[1, 2]", "k=[1, 2, 3]"))
                .singleElement()
                .asString()
                .contains("ValidatesFirst.seen", "Validate");
    }

    /** Commits after each record, so a rewind would lose the fields. */
    private static List<String> warningsOfRejecting(
            ProcessorSupplier<String, String, String, String> processor, String... output) {
        var builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), Serdes.String(), Serdes.String()));
        builder.addStateStore(TIMERS.builder());
        builder.<String, String>stream("in")
                .process(processor, "rows", TIMERS.name())
                .to("out");
        return warningsOfRejecting(builder, output);
    }

    private static List<String> warningsOfRejecting(StreamsBuilder builder, String... output) {
        return Warnings.of("io.streamwright.task.graph.UserFields", () -> {
            try (var app = new SkippingApp(builder)) {
                app.pipe("k=1", "x=bad", "k=2", "x=bad", "k=3");
                assertThat(app.read("out")).containsExactly(output);
            }
        });
    }

    /** The output must not depend on whether the bad record has an effect outside of the processor. */
    private static List<String> outputOf(ProcessorSupplier<String, String, String, String> processor) {
        BiConsumer<KStream<String, String>, KStream<String, String>> failsBeside = (in, processed) -> {
            processed.filterNot((key, value) -> key.equals("x")).to("out");
            in.foreach((key, value) -> failIf(value.equals("bad")));
        };
        List<String> output = outputOf(processor, failsBeside);
        assertThat(outputOf(processor, (in, processed) -> {
                    in.to("copy");
                    failsBeside.accept(in, processed);
                }))
                .isEqualTo(output);
        return output;
    }

    private static List<String> outputOf(
            ProcessorSupplier<String, String, String, String> processor,
            BiConsumer<KStream<String, String>, KStream<String, String>> rest) {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream("in");
        for (String store : List.of("rows", "others")) {
            builder.addStateStore(
                    Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(store), Serdes.String(), Serdes.String()));
        }
        rest.accept(in, in.process(processor, "rows", "others"));
        try (var app = new SkippingApp(builder)) {
            app.driver.commitByHand();
            app.pipe("k=1", "k=2", "x=bad", "k=3");
            app.driver.commit();
            return app.read("out");
        }
    }

    private static final class Batches extends ContextualProcessor<String, String, String, String> {
        private final List<String> batch = new ArrayList<>();

        @Override
        public void process(Record<String, String> record) {
            batch.add(record.value());
            if (batch.size() == 3) {
                context().forward(record.withValue(batch.toString()));
                batch.clear();
                context().commit();
            }
        }
    }

    private abstract static class Counting extends ContextualProcessor<String, String, String, String> {
        int count;
    }

    private static final class Numbers extends Counting {
        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withValue(String.valueOf(++count)));
        }
    }

    private static final class NumbersInAnObject extends ContextualProcessor<String, String, String, String> {
        private final AtomicInteger count = new AtomicInteger();

        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withValue(String.valueOf(count.incrementAndGet())));
        }
    }

    private static final class AssignsFirst extends Counting {
        private String all;

        @Override
        public void process(Record<String, String> record) {
            all = count++ == 0 ? record.value() : all + record.value();
            failIf(record.value().equals("bad"));
            context().forward(record.withValue(count + ":" + all));
        }
    }

    private static final class AssignsInATimer extends ContextualProcessor<String, String, String, String> {
        private Timers<String, String> timers;
        private String all = "";

        @Override
        public void init(ProcessorContext<String, String> context) {
            timers = context.timers(TIMERS, timer -> {
                all += timer.payload();
                failIf(timer.payload().equals("bad"));
                context.forward(new Record<>(timer.key(), all, 0));
            });
        }

        @Override
        public void process(Record<String, String> record) {
            timers.setInWallClockTime(record.key(), "now", 0, record.value());
        }
    }

    private static final class NumbersRows implements ValueTransformerWithKey<String, String, String> {
        private final boolean validates;
        private int count;

        NumbersRows(boolean validates) {
            this.validates = validates;
        }

        @Override
        public void init(io.streamwright.processor.ProcessorContext context) {}

        @Override
        public String transform(String key, String value) {
            count++;
            failIf(validates && value.equals("bad"));
            return String.valueOf(count);
        }

        @Override
        public void close() {}
    }

    private static final class ReadsASetting extends ValidatesFirst {
        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            assertThat(context.<KeyValueStore<String, String>>getStateStore("rows")
                            .get("setting"))
                    .isNull();
        }
    }

    private static class ValidatesFirst extends ContextualProcessor<String, String, String, String> {
        private final List<String> seen = new ArrayList<>();

        @Override
        public void process(Record<String, String> record) {
            failIf(record.value().equals("bad"));
            seen.add(record.value());
            context().forward(record.withValue(seen.toString()));
        }
    }

    private static final class Alternating extends ContextualProcessor<String, String, String, String> {
        private KeyValueStore<String, String> next;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            next = context.getStateStore("rows");
        }

        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withValue(next.name()));
            next = context().getStateStore(next.name().equals("rows") ? "others" : "rows");
        }
    }

    /** Concatenates the values in a store, and in a copy that {@code init} rebuilds. */
    private abstract static class Mirror extends ContextualProcessor<String, String, String, String> {
        KeyValueStore<String, String> rows;

        abstract StringBuilder copy();

        String stored() {
            return Objects.requireNonNullElse(rows.get("k"), "");
        }

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            rows = context.getStateStore("rows");
            copy().replace(0, copy().length(), stored());
        }

        @Override
        public void process(Record<String, String> record) {
            rows.put("k", copy().append(record.value()).toString());
            context().forward(record.withValue(rows.get("k")));
        }
    }

    private static final class StaticMirror extends Mirror {
        static final StringBuilder COPY = new StringBuilder();

        @Override
        StringBuilder copy() {
            return COPY;
        }
    }

    private static final class EnumMirror extends Mirror {
        private final Singleton singleton = Singleton.INSTANCE;

        @Override
        StringBuilder copy() {
            return singleton.copy();
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // as a user may write it
    private enum Singleton {
        INSTANCE {
            private final StringBuilder copy = new StringBuilder();

            @Override
            StringBuilder copy() {
                return copy;
            }
        };

        abstract StringBuilder copy();
    }

    private static class ForeignMirror extends Mirror {
        @Override
        StringBuilder copy() {
            return StaticMirror.COPY;
        }
    }

    private static final class MirrorsFirst extends ForeignMirror {
        @Override
        public void process(Record<String, String> record) {
            copy().append(record.value());
            failIf(record.value().equals("bad"));
            super.process(record.withValue(""));
        }
    }

    private static final class ScannedMirror extends ForeignMirror {

        @Override
        String stored() {
            try (var all = rows.all()) {
                return all.hasNext() ? all.next().value : "";
            }
        }
    }

    /** Writes, deletes and scans each kind of store. */
    private static final class EveryStore extends ContextualProcessor<String, String, String, String> {
        private KeyValueStore<String, String> rows;

        static String[] addTo(StreamsBuilder builder) {
            var text = Serdes.String();
            builder.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), text, text));
            builder.addStateStore(Stores.windowStoreBuilder(
                    Stores.inMemoryWindowStore("windows", ofSeconds(2), ofSeconds(1), true), text, text));
            builder.addStateStore(
                    Stores.sessionStoreBuilder(Stores.inMemorySessionStore("sessions", ofSeconds(2)), text, text));
            builder.addStateStore(Stores.versionedKeyValueStoreBuilder(
                    Stores.persistentVersionedKeyValueStore("versions", ofSeconds(2)), text, text));
            return new String[] {"rows", "windows", "sessions", "versions"};
        }

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            rows = context.getStateStore("rows");
        }

        @Override
        public void process(Record<String, String> record) {
            WindowStore<String, String> windows = context().getStateStore("windows");
            SessionStore<String, String> sessions = context().getStateStore("sessions");
            VersionedKeyValueStore<String, String> versions = context().getStateStore("versions");
            long timeMs = record.timestamp();
            rows.put("total", SkippingApp.sum(Objects.requireNonNullElse(rows.get("total"), "0"), record.value()));
            rows.put(record.key(), record.value().endsWith("3") ? null : record.value());
            windows.put(record.key(), record.value(), timeMs);
            sessions.put(new Windowed<>(record.key(), new SessionWindow(timeMs, timeMs)), record.value());
            versions.put(record.key(), record.value(), timeMs);
            try (var allRows = rows.all();
                    var allWindows = windows.all();
                    var ownSessions = sessions.fetch(record.key())) {
                context()
                        .forward(record.withValue(
                                ImmutableList.builder()
                                                .addAll(allRows)
                                                .addAll(allWindows)
                                                .addAll(ownSessions)
                                                .build() + " " + versions.get(record.key(), timeMs - 1)));
            }
        }
    }
}
