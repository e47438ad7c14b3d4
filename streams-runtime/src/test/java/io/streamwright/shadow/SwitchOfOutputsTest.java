package io.streamwright.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.control.Entry;
import io.streamwright.control.SimulatedImage;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.state.KeyValueStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a switch asks about outputs and their corrections, and what a comparison of the two sides finds. */
@Tag("slow")
final class SwitchOfOutputsTest extends SwitchFixture {
    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void largeTable_warnsOfTheRowsThatStayDifferent(long factor, boolean warns) {
        outputPartitions = 51;
        startOriginal(sums(in -> in), 111);
        original.write(List.of(new ProducerRecord<>("in", null, timestamp, "b", 1L)));
        startShadow(sums(in -> in.mapValues(value -> factor * value)));

        run(tool().withProgress(line -> {
            lines.add(line);
            if (line.startsWith("the switch is complete")) {
                write(1);
            }
        }));

        assertThat(lines)
                .filteredOn(line -> line.startsWith("WARNING"))
                .hasSize(warns ? 1 : 0)
                .allMatch(line -> line.endsWith("streamwright mend out"));
        assertThat(lines).filteredOn(line -> line.contains("1 keys to update")).hasSize(warns ? 1 : 0);
    }

    @Test
    void correctionOfAnOutputWithOtherProducers_warnsAndAsksIfTheSettingsNameIt() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        Map<Object, Object> settings = new HashMap<>(shadow.settingsOfTools());
        settings.put(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "output:out");

