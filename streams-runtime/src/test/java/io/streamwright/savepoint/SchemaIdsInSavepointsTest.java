package io.streamwright.savepoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.testing.SchemaIds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys have other bytes in their stores than in the topic that partitions them, such as a schema id. */
@Tag("slow")
final class SchemaIdsInSavepointsTest {
    private static final Serde<String> TEXT = Serdes.String();
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(number -> "k" + number).toList();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private final Serde<String> withId = new SchemaIds().serde(TEXT, "name", SchemaIds.Style.IN_HEADER, true);
    private AppHarness harness;

    @BeforeEach
    void openLog() {
        harness = new AppHarness(directory.resolve("state"));
        harness.createTopic("out", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void delayedRecordsHaveOtherBytes_moveOnlyByAFunctionThatFits() throws InterruptedException {
        Serde<String> reversed = Serdes.serdeFrom(
                (topic, key) -> new StringBuilder(key).reverse().toString().getBytes(UTF_8),
                (topic, bytes) ->
                        new StringBuilder(new String(bytes, UTF_8)).reverse().toString());
        Topology texts = topology(
                2,
                input -> delayed(input, reversed)
                        .groupByKey(Grouped.with(TEXT, TEXT))
                        .reduce(String::concat)
                        .toStream()
                        .filter((key, text) -> text.length() == 2));
        write("a", 1_000);
        harness.runToEnd(texts);

        assertThatThrownBy(() -> rescale(Rescaling.to(4))).hasMessageContainingAll("wait-timers", "Rescaling.byKey");
        rescale(Rescaling.to(4)
                .byKey(
                        "wait-timers",
                        key -> reversed.deserializer().deserialize("", key).getBytes(UTF_8)));
        write("b", 2_000);
        write("tick", 600_000);
        harness.runToEnd(texts);

        assertEachKeyHas("ab");
    }

    @Test
    void delayedRecordsHaveNewKeys_stayInTheirTasks() throws InterruptedException {
        Topology texts = topology(
                2,
                input -> delayed(input.selectKey((key, text) -> key + "!"), TEXT)
                        .groupBy((key, text) -> key.replace("!", ""))
                        .reduce(String::concat)
                        .toStream());
        write("a", 1_000);
        harness.runToEnd(texts);

        rescale(Rescaling.to(4));
        write("tick", 600_000);
        harness.runToEnd(texts);

        assertEachKeyHas("a");
    }

    @Test
    void delayedRecordsHaveSchemaIds_doNotStayUnasked() throws InterruptedException {
        Serde<String> byTopic = new SchemaIds().serde(TEXT, "name", SchemaIds.Style.BY_TOPIC, true);
        Topology waiting = topology(4, input -> delayed(input, byTopic));
        write("a", 1_000);
        harness.runToEnd(waiting);

        assertThatThrownBy(() -> rescale(Rescaling.to(8))).hasMessageContainingAll("wait-timers", "--in-place");
    }

    @Test
    void windowsAreSuppressed_rescaleAsksForTheBytesOfTheBufferToo() throws InterruptedException {
        Topology finals = finalResults();
        write("a", 1_000);
        harness.runToEnd(finals);

        Rescaling rescaling = Rescaling.to(3).byKey("texts", RegistryPrefix::bodyOf);
        assertThatThrownBy(() -> rescale(rescaling)).hasMessageContainingAll("store held-store", "schema id");
        rescale(rescaling.byKey("held-store", RegistryPrefix::bodyOf));
        write("b", 2_000);
        write("tick", 600_000);
        harness.runToEnd(finals);

        assertEachKeyHas("ab");
    }

    @Test
    void windowsHaveOtherBytes_countThatIsNoMultipleIsRefused() throws InterruptedException {
        Topology finals = finalResults();
        write("a", 1_000);
        harness.runToEnd(finals);
        rescale(Rescaling.to(2).byKey("texts", RegistryPrefix::bodyOf).byKey("held-store", RegistryPrefix::bodyOf));
        harness.runToEnd(finals);

        assertThatThrownBy(() -> rescale(Rescaling.to(3)
                        .byKey("texts", RegistryPrefix::bodyOf)
                        .byKey("held-store", RegistryPrefix::bodyOf)))
                .hasMessageContainingAll("store texts", "multiple of 2");
    }

    @Test
    void largeNumbersAreTheKeysOfSuppressedWindows_areNotTakenForIds() throws InterruptedException {
        Topology finals = topology(
                1,
                input -> input.groupBy((key, text) -> 1L << 40, Grouped.with(Serdes.Long(), TEXT))
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                        .reduce(String::concat)
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                        .toStream((window, text) -> "all"));
        write("a", 1_000);
        harness.runToEnd(finals);

        rescale(Rescaling.to(3));
        write("tick", 600_000);
        harness.runToEnd(finals);

        assertThat(output()).containsExactly("all=" + "a".repeat(KEYS.size()));
    }

    @Test
    void rowsArePutIntoAnEmptyStore_needTheBytesOfTheirTopic() throws InterruptedException {
        Topology texts = topology(
                3,
                input -> input.filter((key, text) -> !text.isEmpty())
                        .groupByKey(Grouped.with(withId, TEXT))
                        .reduce(String::concat, Materialized.as("texts"))
                        .toStream());
        write("", 1_000);
        harness.runToEnd(texts);
        Savepoints savepoints = Savepoints.of(harness.settings());
        var saved = savepoints.create(directory.resolve("saved"));
        var store = new SavedStore<>("texts", withId, TEXT);

        try (SavepointEdit edit = saved.edit(directory.resolve("refused"))) {
            assertThatThrownBy(() -> edit.put(store, "k0", "a")).hasMessageContainingAll("schema id", "byKey");
        }
        try (SavepointEdit edit = saved.edit(directory.resolve("edited"))) {
            edit.byKey("texts", RegistryPrefix::bodyOf);
            edit.putAll(store, rows -> KEYS.forEach(key -> rows.accept(key, "a")));
            savepoints.restore(edit.commit(), RestoreOptions.defaults().overwriting());
        }
        write("b", 2_000);
        harness.runToEnd(texts);

        // Each edited key gets its update, and then its correction.
        assertThat(output()).hasSize(2 * KEYS.size()).hasSameElementsAs(Lists.transform(KEYS, key -> key + "=ab"));
    }

    @Test
    void producersWriteKeysDifferently_rescaleFromOnePartitionAsks() throws InterruptedException {
        Topology texts = concatenation(Serdes.serdeFrom(
                (topic, key) -> key.toUpperCase(Locale.ROOT).getBytes(UTF_8),
                (topic, bytes) -> new String(bytes, UTF_8).toLowerCase(Locale.ROOT)));
        write("a", 1_000);
        harness.runToEnd(texts);

        assertThatThrownBy(() -> rescale(Rescaling.to(4))).hasMessageContainingAll("store texts", "--by-key texts");
    }

    @Test
    void onlySomeProducersWriteKeysDifferently_rescaleAsks() throws InterruptedException {
        Topology texts =
                concatenation(Serdes.serdeFrom((topic, key) -> key.strip().getBytes(UTF_8), TEXT.deserializer()));
        write("a", 1_000);
        harness.write("in", "k0 ", "b");
        harness.runToEnd(texts);

        assertThatThrownBy(() -> rescale(Rescaling.to(4))).hasMessageContainingAll("store texts", "--by-key texts");
    }

    @Test
    void inputHasTheBytesOfAnOwnSerde_rescaleDoesNotAsk() throws InterruptedException {
        Topology texts = concatenation(
                Serdes.serdeFrom((topic, key) -> key.getBytes(UTF_8), (topic, bytes) -> new String(bytes, UTF_8)));
        write("a", 1_000);
        harness.runToEnd(texts);

        rescale(Rescaling.to(4));
        write("b", 2_000);
        harness.runToEnd(texts);

        assertEachKeyHas("ab");
    }

    @Test
    void suppressionIsLeftOutOfARekey_editIsRefused() throws InterruptedException {
        Topology finals = finalResults();
        write("a", 1_000);
        harness.runToEnd(finals);
        Serde<String> newKeys = new SchemaIds().serde(TEXT, "v2", SchemaIds.Style.IN_HEADER, true);

        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            edit.rekey(new SavedStore<>("texts", withId, TEXT), newKeys, key -> key);

            assertThatThrownBy(edit::commit).hasMessageContainingAll("[held-store] still have", "rekey");
        }
    }

    @Test
    void serializerKeepsTheIdOfTheRepartition_putUsesThatId() throws InterruptedException {
        var registry = new SchemaIds();
        Supplier<Serde<String>> keys = () -> registry.serde(TEXT, "name", SchemaIds.Style.FIRST_ID, true);
        Topology texts = topology(
                1,
                input -> input.groupBy((key, text) -> key, Grouped.with(keys.get(), TEXT))
                        .reduce(String::concat, Materialized.as("texts"))
                        .toStream());
        write("a", 1_000);
        harness.runToEnd(texts);
        Set<String> subjects = registry.subjects();

        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            edit.put(new SavedStore<>("texts", keys.get(), TEXT), "k0", "x");
            Savepoints.of(harness.settings())
                    .restore(edit.commit(), RestoreOptions.defaults().overwriting());
        }
        write("b", 2_000);
        harness.runToEnd(texts);

        assertThat(output()).contains("k0=xb");
        assertThat(registry.subjects()).isEqualTo(subjects);
    }

