package io.streamwright.runtime;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Throwables;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Input that is in time order in each partition gives the final results of a batch computation, whatever the partitions,
 * workers, commit intervals, aborts and restarts. More seeds: {@code -Dwatermark.seeds=N}; one seed: {@code -Dsim.seed=N}.
 */
@Tag("slow")
class WatermarkPropertyTest {
    private static final int EVENTS = 300;
    private static final long SIZE_MS = 100;
    private static final long START_MS = 100_000;
    private static final long SHIFT_MS = 50_000;
    private static final String END = "end";

    enum Shape {
        TUMBLING,
        HOPPING,
        SLIDING,
        SESSIONS,
        WINDOWS_OF_WINDOWS,
        LEFT_JOIN,
        TIME_TO_LIVE,
        WINDOWS_OF_A_LEFT_JOIN
    }

    enum Route {
        DIRECT,
        TWO_REPARTITIONS,
        MERGE,
        SHIFTED_TIMESTAMPS,
        FOREIGN_KEY_JOIN
    }

    /** The record's key is the id, and its value the group. */
    record Event(int id, String group, long time) {}

    private final AtomicInteger steps = new AtomicInteger();
    private final Set<Integer> failingSteps = new HashSet<>();

    static LongStream seeds() {
        Long seed = Long.getLong("sim.seed");
        return seed != null ? LongStream.of(seed) : LongStream.range(0, Long.getLong("watermark.seeds", 14));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void finalResults_equalTheBatchComputation(long seed, @TempDir Path directory) throws InterruptedException {
        var random = new SplittableRandom(seed);
        Shape shape = Shape.values()[(int) (seed % Shape.values().length)];
        Route route = Route.values()[(int) (seed % Route.values().length)];
        List<Event> events = events(random);
        random.ints(4, 1, 2 * EVENTS).forEach(failingSteps::add);
        var builder = new StreamsBuilder();
        results(shape, routed(route, builder), random.nextBoolean())
                .filter((key, value) -> !key.startsWith(END))
                .peek((key, value) -> step())
                .to("out");
        Topology topology = builder.build();

        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", random.nextInt(2, 7));
            harness.createTopic("groups", 2);
            harness.createTopic("out", 1);
            long shiftMs = route == Route.SHIFTED_TIMESTAMPS ? SHIFT_MS : 0;
            harness.write(
                    "in",
                    events.stream()
                            .map(event -> new ProducerRecord<>(
                                    "in", null, event.time + shiftMs, "id" + event.id, event.group))
                            .toList());
            runWithRestarts(harness, topology, random);

            assertThat(harness.read("out", new StringDeserializer()))
                    .as("%s behind %s", shape, route)
                    .map(record -> record.key() + "=" + record.value())
                    .containsExactlyInAnyOrderElementsOf(batch(shape, events.subList(0, EVENTS)));
        }
    }

    /** A single last event closes the windows of all partitions. */
    private static List<Event> events(SplittableRandom random) {
        List<Event> events = new ArrayList<>();
        long time = START_MS;
        for (int id = 0; id < EVENTS; id++) {
            time += random.nextInt(1, random.nextInt(30) == 0 ? 500_000 : 40);
            events.add(new Event(id, "g" + random.nextInt(6), time));
        }
        events.add(new Event(EVENTS, END, time + 10_000));
        return events;
    }

    private void step() {
        if (failingSteps.contains(steps.incrementAndGet())) {
            throw new IllegalStateException("injected");
        }
    }

