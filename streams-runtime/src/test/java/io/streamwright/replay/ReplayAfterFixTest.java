package io.streamwright.replay;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicSpec;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

/** The manual's whole recipe: skip, fix the code, replay. */
@Tag("slow")
final class ReplayAfterFixTest {
    private static final String[] RECIPE = {
        "errors.dead.letter.queue.topic.name",
        "dead",
        "processing.exception.handler",
        LogAndContinueProcessingExceptionHandler.class.getName()
    };

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> in = builder.stream("in");
    private AppHarness harness;
    private volatile boolean isFixed;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "out", "dead").forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void creditFailsAfterTheDebit_transferIsDebitedOnce() throws InterruptedException {
        in.groupByKey()
                .aggregate(
                        () -> "0",
                        (payer, transfer, cents) ->
                                Long.toString(Long.parseLong(cents) - Long.parseLong(transfer.substring(4))))
                .toStream()
                .to("out");
        in.foreach((payer, transfer) -> checkState(isFixed || !transfer.startsWith("zoe")));
        harness.write("in", "ann", "bob 10", "ann", "zoe 20", "ann", "bob 5");
        Topology topology = builder.build();

        assertThat(run(topology)).endsWith("ann=-15");
        assertThat(fixAndReplay()).isOne();
        assertThat(run(topology)).endsWith("ann=-35");
    }

    @Test
    void resultOfAWindowFails_recordThatClosedItCountsOnce() throws InterruptedException {
        in.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(String::concat)
                .toStream((window, value) -> window.key())
                .peek((key, value) -> checkState(isFixed || !key.equals("ann")))
                .to("out");
        harness.write(
                "in",
                List.of(
                        new ProducerRecord<>("in", 0, 0L, "ann", "1"),
                        new ProducerRecord<>("in", 0, 5_000L, "cat", "3")));
        Topology topology = builder.build();
        run(topology);

        assertThat(harness.read("dead")).containsExactly("ann=1@0");
        assertThat(fixAndReplay()).isZero();
        harness.write("in", List.of(new ProducerRecord<>("in", 0, 9_000L, "end", "0")));
        assertThat(run(topology)).containsExactly("cat=3");
    }

    @Test
    void recordFailsBehindDistinct_itsCopyComesOut() throws InterruptedException {
        in.distinct(Duration.ofSeconds(9))
                .peek((key, value) -> checkState(isFixed))
                .to("out");
        harness.write("in", "ann", "1");
        Topology topology = builder.build();

        assertThat(run(topology)).isEmpty();
        assertThat(fixAndReplay()).isOne();
        assertThat(run(topology)).containsExactly("ann=1");
    }

    @ParameterizedTest
    @CsvSource({
        "rows, out, mapper, ann=new bob=old",
        "rows, out, filter, ann=new bob=old",
        "rows, out, repartition, ann=new bob=old",
        "rows, out, lookup, ann=new bob=old",
        "rows, out, call, ann=new bob=old",
        "in, copy, mapper, ann=new bob=old",
        "in, out, mapper, ann=new ann=old bob=old"
    })
    void keyHasALaterRecord_replayLeavesOnlyCompactedCopiesAlone(
            String input, String output, String step, String expected) throws InterruptedException {
        List.of("rows", "copy")
                .forEach(topic ->
                        harness.log().topics().create(new TopicSpec(topic, 1, Map.of("cleanup.policy", "compact"))));
        KStream<String, String> checked = (input.equals("in") ? in : builder.<String, String>stream(input))
                .peek((key, value) -> checkState(isFixed || !value.equals("old")));
        KStream<String, String> copied = switch (step) {
            case "filter" -> checked.filter((key, value) -> true);
            case "repartition" -> checked.repartition();
            case "lookup" -> checked.leftJoin(in.toTable(), (value, other) -> value);
            case "call" ->
                checked.mapValuesAsync(
                        (key, value, call) -> CompletableFuture.completedFuture(value),
                        Async.with(Serdes.String(), Serdes.String()));
            default -> checked.mapValues(value -> value);
        };
        copied.to(output);
        harness.write(input, "ann", "old", "bob", "old", "ann", "new");
        Topology topology = builder.build();
        run(topology);

        fixAndReplay();
        run(topology);

        assertThat(harness.read(output))
                .map(record -> record.replaceAll("@.*", ""))
                .containsExactly(expected.split(" "));
        assertThat(statuses())
                .containsExactly(expected.contains("ann=old") ? Status.REPLAYED : Status.SUPERSEDED, Status.REPLAYED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordHasFailedBehindARepartition_replayLeavesTheNewerOneInACompactedOutput(boolean isCompacted)
            throws InterruptedException {
        harness.log()
                .topics()
                .create(new TopicSpec("copy", 1, Map.of("cleanup.policy", isCompacted ? "compact" : "delete")));
        in.repartition()
                .peek((_, value) -> checkState(isFixed || !value.equals("old")))
                .to("copy");
        harness.write("in", "ann", "old", "bob", "old", "ann", "new");
        Topology topology = builder.build();
        run(topology);

        fixAndReplay();
        run(topology);
        // Once the repartition topic has lost its records, only the user knows that bob has no newer one.
        DeadLetterQueue.of(harness.settings(RECIPE))
                .accepting("unordered-rows")
                .replay(deadLetter -> deadLetter.keyText().equals("bob"));
        run(topology);

        assertThat(harness.read("copy"))
                .map(record -> record.replaceAll("@.*", ""))
                .isEqualTo(isCompacted ? List.of("ann=new", "bob=old") : List.of("ann=new", "ann=old", "bob=old"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"repartition", "mapper", "branch", "lookup", "call", "two repartitions", "fan-out", "merge"})
    void recordOfACompactedInputHasFailedBehindARepartition_replayLeavesTheNewerOneInACopy(String step)
            throws InterruptedException {
        KStream<String, String> rows = compactedInput();
        copyBehindARepartition(
                switch (step) {
                    case "mapper" -> rows.filter((_, _) -> true).mapValues(value -> value);
                    case "branch" ->
                        rows.split(Named.as("all-"))
                                .branch((_, _) -> false)
                                .defaultBranch()
                                .get("all-0");
                    case "lookup" -> rows.leftJoin(in.toTable(), (value, _) -> value);
                    case "call" ->
                        rows.mapValuesAsync(
                                (_, value, _) -> CompletableFuture.completedFuture(value),
                                Async.with(Serdes.String(), Serdes.String()));
                    case "two repartitions" -> rows.repartition();
                    case "fan-out" -> rows.flatMapValues(value -> List.of(value));
                    case "merge" -> rows.merge(in);
                    default -> rows;
                });
        Topology topology = builder.build();
        run(topology);

        fixAndReplay();
        run(topology);
        // Once the repartition topic has lost its records, only the user knows that bob has no newer one.
        DeadLetterQueue.of(harness.settings(RECIPE))
                .accepting("unordered-rows")
                .replay(deadLetter -> deadLetter.keyText().equals("bob"));

        assertThat(run(topology)).containsExactly("ann=new", "bob=old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repartitionTopicOfACompactedInput_decidesAReplayWhileItHasTheRecords(boolean isPurged)
            throws InterruptedException {
        copyBehindARepartition(compactedInput());
        Topology topology = builder.build();
        run(topology);
        if (isPurged) {
            var topics = harness.log().topics();
            topics.deleteRecordsBefore(topics.endOffsets(Set.of(new TopicPartition("app-moved-repartition", 0))));
        }

        fixAndReplay();
        run(topology);
        if (isPurged) {
            assertThat(statuses()).containsExactly(Status.UNORDERED, Status.UNORDERED);
            assertThat(Status.UNORDERED.reason()).contains("--accept unordered-rows");
            DeadLetterQueue.of(harness.settings(RECIPE))
                    .accepting("unordered-rows")
                    .replay(deadLetter -> deadLetter.keyText().equals("bob"));
        } else {
            assertThat(statuses()).containsExactly(Status.SUPERSEDED, Status.REPLAYED);
        }

        assertThat(run(topology)).containsExactly("ann=new", "bob=old");
    }

    private KStream<String, String> compactedInput() {
        harness.log().topics().create(new TopicSpec("rows", 1, Map.of("cleanup.policy", "compact")));
        harness.write("rows", "ann", "old", "bob", "old", "ann", "new");
        return builder.stream("rows");
    }

    private void copyBehindARepartition(KStream<String, String> rows) {
        rows.repartition(Repartitioned.as("moved"))
                .peek((_, value) -> checkState(isFixed || !value.equals("old")))
                .to("out");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void windowOfARecordHasClosed_itsReplayIsShownAsLate(int repartitions) throws InterruptedException {
        KStream<String, String> moved = in.peek((key, value) -> checkState(isFixed || !value.equals("bad")));
        for (int count = 0; count < repartitions; count++) {
            moved = moved.repartition();
        }
        moved.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .reduce(String::concat)
                .toStream((window, value) -> window.key())
                .to("out");
        harness.write(
                "in",
                List.of(
                        new ProducerRecord<>("in", 0, 0L, "ann", "bad"),
                        new ProducerRecord<>("in", 0, 5_000L, "bob", "good"),
                        new ProducerRecord<>("in", 0, 5_001L, "cat", "bad")));
        Topology topology = builder.build();
        run(topology);

        assertThat(fixAndReplay()).isEqualTo(2);

        assertThat(run(topology)).containsExactly("bob=good", "cat=bad");
        assertThat(statuses()).containsExactly(Status.LATE, Status.REPLAYED);
        assertThat(harness.readBytes("out")).allMatch(record -> record.headers().toArray().length == 0);
        assertThat(fixAndReplay()).isZero();
    }

    private List<Status> statuses() {
        List<Status> all = new ArrayList<>();
        DeadLetterQueue.of(harness.settings(RECIPE)).forEach(deadLetter -> all.add(deadLetter.status()));
        return all;
    }

    private List<String> run(Topology topology) throws InterruptedException {
        harness.runToEnd(topology, RECIPE);
        return Lists.transform(harness.read("out"), record -> record.substring(0, record.indexOf('@')));
    }

    private long fixAndReplay() {
        isFixed = true;
        return DeadLetterQueue.of(harness.settings(RECIPE)).replay(any -> true);
    }
}