    private Savepoint save() {
        return Savepoints.of(harness.settings()).create(directory.resolve("saved"));
    }

    private Topology concatenation(Serde<String> keys) {
        return topology(
                1,
                input -> input.groupByKey(Grouped.with(keys, TEXT))
                        .reduce(String::concat, Materialized.as("texts"))
                        .toStream()
                        .filter((key, text) -> text.length() == 2));
    }

    private Topology finalResults() {
        return topology(
                1,
                input -> input.groupByKey(Grouped.with(withId, TEXT))
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                        .reduce(String::concat, Materialized.as("texts"))
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())
                                .withName("held"))
                        .toStream((window, text) -> window.key()));
    }

    private static KStream<String, String> delayed(KStream<String, String> input, Serde<String> keys) {
        return input.delay(
                Delayed.<String, String>inEventTime(MINUTE).withName("wait").withSerdes(keys, TEXT));
    }

    private Topology topology(int partitions, UnaryOperator<KStream<String, String>> operators) {
        harness.createTopic("in", partitions);
        var builder = new StreamsBuilder();
        operators.apply(builder.stream("in")).to("out", Produced.with(TEXT, TEXT));
        return builder.build();
    }

    private void rescale(Rescaling rescaling) {
        Savepoints.of(harness.settings()).rescale(rescaling, directory);
    }

    private void write(String value, long timestamp) {
        harness.write("in", Lists.transform(KEYS, key -> new ProducerRecord<>("in", null, timestamp, key, value)));
    }

    private void assertEachKeyHas(String value) {
        assertThat(output()).containsExactlyInAnyOrderElementsOf(Lists.transform(KEYS, key -> key + "=" + value));
    }

    private List<String> output() {
        return Lists.transform(harness.read("out"), record -> record.replaceFirst("@.*", ""));
    }
}
