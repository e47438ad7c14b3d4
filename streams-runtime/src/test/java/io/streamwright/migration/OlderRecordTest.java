package io.streamwright.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Lists;
import io.streamwright.control.Cut;
import io.streamwright.control.Derivation;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.Fill;
import io.streamwright.control.GrownInput;
import io.streamwright.control.InputUse;
import io.streamwright.control.Keys;
import io.streamwright.control.Notes;
import io.streamwright.control.OutputEnds;
import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.RecordedOperator;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.RepairMark;
import io.streamwright.control.Rewind;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.topology.RowKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the bytes of released builds become today's entries. */
final class OlderRecordTest {
    private static final String ORPHAN =
            "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";
    private static final TopicPartition IN = new TopicPartition("in", 1);

    @Test
    void store_isRead() {
        var serdes = new RecordedSerdes(
                Map.of("key.type", "Long"),
                Map.of(),
                "",
                Map.of("key.window.bytes", 8),
                true,
                Optional.of(Set.of("f1")));
        var rows = new Partitioning(
                RowKind.TABLE,
                Partitioning.Owner.KEY,
                ImmutableSetMultimap.of("in", "a", "in", "b"),
                Set.of("in"),
                8,
                Map.of(),
                "left",
                Set.of("later"),
                9,
                true);
        var store = new StateDescription(
                "key-value store",
                "app-s-changelog",
                "A",
                "B",
                Map.of("in", 2),
                Set.of("in"),
                Set.of("out"),
                serdes,
                Optional.of(rows),
                Map.of("in", true),
                true,
                Notes.NONE
                        .withReadings(Set.of("y", "x"))
                        .withNeeds(Map.of("in", InputUse.ROWS))
                        .withOperator(Optional.of(new RecordedOperator(
                                Optional.of("hash"),
                                Optional.of(new Derivation("kinds", Set.of("t"), Optional.of(List.of("count")))),
                                false))),
                false);

        assertThat(store.copied(topic -> "new-" + topic).grown()).containsOnlyKeys("new-in");
        assertStored(new Entry.State("s", store), "s", """
                shape=key-value store
                topic=app-s-changelog
                topic.id=A
                written.to=B
                inputs=in:2
                sources=in
                outputs=out
                key.type=Long
                key.window.bytes=8
                serdes.headers=true
                serdes.accepted=f1
                role=TABLE
                rows.owner=KEY
                sized.by=in:a b
                keyed.by=in
                unhashed.bytes=8
                subscribers=left
                retention.ms=9
                later.stores=later
                grown=in:true
                emits.on.close=true
                note.reads=x,y
                note.needs=in:ROWS
                note.surroundings=hash
                note.operators=kinds
                note.tables=t
                note.methods=count
                orphaned=false""");
    }

    @ParameterizedTest
    @ValueSource(strings = {"filled", "needs", "adopted", "/cache"})
    void storeIsNamedLikeANoteOrAKey_keepsItsDescriptionAndItsEdits(String store) {
        DeploymentImage image = imageOf(
                store,
                "shape=key-value store\ntopic=\ntopic.id=\nwritten.to=\ninputs=in:1\nsources=in\norphaned=false",
                "application edits",
                ORPHAN + "note." + store + "=abc:5");

        assertThat(image.deployment().descriptions()).containsOnlyKeys(store);
        assertThat(image.deployment().state().edits().places()).containsExactly(store);
    }

    @Test
    void fill_isRead() {
        var fill = new RecordedFill(
                new Fill(7, Set.of("s", "t"), Set.of("s"), Set.of("t"), Map.of(IN, 3L)),
                "mark",
                Map.of("in", 2),
                Map.of(IN, 4L));

        assertStored(new Entry.Filling(fill), "application fill", """
                shape=changelog topic
                topic=
                topic.id=
                written.to=original
                inputs=in:2
                sources=in
                outputs=
                serdes.headers=false
                grown=
                emits.on.close=false
                note.cleared=s
                note.id=7
                note.outdated.below=in:1:3
                note.quiet=t
                note.targets=s,t
                note.tool.offsets=in:1:4
                note.topology=mark
                orphaned=true""");
    }

    @Test
    void topics_isRead() {
        var topics = new RecordedTopics(
                Map.of("app-s-changelog", Map.of("cleanup.policy", "compact,delete")),
                Set.of("in"),
                Set.of("out"),
                Set.of("in"),
                Set.of("rates"),
                Map.of("segment.ms", "5"),
                true,
                false);
        String text = """
                reads=in
                writes=out
                routable=in
                globals=rates
                common=segment.ms=5
                complete=true
                ignores.partitioner=false
                internal.app-s-changelog=cleanup.policy=compact%2Cdelete""";

        assertStored(new Entry.Topics(topics), "application topics", ORPHAN + text);
        assertNoted(new Event.Topics(topics), "topics " + text);
    }

