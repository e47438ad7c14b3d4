package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Ascii;
import com.google.common.base.Preconditions;
import com.google.common.collect.Iterables;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueMapper;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.InMemorySink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Switches from the application {@code app} to its shadow {@code next}. */
@Timeout(90)
@Tag("slow")
final class SwitchTest {
    private static final String[] SHADOW = {"application.id", "next", "shadow.of", "app"};
    private static final List<String> KEYS_BY_PARTITION = List.of("a", "key");
    private static final String[] NEVER_IDLE = {"watermark.idle.ms", "3600000"};
    private static final String[] SOON_IDLE = {"watermark.idle.ms", "50"};

    private final List<StreamsApp> started = new ArrayList<>();

    @TempDir
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        List.of("in", "mid", "out").forEach(topic -> harness.createTopic(topic, 2));
    }

    @AfterEach
    void close() {
        started.forEach(StreamsApp::close);
        harness.close();
    }

    @Test
    void underLoad_eachEventIsWrittenOnce_andOnlyTheSuccessorRestarts() throws InterruptedException {
        List<String> written = new ArrayList<>(List.of("first"));
        harness.write("in", "a", "first");
        StreamsApp original = start(passing());
        StreamsApp shadow = start(passing(), SHADOW);
        var result = CompletableFuture.supplyAsync(() -> tool().run(AppHarness.LONG));
        while (!result.isDone()) {
            written.add("v" + written.size());
            harness.write("in", "k" + written.size(), Iterables.getLast(written));
        }
        assertThat(result.join()).isTrue();
        assertThat(shadow.awaitCaughtUp(AppHarness.LONG)).isTrue();
        assertThat(values("out")).containsExactlyInAnyOrderElementsOf(written);
        original.close();
        shadow.close();

        harness.write("in", "a", "with the setting");
        assertThatThrownBy(() -> harness.runToEnd(passing())).hasMessageContaining("is retired");
        assertThatThrownBy(() -> ApplicationDrain.of(harness.settings()).resume())
                .hasMessageContaining("is retired");
        harness.runToEnd(passing(), SHADOW);
        harness.write("in", "a", "without it");
        harness.runToEnd(passing(), "application.id", "next");
        assertThat(values("out")).hasSize(written.size() + 2).contains("with the setting", "without it");
        assertThat(tool().run(AppHarness.LONG)).isFalse();
    }

    @Test
    void anotherProcessRunsOnlyTheShadowOnTheEmbeddedLog_isRefusedUntilTheOriginalRuns() throws InterruptedException {
        harness.write("in", "a", "first");
        harness.runToEnd(passing());
        start(passing(), SHADOW);
        awaitValues("next-streamwright-shadow-out-copy", "first");
        var command = new RestrictedLog();
        command.isOpenElsewhere = true;
        ShadowSwitch tool = ShadowSwitch.of(harness.settings(SHADOW), command.around(LogProviders.installed()));

        assertThatThrownBy(tool::plan).hasMessageContaining("no instance of application app runs");

        assertThat(start(passing()).awaitCaughtUp(AppHarness.LONG)).isTrue();
        assertThat(tool.run(AppHarness.LONG)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneSideHasClosedAWindow_itIsEmittedOnce_althoughNamesHaveShifted(boolean originalIsAhead) {
        write(0, "a", 1);
        write(0, "b", 100);
        start(windows(0), originalIsAhead ? SOON_IDLE : NEVER_IDLE);
        start(
                windows(0, input -> input.filter((key, value) -> value != null)),
                SHADOW,
                originalIsAhead ? NEVER_IDLE : SOON_IDLE);
        awaitValues(originalIsAhead ? "out" : "next-streamwright-shadow-out-copy", "a");

        tool().run(AppHarness.LONG);
        write(0, "c", 200);
        write(1, "c", 200);

        awaitValues("out", "a", "b");
    }

    @Test
    void originalHoldsAnUpdateThatTheShadowHasEmitted_itIsNotLost() {
        LongFunction<Topology> limited = limitMs -> topology(builder -> builder.<String, String>table("in")
                .suppress(Suppressed.untilTimeLimit(Duration.ofMillis(limitMs), Suppressed.BufferConfig.unbounded()))
                .toStream()
                .to("out"));
        write(0, "a", 1);
        start(limited.apply(10));
        start(limited.apply(0), SHADOW);
        awaitValues("next-streamwright-shadow-out-copy", "a");

        tool().run(AppHarness.LONG);

        assertThat(values("out")).containsExactly("a");
    }

    @Test
    void gracePeriodDiffers_isGivenUpUnlessAccepted() {
        write(0, "a", 1);
        start(windows(0), SOON_IDLE);
        start(windows(1), SHADOW, SOON_IDLE);

        assertThatThrownBy(() -> tool().run(AppHarness.LONG))
                .hasMessageContainingAll("given up", "--accept other-windows");

        write(0, "b", 100);
        awaitValues("out", "a");
        assertThat(tool().accepting(Set.of("other-windows")).run(AppHarness.LONG))
                .isTrue();
    }

    @Test
    void interruptedAfterTheRetirement_canOnlyBeFinished_withItsCorrections_evenIfTheShadowIsDown() {
        harness.write("in", "same", "1", "changed", "x", "dropped", "2", "added", "3");
        start(table("added", value -> value));
        awaitValues("out", "1", "x", "2");
        StreamsApp shadow = start(table("dropped", Ascii::toUpperCase), SHADOW);
        ShadowSwitch failing = tool().correcting(Set.of("out"))
                .withProgress(line -> Preconditions.checkState(!line.endsWith("is retired")));

        assertThatThrownBy(() -> failing.run(AppHarness.LONG)).hasMessageContaining("unfinished");
        assertThatThrownBy(() -> Savepoints.of(harness.settings(SHADOW)).create(directory.resolve("saved")))
                .hasMessageContaining("unfinished");
        assertThatThrownBy(tool()::cancel).hasMessageContaining("cannot be cancelled");
        assertThatThrownBy(() -> ApplicationDrain.of(harness.settings(SHADOW)).resume())
                .hasMessageContaining("unfinished");
        shadow.close();
        tool().run(AppHarness.LONG);

        awaitValues("out", "1", "x", "2", "X", null, "3");
        assertThat(rows()).isEqualTo(Map.of("same", "1", "changed", "X", "added", "3"));
    }

    @Test
    void shadowFromASavepoint_correctionKeepsOlderRows_andUndoesLaterUpdates() throws InterruptedException {
        harness.write("in", "old", "1", "dropped", "2");
        start(table("", value -> value));
        awaitValues("out", "1", "2");
        Savepoint saved = Savepoints.of(harness.settings()).create(directory.resolve("saved"));
        Savepoints.of(harness.settings(SHADOW)).restore(saved, RestoreOptions.defaults());
        harness.write("in", "dropped", "3");
        awaitValues("out", "1", "2", "23");
        start(table("dropped", value -> value), SHADOW);

        tool().correcting(Set.of("out")).run(AppHarness.LONG);

        assertThat(rows()).isEqualTo(Map.of("old", "1", "dropped", "2"));
    }

    @Test
    void globalTableChangesDuringTheSwitchOfARestoredSum_asks() {
        Topology sums = topology(builder -> builder.<String, String>stream("in")
                .leftJoin(builder.<String, String>globalTable("mid"), (key, value) -> key, (value, row) -> value + row)
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to("out"));
        harness.write("mid", "a", "x");
        harness.write("in", "a", "1");
        start(sums);
        awaitValues("out", "1x");
        Savepoint saved = Savepoints.of(harness.settings()).create(directory.resolve("saved"));
        Savepoints.of(harness.settings(SHADOW)).restore(saved, RestoreOptions.defaults());
        start(sums, SHADOW);
        assertThat(tool().plan()).contains("retire app");
        ShadowSwitch overtaken = tool().withProgress(line -> {
            if (line.startsWith("draining")) {
                harness.write("mid", "a", "y");
            }
        });

        assertThatThrownBy(() -> overtaken.run(AppHarness.LONG)).hasMessageContaining("global tables on [mid]");
    }

    @Test
    void successorOfARescaledApplicationHasNoState_itsShadowStillKnowsOfTheRescale() throws InterruptedException {
        Topology copy = topology(builder -> builder.stream("in").to("out"));
        harness.write("in", "a", "1", "b", "2", "c", "3", "d", "4", "e", "5");
        harness.runToEnd(table("", value -> value));
        Savepoints.of(harness.settings()).rescale(Rescaling.to(6), directory.resolve("rescale"));
        start(table("", value -> value));
        start(copy, SHADOW);
        tool().accepting(Set.of("uncorrected")).run(AppHarness.LONG);

        assertThatThrownBy(() ->
                        start(table("", value -> value), new String[] {"application.id", "third", "shadow.of", "next"}))
                .hasMessageContaining("a rescale has spread the keys of input in");
    }

    @Test
    void ownOutputIsRead_bothGetEachRecordOnce_alsoAfterASecondSwitch() {
        Topology through = topology(builder -> {
            builder.stream("in").to("mid");
            builder.stream("mid").to("out");
        });
        String[] third = {"application.id", "third", "shadow.of", "next"};
        harness.write("in", "a", "1");
        start(through);
        start(through, SHADOW);
        awaitValues("out", "1");
        assertThatThrownBy(tool()::plan).hasMessageContaining("--accept own-output");

        tool().accepting(Set.of("own-output")).run(AppHarness.LONG);
        harness.write("in", "a", "2");
        start(through, third);
        ShadowSwitch.of(harness.settings(third)).accepting(Set.of("own-output")).run(AppHarness.LONG);
        harness.write("in", "a", "3");

        awaitValues("out", "1", "2", "3");
        awaitValues("mid", "1", "2", "3");
    }

    @Test
    void sinkAndWallClockTimers_planNamesBoth() {
        Topology topology = topology(builder -> {
            KStream<String, String> delayed =
                    builder.<String, String>stream("in").delay(Delayed.inWallClockTime(Duration.ofMillis(1)));
            delayed.to("out");
            delayed.writeTo("db", new InMemorySink<String, String>());
        });
        harness.write("in", "a", "1");
        start(topology);
        start(topology, SHADOW);

        await().atMost(AppHarness.LONG)
                .untilAsserted(() -> assertThatThrownBy(tool()::plan)
                        .isInstanceOf(SwitchException.class)
                        .hasMessageContainingAll("database sink db", "--accept wall-clock"));
    }

    private ShadowSwitch tool() {
        return ShadowSwitch.of(harness.settings(SHADOW));
    }

    private StreamsApp start(Topology topology, String[]... settings) {
        StreamsApp app = harness.app(
                topology,
                harness.settings(Stream.of(settings).flatMap(Stream::of).toArray(String[]::new)));
        started.add(app);
        app.start();
        return app;
    }

    private void write(int partition, String value, long timestamp) {
        harness.write(
                "in", List.of(new ProducerRecord<>("in", null, timestamp, KEYS_BY_PARTITION.get(partition), value)));
    }

    private List<String> values(String topic) {
        return harness.read(topic, new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private Map<String, String> rows() {
        Map<String, String> rows = new HashMap<>();
        harness.read("out", new StringDeserializer())
                .forEach(row -> rows.compute(row.key(), (key, old) -> row.value()));
        return rows;
    }

    private void awaitValues(String topic, String... expected) {
        await().atMost(AppHarness.LONG)
                .untilAsserted(() -> assertThat(values(topic)).containsExactlyInAnyOrder(expected));
    }

    private static Topology passing() {
        return topology(builder -> builder.stream("in").repartition().to("out"));
    }

    private static Topology table(String without, ValueMapper<String, String> mapper) {
        return topology(builder -> builder.<String, String>stream("in")
                .filterNot((key, value) -> key.equals(without))
                .mapValues(mapper)
                .groupByKey()
                .reduce(String::concat, Materialized.as("texts"))
                .toStream()
                .to("out"));
    }

    private static Topology windows(long graceMs) {
        return windows(graceMs, input -> input);
    }

    private static Topology windows(long graceMs, UnaryOperator<KStream<String, String>> before) {
        return topology(builder -> before.apply(builder.stream("in"))
                .groupBy((key, value) -> "all")
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(10), Duration.ofMillis(graceMs)))
                .reduce(String::concat)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, value) -> window.key())
                .to("out"));
    }

    private static Topology topology(Consumer<StreamsBuilder> steps) {
        var builder = new StreamsBuilder();
        steps.accept(builder);
        return builder.build();
    }
}
