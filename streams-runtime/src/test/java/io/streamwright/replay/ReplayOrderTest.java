package io.streamwright.replay;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.SinkWriter;
import io.streamwright.state.Stores;
import io.streamwright.testing.InMemorySink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays into outputs in which only the last record of a key counts. The topics "rows" and "copy" are compacted. */
@Tag("slow")
final class ReplayOrderTest {
    private static final String[] RECIPE = {
        "errors.dead.letter.queue.topic.name",
        "dead",
        "processing.exception.handler",
        LogAndContinueProcessingExceptionHandler.class.getName()
    };

    private final StreamsBuilder builder = new StreamsBuilder();
    private AppHarness harness;
    private Topology topology;
    private String output;
    private volatile boolean isFixed;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "other", "out", "counts", "dead").forEach(topic -> harness.createTopic(topic, 1));
        List.of("rows", "copy")
                .forEach(topic ->
                        harness.log().topics().create(new TopicSpec(topic, 1, Map.of("cleanup.policy", "compact"))));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @CsvSource({
        "in, fail repartition, copy",
        "in, merge fail, copy",
        "rows, fail merge, out",
        "rows, fail flatMapValues, out"
    })
    void laterRecordHasReplacedIt_isLeftOutAndOtherKeysAreReplayed(String input, String steps, String to)
            throws InterruptedException {
        build(input, steps, to);
        harness.write(input, "ann", "old", "bob", "old", "ann", "new");
        run();

        assertThat(replay()).containsExactly("ann=new", "bob=old");
        assertThat(statuses()).containsExactly(Status.SUPERSEDED, Status.REPLAYED);
    }

    @ParameterizedTest
    @CsvSource({
        "in, fail filter, copy",
        "in, fail flatMapValues, copy",
        "in, fail processValues, copy",
        "in, fail call, copy",
        "in, call fail, copy",
        "in, fail filter repartition, copy",
        "rows, fail repartition count, out",
        "rows, fail store, out",
        "in, fail topic, copy",
        "rows, topic fail, out"
    })
    void laterRecordMayHaveReplacedIt_isUnorderedAndOtherKeysAreReplayed(String input, String steps, String to)
            throws InterruptedException {
        build(input, steps, to);
        harness.write(input, "ann", "old", "bob", "old", "ann", "new");
        run();

        assertThat(replay()).containsExactly("ann=new", "bob=old");
        assertThat(statuses()).containsExactlyInAnyOrder(Status.UNORDERED, Status.REPLAYED);
    }

    @ParameterizedTest
    @CsvSource({
        "rows, fail selectKey, out",
        "rows, fail flatMap, out",
        "rows, fail process, out",
        "rows, fail selectKey repartition, out",
        "rows, selectKey repartition fail, out",
        "rows, process repartition fail, out",
        "rows, repartition fail selectKey, out",
        "in, fail selectKey, copy",
        "in, repartition fail flatMap, copy"
    })
    void recordOfAnotherKeyMayHaveReplacedIt_isUnorderedAndTheRemedyEndsWithTheNewest(
            String input, String steps, String to) throws InterruptedException {
        build(input, steps, to);
        harness.write(input, "bob", "old", "ann", "new");
        run();

        assertThat(replay()).containsExactly("all=new");
        assertThat(statuses()).containsExactly(Status.UNORDERED);

        assertThat(Status.UNORDERED.reason()).contains("--accept unordered-rows", "to the input again");
        assertThat(replayUnordered()).containsExactly("all=new", "all=old");
        harness.write(input, "ann", "new");
        assertThat(run()).endsWith("all=new");
        assertThat(statuses()).containsExactly(Status.REPLAYED);
    }

    @ParameterizedTest
    @CsvSource({"rows, fail selectKey, out", "in, fail process, copy", "in, fail flatMap repartition, copy"})
    void onlySkippedRecordsHaveFollowed_allAreReplayedInOrder(String input, String steps, String to)
            throws InterruptedException {
        build(input, steps, to);
        harness.write(input, "ann", "new", "bob", "old", "cat", "old2");
        run();

        assertThat(replay()).containsExactly("all=new", "all=old", "all=old2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"fail selectKey", "selectKey repartition fail", "fail process merge", "fail topic selectKey"})
    void topicsHoldEvents_recordIsReplayedAfterNewerOnes(String steps) throws InterruptedException {
        build("in", steps, "out");
        harness.write("in", "ann", "old", "ann", "new");
        run();

        assertThat(replay()).containsExactly("all=new", "all=old");
    }

    /** A delay does not keep the offsets of its records. */
    @ParameterizedTest
    @CsvSource({
        "rows, delay fail, UNORDERED, UNORDERED",
        "rows, grace fail, UNORDERED, REPLAYED",
        "in, delay fail, REPLAYED, REPLAYED"
    })
    void recordHasWaitedInAStore_isUnorderedIfARowMayHaveReplacedIt(
            String input, String steps, Status ofAnn, Status ofBob) throws InterruptedException {
        build(input, steps, "out");
        harness.write(input, "ann", "old", "bob", "old", "ann", "new");
        write(input, 5_000, "end", "0");
        run();

        assertThat(replay()).contains("ann=new");
        assertThat(statuses()).containsExactly(ofAnn, ofBob);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eventsGoToADatabase_onlyAMirrorKeepsTheNewerRecord(boolean isMirror) throws InterruptedException {
        var database = new InMemorySink<String, String>();
        class Mirror implements MirrorSink<String, String> {
            @Override
            public SinkWriter<String, String> open(TopicPartition partition) {
                return database.open(partition);
            }

            @Override
            public long revision() {
                return 0;
            }
        }
        after("fail", builder.stream("in")).writeTo("database", isMirror ? new Mirror() : database);
        finish("out");
        harness.write("in", "ann", "old", "bob", "old", "ann", "new");
        run();

        replay();

        assertThat(database.records())
                .map(row -> row.key() + "=" + row.value())
                .isEqualTo(isMirror ? List.of("ann=new", "bob=old") : List.of("ann=new", "ann=old", "bob=old"));
    }

    @Test
    void aggregationWritesACompactedOutput_countsTheReplayedRecord() throws InterruptedException {
        after("fail selectKey", builder.stream("rows"))
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to("copy");
        finish("copy");
        harness.write("rows", "ann", "old", "ann", "new");
        run();

        assertThat(replay()).endsWith("all=newold");
    }

    @Test
    void filterHasDroppedTheLaterRecord_acceptedReplayWritesTheSkippedOne() throws InterruptedException {
        build("in", "fail filter", "copy");
        harness.write("in", "ann", "old", "ann", "dropped");
        run();

        assertThat(replay()).isEmpty();
        assertThat(statuses()).containsExactly(Status.UNORDERED);
        assertThat(replayUnordered()).containsExactly("ann=old");
    }

    @Test
    void recordHasNoKey_isUnorderedBehindANewKey() throws InterruptedException {
        build("in", "fail selectKey", "copy");
        harness.write("in", null, "old", null, "new", null, "old2");
        run();

        assertThat(replay()).containsExactly("all=new", "all=old2");
        assertThat(statuses()).containsExactly(Status.UNORDERED, Status.REPLAYED);
    }

    @ParameterizedTest
    @CsvSource({"ann, 20, UNORDERED", "ann, 5, REPLAYED", "bob, 20, REPLAYED"})
    void mergedInputHasARecord_onlyANewerOneOfItsKeyStopsTheReplay(String key, long timestamp, Status status)
            throws InterruptedException {
        build("rows", "fail merge", "out");
        write("rows", 10, "ann", "old");
        write("other", timestamp, key, "new");
        run();

        assertThat(replay().contains("ann=old")).isEqualTo(status == Status.REPLAYED);
        assertThat(statuses()).containsExactly(status);
    }

    @Test
    void mergedInputHasLostRecords_isUnordered() throws InterruptedException {
        build("rows", "fail merge", "out");
        write("rows", 10, "ann", "old");
        write("other", 20, "ann", "new");
        run();
        harness.log().topics().deleteRecordsBefore(Map.of(new TopicPartition("other", 0), 1L));

        assertThat(replay()).containsExactly("ann=new");
        assertThat(statuses()).containsExactly(Status.UNORDERED);
    }

    @ParameterizedTest
    @CsvSource({"20, UNORDERED", "5, REPLAYED"})
    void otherPartitionHasARecord_onlyANewerOneStopsTheReplayBehindANewKey(long timestamp, Status status)
            throws InterruptedException {
        harness.createTopic("wide", 2);
        build("wide", "fail selectKey", "copy");
        write("wide", 10, keyIn(0), "old");
        write("wide", timestamp, keyIn(1), "new");
        run();

        assertThat(replay().contains("all=old")).isEqualTo(status == Status.REPLAYED);
        assertThat(statuses()).containsExactly(status);
    }

    @ParameterizedTest
    @CsvSource({"in, copy, true, UNORDERED", "rows, out, true, UNORDERED", "in, copy, false, REPLAYED"})
    void inputHasGrownWithoutARescale_onlyANewerRecordOfTheMovedKeyStopsTheReplay(
            String input, String to, boolean hasNewer, Status status) throws InterruptedException {
        build(input, "fail", to);
        write(input, 10, keyIn(1), "old");
        run();
        harness.log().topics().growTo(input, 2);
        harness.write(input, List.of(new ProducerRecord<>(input, 1, 20L, hasNewer ? keyIn(1) : "other", "new")));
        run();

        assertThat(replay().contains(keyIn(1) + "=old")).isEqualTo(!hasNewer);
        assertThat(statuses()).containsExactly(status);
    }

    @Test
    void globalTableReadsAnOutput_keepsTheNewerRecord() throws InterruptedException {
        builder.globalTable("out");
        build("in", "fail", "out");
        harness.write("in", "ann", "old", "bob", "old", "ann", "new");
        run();

        assertThat(replay()).containsExactly("ann=new", "bob=old");
        assertThat(statuses()).containsExactly(Status.SUPERSEDED, Status.REPLAYED);
    }

    @ParameterizedTest
    @CsvSource({
        "fail byValue, new=new old=old, REPLAYED",
        "fail topic byValue, new=new old=old, REPLAYED",
        "fail process, all=new all=old, REPLAYED",
        "fail repartition, ann=new, SUPERSEDED"
    })
    void tableFollowsARepartition_acceptedReplayIsSupersededOnlyIfItKeepsItsKey(
            String steps, String results, Status status) throws InterruptedException {
        after(steps, builder.stream("in")).toTable().toStream().to("out");
        finish("out");
        harness.write("in", "ann", "old", "ann", "new");
        run();
        replay();
        assertThat(statuses()).containsExactly(Status.UNORDERED);

        assertThat(replayUnordered()).containsExactly(results.split(" "));
        assertThat(statuses()).containsExactly(status);
    }

    @ParameterizedTest
    @CsvSource({"in, UNORDERED, ann=old", "rows, SUPERSEDED, ''"})
    void filterBeforeATableHasDroppedTheLaterRecord_onlyARowIsSuperseded(String input, Status status, String results)
            throws InterruptedException {
        after("fail filter", builder.stream(input)).toTable().toStream().to("out");
        finish("out");
        harness.write(input, "ann", "old", "ann", "dropped");
        run();

        assertThat(replay()).isEmpty();
        assertThat(statuses()).containsExactly(status);
        assertThat(String.join(" ", replayUnordered())).isEqualTo(results);
    }

    @Test
    void onlyOneOfTwoTablesHasNewKeys_acceptedReplayReachesThatOne() throws InterruptedException {
        KStream<String, String> events = after("fail", builder.stream("in"));
        events.toTable().toStream().to("out");
        after("byValue", events).toTable().toStream().to("out");
        finish("out");
        harness.write("in", "ann", "old", "ann", "new");
        run();
        replay();

        assertThat(replayUnordered()).containsExactlyInAnyOrder("ann=new", "new=new", "old=old");
    }

    private static String keyIn(int partition) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "key " + number)
                .filter(key -> KeyPartitioner.partition(key.getBytes(UTF_8), 2) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void build(String input, String steps, String to) {
        after(steps, builder.stream(input)).to(to);
        finish(to);
    }

    private void finish(String to) {
        output = to;
        topology = builder.build();
    }

    private KStream<String, String> after(String steps, KStream<String, String> input) {
        KStream<String, String> stream = input;
        for (String step : steps.split(" ", -1)) {
            stream = switch (step) {
                case "fail" -> stream.peek((_, value) -> checkState(isFixed || !value.startsWith("old")));
                case "filter" -> stream.filter((_, value) -> !value.equals("dropped"));
                case "repartition" -> stream.repartition();
                case "topic" -> {
                    stream.to("other");
                    yield builder.stream("other");
                }
                case "merge" -> stream.merge(builder.stream("other"));
                case "selectKey" -> stream.selectKey((_, _) -> "all");
                case "byValue" -> stream.selectKey((_, value) -> value);
                case "flatMap" -> stream.flatMap((_, value) -> List.of(KeyValue.pair("all", value)));
                case "flatMapValues" -> stream.flatMapValues(value -> List.of(value));
                case "process" -> stream.process(ToOneKey::new);
                case "processValues" -> stream.processValues(Forwarder::new);
                case "store" -> {
                    builder.addStateStore(Stores.keyValueStoreBuilder(
                            Stores.inMemoryKeyValueStore("seen"), Serdes.String(), Serdes.String()));
                    yield stream.processValues(Forwarder::new, "seen");
                }
                case "count" -> {
                    stream.groupByKey().reduce(String::concat).toStream().to("counts");
                    yield stream;
                }
                case "delay" -> stream.delay(Delayed.inEventTime(Duration.ofMillis(1)));
                case "grace" ->
                    stream.leftJoin(
                            builder.<String, String>table(
                                    "other",
                                    Materialized.as(
                                            Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1)))),
                            (value, _) -> value,
                            Joined.<String, String, String>as("lookup").withGracePeriod(Duration.ofMillis(1)));
                case "call" ->
                    stream.mapValuesAsync(
                            (_, value, _) -> CompletableFuture.completedFuture(value),
                            Async.with(Serdes.String(), Serdes.String()));
                default -> throw new IllegalArgumentException(step);
            };
        }
        return stream;
    }

    private void write(String topic, long timestamp, String key, String value) {
        harness.write(topic, List.of(new ProducerRecord<>(topic, null, timestamp, key, value)));
    }

    private List<String> run() throws InterruptedException {
        harness.runToEnd(topology, RECIPE);
        return Lists.transform(harness.read(output), record -> record.substring(0, record.indexOf('@')));
    }

    private List<String> replay() throws InterruptedException {
        isFixed = true;
        DeadLetterQueue.of(harness.settings(RECIPE)).replay(any -> true);
        return run();
    }

    private List<String> replayUnordered() throws InterruptedException {
        DeadLetterQueue.of(harness.settings(RECIPE)).accepting("unordered-rows").replay(any -> true);
        return run();
    }

    private List<Status> statuses() {
        List<Status> all = new ArrayList<>();
        DeadLetterQueue.of(harness.settings(RECIPE)).forEach(deadLetter -> all.add(deadLetter.status()));
        return all;
    }

    private static final class ToOneKey extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withKey("all"));
        }
    }

    private static final class Forwarder extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            context().forward(record);
        }
    }
}