    @Test
    void marksAndIds_isRead() {
        assertStored(
                new Entry.Mark(new RepairMark(RepairMark.Command.RESTORE, 7)),
                "application mark",
                ORPHAN + "unfinished=RESTORE 7;");
        assertStored(new Entry.Inherited(Optional.of("A"), false), "application ledger", ORPHAN + "A");
        assertThat(imageOf("application ledger", ORPHAN + "superseded").inherited())
                .isEqualTo(Entry.Inherited.NOTHING);
        assertStored(new Entry.TopicId("in", SubstituteId.RECORDED.withLowerHalf(-7)), "id of in", "-7");
    }

    @Test
    void requests_isRead() {
        var cut = new Cut("next", true, ImmutableTable.of(1, "a b", 9L));

        assertStored(new Entry.Drain(7, Map.of(), Set.of(), Optional.empty()), "application history drain", "drain 7 ");
        assertStored(
                new Entry.Drain(7, Map.of(IN, 3L), ImmutableSet.of("a", "b"), Optional.of(cut)),
                "application history drain",
                "drain 7 a,b in 1 3\nnext true a+b 1 9");
        assertStored(new Entry.Resume(), "application history drain", "resume");
        assertStored(new Entry.Live(), "application history role", "live");
        assertStored(
                new Entry.Retirement("next", ImmutableSet.of("a", "b")),
                "application history role",
                "retired next a b");
    }

    @Test
    void events_isRead() {
        var outputs = new OutputEnds(ImmutableMap.of(
                "out", new OutputEnds.Topic("A", List.of(3L, 4L)), "dead", new OutputEnds.Topic("", List.of())));

        assertNoted(new Event.Begin("A"), "begin A");
        assertNoted(new Event.Begin(""), "begin ");
        assertNoted(new Event.Savepoint(7, Optional.empty()), "savepoint 7");
        assertNoted(new Event.Savepoint(7, Optional.of(outputs)), "savepoint 7 running out A 3,4 dead  ");
        assertNoted(new Rewind(7, Map.of(IN, new Rewind.Range("", 3, 4)), true), "rewind 7 true in 1  3 4");
        assertNoted(new GrownInput("in", "A", 2, true, List.of(3L, 4L)), "grown in A 2 true 3 4");
        assertNoted(new Event.Intermediate("in"), "intermediate in");
        assertNoted(new Event.Ledger("A"), "ledger A");
        assertNoted(new Event.Replays(), "replays");
        assertNoted(new Event.Gap(), "gap");
        assertNoted(new Event.Former(3, 7, new Event.Savepoint(5, Optional.empty())), "former 3 7 savepoint 5");
        assertNoted(new Event.Imported(4), "imported 4");
        assertNoted(new Event.Resetting(List.of("A")), "resetting A");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conversionIsReadInPartOrCompacted_valuesStay(boolean hasWitness) {
        List<String> texts = new ArrayList<>(List.of(
                "application history 1",
                "begin A",
                "application topics",
                ORPHAN + "reads=in",
                "topic t",
                ORPHAN.strip(),
                "application ledger",
                ORPHAN + "A",
                "application history drain",
                "drain 7 ",
                "application history role",
                "live"));
        if (hasWitness) {
            texts.addAll(List.of("application history witness", ORPHAN + "witness=true"));
        }
        DeploymentImage older = imageOf(texts.toArray(String[]::new));
        assertThat(older.awaitsConversion()).isTrue();
        assertThat(older.inherited().hasUnorderedLetters()).isEqualTo(!hasWitness);

        Map<String, String> compacted = new LinkedHashMap<>();
        Lists.partition(texts, 2).forEach(pair -> compacted.put(pair.getFirst(), pair.getLast()));
        for (Entry entry : older.conversion()) {
            texts.addAll(Arrays.asList(entry.key(), entry.value()));
            compacted.compute(entry.key(), (_, _) -> entry.value());
            assertThat(valuesOf(imageOf(texts.toArray(String[]::new)))).isEqualTo(valuesOf(older));
        }

        DeploymentImage converted = imageOf(compacted.entrySet().stream()
                .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                .toArray(String[]::new));
        assertThat(valuesOf(converted)).isEqualTo(valuesOf(older));
        assertThat(converted.conversion()).isEmpty();
        assertThat(compacted.keySet())
                .filteredOn(key -> !key.startsWith(Keys.PREFIX))
                .containsExactly("application history 1", "application history drain");
    }

    private static List<Object> valuesOf(DeploymentImage image) {
        return List.of(image.deployment(), image.inherited(), image.drain(), image.role(), image.events());
    }

    private static void assertNoted(Event event, String value) {
        assertThat(OlderEvents.read(value)).isEqualTo(event);
    }

    private static void assertStored(Entry entry, String key, String value) {
        assertThat(imageOf(key, value).conversion()).contains(entry);
    }

    private static DeploymentImage imageOf(String... keysAndValues) {
        List<LogRecord> records = new ArrayList<>();
        for (List<String> pair : Lists.partition(Arrays.asList(keysAndValues), 2)) {
            byte[] value = pair.getLast() == null ? null : pair.getLast().getBytes(UTF_8);
            records.add(new LogRecord(records.size(), 0, pair.getFirst().getBytes(UTF_8), value, LogRecord.NO_HEADERS));
        }
        return new DeploymentImage("app", DeploymentImage.Presence.READ, false).with(records, 0);
    }
}
