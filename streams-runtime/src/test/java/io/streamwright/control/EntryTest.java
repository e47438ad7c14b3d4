package io.streamwright.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableTable;
import io.streamwright.topology.RowKind;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the codec. Released builds read and write the bytes that are spelled out here, so those must never change. */
final class EntryTest {
    private static final String ORPHAN =
            "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";
    private static final TopicPartition IN = new TopicPartition("in", 1);

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("io.streamwright.control.RandomEntries#seeds")
    void everyKindOfEntry_survivesTheCodec(long seed) {
        var entries = new RandomEntries(new Random(seed));
        Set<Class<?>> kinds = new HashSet<>(Set.of(Entry.Damaged.class)); // never written
        for (int drawn = 0; drawn < 1_000; drawn++) {
            Entry entry = entries.next();
            assertThat(Entry.decode(entry.key(), entry.value())).isEqualTo(entry);
            kinds.add(entry.getClass());
            if (entry instanceof Entry.Noted noted) {
                kinds.add(noted.event().getClass());
            }
        }
        RecordedFill fill = entries.fill();
        assertThat(Deployment.EMPTY.withFill(fill).fill()).contains(fill);
        assertThat(kinds).contains(Entry.class.getPermittedSubclasses()).contains(Event.class.getPermittedSubclasses());
    }

    @Test
    void store_hasItsReleasedBytes() {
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
                Notes.NONE.with(Note.ofSet("reads"), Set.of("y", "x")),
                false);

        assertThat(store.copied(topic -> "new-" + topic).grown()).containsOnlyKeys("new-in");
        assertStored(new Entry.Store("s", store), "s", """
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
                orphaned=false""");
        assertStored(new Entry.Removal("s"), "s", null);
    }

    @Test
    void fill_hasItsReleasedBytes() {
        var fill = new RecordedFill(
                new Fill(7, Set.of("s", "t"), Set.of("s"), Set.of("t"), Map.of(IN, 3L)),
                "mark",
                Map.of("in", 2),
                Map.of(IN, 4L));

        assertStored(new Entry.Store(RecordedFill.NAME, fill.toRecord()), "application fill", """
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
    void topics_haveTheirReleasedBytes() {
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
    void marksAndIds_haveTheirReleasedBytes() {
        assertStored(
                new Entry.Mark(new RepairMark(RepairMark.Command.RESTORE, 7)),
                "application mark",
                ORPHAN + "unfinished=RESTORE 7;");
        assertStored(new Entry.FormerLedger(Optional.of("A")), "application ledger", ORPHAN + "A");
        assertStored(new Entry.FormerLedger(Optional.empty()), "application ledger", ORPHAN + "superseded");
        assertStored(new Entry.TopicId("in", -7), "id of in", "-7");
        assertStored(new Entry.Witness(), "application history witness", ORPHAN + "witness=true");
    }

    @Test
    void requests_haveTheirReleasedBytes() {
        var cut = new Cut("next", true, ImmutableTable.of(1, "a b", 9L));

        assertStored(new Entry.Pause(Requests.Stage.PAUSED, 7), "application history pause", "PAUSED 7");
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
    void events_haveTheirReleasedBytes() {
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
        assertNoted(new Event.Former(3, 7, "savepoint 5"), "former 3 7 savepoint 5");
        assertNoted(new Event.Imported(4), "imported 4");
        assertNoted(new Event.Resetting(List.of("A")), "resetting A");
    }

    private static void assertNoted(Event event, String value) {
        var entry = new Entry.Noted(event);
        assertThat(entry.key()).matches("application history -?\\d+");
        assertStored(entry, entry.key(), value);
    }

    private static void assertStored(Entry entry, String key, String value) {
        assertThat(entry.key()).isEqualTo(key);
        assertThat(entry.value()).isEqualTo(value);
        assertThat(Entry.decode(key, value)).isEqualTo(entry);
    }
}