        assertThat(tool().correcting(Set.of("out")).plan()).anyMatch(line -> line.contains("other producers"));
        assertThatThrownBy(tool(settings).correcting(Set.of("out"))::plan)
                .hasMessageContaining("--accept other-producers");
    }

    @Test
    void newFilterDropsARow_asksAndTheCorrectionAnnouncesTheDeletion() {
        startOriginal(sums(in -> in), 111);
        startShadow(builder -> sumsOf(builder.stream("in"))
                .filter((key, sum) -> sum < 100)
                .toStream()
                .to("out"));
        assertAsks("uncorrected", "1 keys to delete");

        assertThat(tool().correcting(Set.of("out")).plan()).anyMatch(line -> line.contains("1 keys to delete"));
        run(tool().correcting(Set.of("out")));

        assertThat(lines).contains("deleting 1 keys of out, which the shadow lacks");
        assertThat(values("out")).containsExactly(111L, null);
    }

    @Test
    void bothAddAFilterAfterTheSavepoint_asks() {
        Consumer<StreamsBuilder> filtered = builder -> sumsOf(builder.stream("in"))
                .filter((key, sum) -> sum < 100)
                .toStream()
                .to("out");
        startOriginal(sums(in -> in), 111);
        restore(save());
        original.stop(false);
        original.deploy(build(filtered));
        startShadow(filtered);

        assertAsks("uncorrected", "without writing them");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shadowCouldNotRetractAKeyFromItsCopy_asksBeforeACorrectionUntilItIsReset(int rebuilds) {
        IntFunction<Consumer<StreamsBuilder>> version = SwitchOfOutputsTest::countsWithOtherKeys;
        startOriginal(version.apply(0), 1);
        for (int number = 0; number <= rebuilds; number++) {
            startShadow(version.apply(number));
            shadow.runFor(30_000);
            shadow.stop(false);
        }
        startShadow(version.apply(rebuilds));

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContainingAll("--accept partial-correction", "without writing them");

        shadow.stop(false);
        reset(shadow);
        startShadow(version.apply(rebuilds));
        run(tool().correcting(Set.of("out")));

        assertThat(original.read("out"))
                .map(row -> row.key() + "=" + row.value())
                .containsExactlyInAnyOrder("group 0=1", "group 0=null", "group " + rebuilds + "=1");
    }

    @Test
    void shadowHasJustFailedToRetractAKey_asksBeforeItsCorrectionsEnd() {
        startOriginal(countsWithOtherKeys(0), 1);
        startShadow(countsWithOtherKeys(0));
        shadow.stop(false);
        shadow.deploy(build(countsWithOtherKeys(1)));
        Supplier<Entry.Corrections> pending =
                () -> SimulatedImage.of(shadow.cluster(), "next").deployment().corrections();
        shadow.runUntil(
                "a correction has failed",
                () -> !CorrectionFeed.failedOutputs(pending.get(), shadow.committedOffsets())
                        .isEmpty());

        assertThatThrownBy(() -> tool().correcting(Set.of("out")).plan())
                .hasMessageContaining("--accept partial-correction");
        assertThat(pending.get().outputs()).containsExactly("out");
    }

    /** Each version has another group, and the later serde cannot read the first keys. Its class does not show that. */
    private static Consumer<StreamsBuilder> countsWithOtherKeys(int number) {
        String mark = number == 0 ? "" : "!";
        Serde<String> marked = Serdes.serdeFrom(
                (topic, key) -> (key + mark).getBytes(UTF_8),
                (topic, key) -> new String(key, 0, key.length - mark.length(), UTF_8));
        return builder -> builder.<String, Long>table("in", Materialized.as("rows"))
                .groupBy((key, value) -> KeyValue.pair("group " + number, value), Grouped.as("groups"))
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts-" + number)
                        .withKeySerde(marked))
                .toStream()
                .to("out", Produced.keySerde(Serdes.String()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreCouldNotCorrectTheOriginalsOutput_asksUnlessTheShadowHasAllRows(boolean beginsWithSavepoint) {
        Function<String, Consumer<StreamsBuilder>> version =
                key -> builder -> sumsOf(builder.<String, Long>stream("in").selectKey((any, value) -> key))
                        .toStream()
                        .mapValues(sum -> sum)
                        .to("out");
        startOriginal(version.apply("right"), 1);
        original.stop(false);
        Savepoint early = original.savepoints().create(directory.resolve("early"));
        original.deploy(build(version.apply("wrong")));
        write(10);
        original.stop(false);
        original.savepoints().restore(early, RestoreOptions.defaults().overwriting());
        original.deploy(build(version.apply("right")));
        write();
        if (beginsWithSavepoint) {
            restore(save());
        }
        startShadow(version.apply("right"));

        if (beginsWithSavepoint) {
            assertAsks("uncorrected", "output out", "restore has changed its rows");
        } else {
            run(tool().correcting(Set.of("out")));
            assertThat(original.read("out"))
                    .map(row -> row.key() + "=" + row.value())
                    .containsExactly("right=1", "wrong=10", "right=11", "wrong=null");
        }
    }

    @Test
    void tableWithoutAStoreGainsAFilter_asks() {
        startOriginal(builder -> builder.table("in").toStream().to("out"), 111);
        startShadow(builder -> builder.<String, Long>table("in")
                .filter((key, value) -> value < 100)
                .toStream()
                .to("out"));

        assertAsks("uncorrected", "output out may keep outdated rows");
    }

    @Test
    void originalWithoutStateHasAFurtherOutput_warnsThatItEnds() {
        startOriginal(builder -> List.of("out", "other").forEach(builder.stream("in")::to), 1);
        startShadow(builder -> builder.stream("in").to("out"));

        run(tool());

        assertThat(lines)
                .anyMatch(line -> line.contains("Check that the shadow writes them all: it names [dead, out]"));
    }

    @Test
    void filterOfTheStreamDropsAKey_asks() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.filter((key, value) -> false)));

        assertAsks("uncorrected", "1 keys to delete");
    }

    @Test
    void answerCoversAnOutputThatNoQuestionHasNamed_warnsOfIt() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.filter((key, value) -> false)));

        run(tool().accepting(Set.of("uncorrected")));

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: accepted: output out may keep outdated rows"));
    }

    @Test
    void dryRun_namesTheTablesThatAreNotCorrected() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in));

        assertThat(tool().plan()).anyMatch(line -> line.startsWith("keep the original's rows in out."));
        assertThat(tool().correcting(Set.of("out")).plan()).noneMatch(line -> line.startsWith("keep"));
    }

    @Test
    void onlyUserCodeGivesOtherRows_warnsAndTheSuccessorShowsIt() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.mapValues(value -> 2 * value)));

        run(tool());

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: output out may differ"));
        assertThat(SimulatedImage.of(shadow.cluster(), shadow.id()).deployment().outputsToMend())
                .containsExactly("out");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newOutputAfterASavepoint_correctionAsksOnlyIfItsCopyLacksRows(boolean isFilled) {
        startOriginal(sums(in -> in), 111);
        restore(save());
        startShadow(builder -> {
            KTable<String, Long> sums = sumsOf(builder.stream("in"));
            sums.toStream().to("out");
            (isFilled ? sums.filter((key, sum) -> true, Materialized.as("all")) : sums)
                    .toStream()
                    .to("other");
        });
        ShadowSwitch correcting = tool().correcting(Set.of("other"));

        if (isFilled) {
            run(correcting);
            assertThat(values("other")).containsExactly(111L);
        } else {
            assertThatThrownBy(correcting::plan).hasMessageContaining("--accept partial-correction");
        }
    }

    @Test
    void laterVersionOfTheShadowFillsItsCopyOfAnOutput_noQuestion() {
        Consumer<StreamsBuilder> code = builder -> sumsOf(builder.stream("in"))
                .filter((key, sum) -> true, Materialized.as("all"))
                .toStream()
                .to("out");
        startOriginal(code, 111);
        startShadow(builder -> sumsOf(builder.stream("in")));
        shadow.stop(false);
        startShadow(code);

        run(tool());
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void tableChoosesItsTopic_asksIfANewFilterDropsARow(boolean hasSavepoint, boolean filters) {
        Function<Boolean, Consumer<StreamsBuilder>> code = isFiltered -> builder -> {
            KTable<String, Long> sums = sumsOf(builder.stream("in"));
            (isFiltered ? sums.filter((key, sum) -> sum < 100) : sums)
                    .toStream()
                    .to((key, sum, context) -> "out");
        };
        startOriginal(code.apply(false), 111);
        if (hasSavepoint) {
            restore(save());
        }
        startShadow(code.apply(filters));

        if (filters) {
            assertAsks("uncorrected", "the topics that user code chooses");
        } else {
            run(tool());
            assertThat(lines).noneMatch(line -> line.contains("WARNING"));
        }
    }

    @Test
    void tableChoosesItsTopicAndHasOtherRows_warns() {
        Function<Long, Consumer<StreamsBuilder>> code =
                factor -> builder -> sumsOf(builder.<String, Long>stream("in").mapValues(value -> factor * value))
                        .toStream()
                        .to((key, sum, context) -> "out");
        startOriginal(code.apply(1L), 111);
        startShadow(code.apply(2L));

        run(tool());

        assertThat(lines)
                .anyMatch(line -> line.startsWith("WARNING: output out is not corrected")
                        && line.contains("user code chooses its topic"));
    }

    @Test
    void severalBranchesWriteAnOutput_warnsOnlyForTheCaseThatTheCodeDiffers() {
        Consumer<StreamsBuilder> code = builder -> {
            KStream<String, Long> sums = sumsOf(builder.stream("in")).toStream();
            sums.to("out");
            sums.mapValues(sum -> -sum).to("out");
        };
        startOriginal(code, 111);
        startShadow(code);

        run(tool());

        assertThat(lines)
                .filteredOn(line -> line.startsWith("WARNING"))
                .singleElement()
                .asString()
                .contains("output out is not compared", "If the new code computes other rows");
    }

    @Test
    void newOutputAndItsCopyLackTheRowsOfASavepoint_warnsBeforeTheCut() {
        startOriginal(sums(in -> in), 111);
        restore(save());
        startShadow(builder -> {
            KStream<String, Long> sums = sumsOf(builder.stream("in")).toStream();
            sums.to("out");
            sums.to("other");
        });

        assertThat(tool().plan())
                .filteredOn(line -> line.startsWith("WARNING"))
                .singleElement()
                .asString()
                .endsWith("streamwright mend other");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shadowDropsAnOutput_warnsAlsoIfItsFormerVersionHasLeftACopy(boolean hasCopy) {
        Consumer<StreamsBuilder> both = builder -> {
            KStream<String, Long> in = builder.stream("in");
            sumsOf(in).toStream().to("out");
            in.to("other");
        };
        startOriginal(both, 111);
        if (hasCopy) {
            startShadow(both);
            shadow.stop(false);
        }
        startShadow(sums(in -> in));

        assertThat(tool().plan()).anyMatch(line -> line.contains("does not write the original's outputs [other]"));
    }

    @Test
    void cacheOfTheShadowSkipsAnAlert_questionAdvisesNoCorrectionOfEvents() {
        Consumer<StreamsBuilder> code = builder -> sumsOf(builder.stream("in"))
                .toStream()
                .filter((key, sum) -> sum == 1)
                .to("out");
        startOriginal(code, 1);
        write(10);
        startShadow(code);

        assertAsks("uncorrected", "with unchanged code", "unless its consumers take its records for events");
    }

    @Test
    void shadowWritesAKeyToAnotherPartition_correctionWarnsOfTheRowThatStays() {
        outputPartitions = 2;
        Function<Integer, Consumer<StreamsBuilder>> code = partition -> builder -> sumsOf(builder.stream("in"))
                .toStream()
                .to("out", Produced.streamPartitioner((topic, key, sum, count) -> Optional.of(Set.of(partition))));
        startOriginal(code.apply(0), 111);
        startShadow(code.apply(1));
        ShadowSwitch correcting = tool().correcting(Set.of("out"));

        assertThat(correcting.plan()).anyMatch(line -> line.contains("1 keys have a row in another partition"));
        run(correcting);

        assertThat(lines)
                .anyMatch(line -> line.startsWith("1 keys of out keep an older row"))
                .anyMatch(line -> line.startsWith("WARNING") && line.endsWith("streamwright mend out"));
    }

    @ParameterizedTest
    @CsvSource({"1, AGREES", "2, DIFFERS"})
    void tableKeepsChanging_comparisonDecides(long factor, Finding expected) {
        startOriginal(sums(KStream::repartition), 1_000_000);
        startShadow(sums(in -> in.repartition().mapValues(value -> factor * value)));
        LongStream.range(0, 600).forEach(step -> original.at(original.elapsedMs() + 30 * step, () -> produce(1)));

        assertThat(compare(Set.of())).isEqualTo(Map.of(expected, 1L));
    }

    @Test
    void eventsAreComparedByKey_comparisonSuggestsTheOption() {
        startOriginal(
                builder -> builder.stream("in")
                        .flatMapValues(any -> List.of(1L, 2L))
                        .to("out"),
                1);
        startShadow(builder ->
                builder.stream("in").flatMapValues(any -> List.of(2L, 1L)).to("out"));

        compare(Set.of());

        assertThat(lines).anyMatch(line -> line.endsWith("use --events out"));
    }

    @Test
    void originalRepeatsEventsAfterARestore_comparisonMissesNone() {
        Consumer<StreamsBuilder> code = builder -> builder.stream("in").to("out");
        startOriginal(code, 1);
        Savepoint saved = save();
        write(2, 2);
        original.stop(false);
        original.savepoints().restore(saved, RestoreOptions.defaults().overwriting());
        original.deploy(build(code));
        startShadow(code);

        assertThat(compare(Set.of("out"))).isEqualTo(Map.of(Finding.AGREES, 3L));
    }

    private Map<Finding, Long> compare(Set<String> events) {
        return ShadowComparison.of(shadow.settingsOfTools())
                .only(Set.of("out"))
                .withEvents(events)
                .run(shadow.logOfTools(), time(), lines::add)
                .get(0)
                .counts();
    }
}