    private void runWithRestarts(AppHarness harness, Topology topology, SplittableRandom random)
            throws InterruptedException {
        for (int restarts = random.nextInt(3); restarts >= 0; restarts--) {
            Properties settings = harness.settings(
                    "watermark.idle.ms",
                    "0",
                    "num.stream.threads",
                    String.valueOf(random.nextInt(1, 4)),
                    "commit.interval.ms",
                    List.of("0", "5", "50").get(random.nextInt(3)),
                    "statestore.cache.max.bytes",
                    String.valueOf(random.nextInt(2)));
            try (StreamsApp app = harness.app(topology, settings)) {
                if (random.nextBoolean()) {
                    app.cleanUp();
                }
                app.setUncaughtExceptionHandler(failure ->
                        "injected".equals(Throwables.getRootCause(failure).getMessage())
                                ? StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.REPLACE_THREAD
                                : StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
                app.start();
                if (restarts == 0) {
                    assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                } else {
                    int stopAt = random.nextInt(2 * EVENTS);
                    await().pollInterval(ofMillis(1)).atMost(AppHarness.LONG).until(() -> steps.get() >= stopAt);
                }
            }
        }
    }

    /** Returns the ids by group. */
    private KStream<String, String> routed(Route route, StreamsBuilder builder) {
        KStream<String, String> in = builder.<String, String>stream("in").peek((id, group) -> step());
        KStream<String, String> moved = switch (route) {
            case DIRECT -> in;
            case TWO_REPARTITIONS -> in.repartition(Repartitioned.numberOfPartitions(7));
            case MERGE ->
                in.filter((id, group) -> isLeft(id)).repartition().merge(in.filterNot((id, group) -> isLeft(id)));
            case SHIFTED_TIMESTAMPS ->
                in.repartition(Repartitioned.numberOfPartitions(3)).process(Shift::new);
            case FOREIGN_KEY_JOIN ->
                in.toTable()
                        .leftJoin(builder.<String, String>table("groups"), group -> group, (group, none) -> group)
                        .toStream();
        };
        return moved.map((id, group) -> KeyValue.pair(group, id)).repartition().peek((group, id) -> step());
    }

    private static boolean isLeft(String id) {
        return id.hashCode() % 2 == 0;
    }

    private static KStream<String, String> results(Shape shape, KStream<String, String> ids, boolean suppress) {
        TimeWindows tumbling = TimeWindows.ofSizeWithNoGrace(ofMillis(SIZE_MS));
        EmitStrategy emit = suppress ? EmitStrategy.onWindowUpdate() : EmitStrategy.onWindowClose();
        return switch (shape) {
            case TUMBLING ->
                finals(ids.groupByKey().windowedBy(tumbling).emitStrategy(emit).count(), suppress);
            case HOPPING ->
                finals(
                        ids.groupByKey()
                                .windowedBy(tumbling.advanceBy(ofMillis(SIZE_MS / 2)))
                                .emitStrategy(emit)
                                .count(),
                        suppress);
            case SLIDING ->
                finals(
                        ids.groupByKey()
                                .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(ofMillis(SIZE_MS)))
                                .emitStrategy(emit)
                                .count(),
                        suppress);
            case SESSIONS ->
                finals(
                        ids.groupByKey()
                                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofMillis(SIZE_MS)))
                                .emitStrategy(emit)
                                .count(),
                        suppress);
            case WINDOWS_OF_WINDOWS ->
                results(
                        Shape.TUMBLING,
                        results(Shape.TUMBLING, ids, suppress).selectKey((window, count) -> "all"),
                        suppress);
            case LEFT_JOIN ->
                ids.filter((group, id) -> isLeft(id))
                        .leftJoin(
                                ids.filterNot((group, id) -> isLeft(id)).repartition(),
                                (left, right) -> left + "+" + right,
                                JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(SIZE_MS)));
            case TIME_TO_LIVE ->
                ids.selectKey((group, id) -> group + id)
                        .toTable(Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows")
                                .withCachingDisabled()
                                .withTimeToLive(ofMillis(SIZE_MS)))
                        .toStream();
            case WINDOWS_OF_A_LEFT_JOIN ->
                results(
                        Shape.TUMBLING,
                        results(Shape.LEFT_JOIN, ids, suppress).selectKey((group, pair) -> "all"),
                        suppress);
        };
    }

    private static KStream<String, String> finals(KTable<Windowed<String>, Long> counts, boolean suppress) {
        return (suppress ? counts.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())) : counts)
                .toStream(
                        (window, count) -> window.key() + "@" + window.window().start())
                .mapValues(count -> count.toString());
    }

    private static List<String> batch(Shape shape, List<Event> events) {
        return switch (shape) {
            case TUMBLING -> counts(events, SIZE_MS, time -> LongStream.of(time - time % SIZE_MS));
            case HOPPING ->
                counts(
                        events,
                        SIZE_MS,
                        time -> LongStream.of(time, time - SIZE_MS / 2).map(any -> any - any % (SIZE_MS / 2)));
            case SLIDING -> counts(events, SIZE_MS + 1, time -> LongStream.of(time - SIZE_MS, time + 1));
            case SESSIONS -> sessions(events);
            case WINDOWS_OF_WINDOWS ->
                batch(
                        Shape.TUMBLING,
                        events.stream()
                                .map(event -> new Event(0, event.group, event.time - event.time % SIZE_MS))
                                .distinct()
                                .map(window -> new Event(0, "all", window.time))
                                .toList());
            case LEFT_JOIN ->
                events.stream()
                        .filter(event -> isLeft("id" + event.id))
                        .flatMap(left -> pairs(left, events))
                        .toList();
            case TIME_TO_LIVE ->
                events.stream()
                        .flatMap(event -> Stream.of("id" + event.id, "null")
                                .map(value -> event.group + "id" + event.id + "=" + value))
                        .toList();
            case WINDOWS_OF_A_LEFT_JOIN ->
                batch(
                        Shape.TUMBLING,
                        events.stream()
                                .filter(event -> isLeft("id" + event.id))
                                .flatMap(left -> resultTimes(left, events))
                                .map(time -> new Event(0, "all", time))
                                .toList());
        };
    }

    private static List<String> counts(List<Event> events, long lengthMs, LongFunction<LongStream> starts) {
        return events.stream()
                .flatMap(event -> starts.apply(event.time)
                        .mapToObj(start -> event.group + "@" + start + "="
                                + within(events, event.group, start, start + lengthMs - 1)
                                        .count()))
                .filter(window -> !window.endsWith("=0"))
                .distinct()
                .toList();
    }

    private static List<String> sessions(List<Event> events) {
        Map<String, String> current = new HashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (Event event : events) {
            if (within(events, event.group, event.time - SIZE_MS, event.time - 1)
                    .findAny()
                    .isEmpty()) {
                current.put(event.group, event.group + "@" + event.time);
            }
            counts.merge(current.get(event.group), 1, Integer::sum);
        }
        return counts.entrySet().stream().map(Object::toString).toList();
    }

    private static Stream<String> pairs(Event left, List<Event> events) {
        List<String> partners =
                partners(left, events).map(right -> "id" + right.id).toList();
        return (partners.isEmpty() ? List.of("null") : partners)
                .stream().map(right -> left.group + "=id" + left.id + "+" + right);
    }

    private static Stream<Long> resultTimes(Event left, List<Event> events) {
        List<Long> times = partners(left, events)
                .map(right -> Math.max(left.time, right.time))
                .toList();
        return times.isEmpty() ? Stream.of(left.time) : times.stream();
    }

    private static Stream<Event> partners(Event left, List<Event> events) {
        return within(events, left.group, left.time - SIZE_MS, left.time + SIZE_MS)
                .filter(right -> !isLeft("id" + right.id));
    }

    private static Stream<Event> within(List<Event> events, String group, long firstMs, long lastMs) {
        return events.stream()
                .filter(event -> event.group.equals(group) && firstMs <= event.time && event.time <= lastMs);
    }

    private static final class Shift extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withTimestamp(record.timestamp() - SHIFT_MS));
        }
    }
}
