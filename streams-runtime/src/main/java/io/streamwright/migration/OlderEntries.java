package io.streamwright.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.streamwright.control.Correction;
import io.streamwright.control.Cut;
import io.streamwright.control.Entry;
import io.streamwright.control.KeyLayout;
import io.streamwright.control.Keys;
import io.streamwright.control.OutputTopic;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.RepairMark;
import io.streamwright.control.TableOutput;
import io.streamwright.log.client.SubstituteId;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Reads the requests of releases up to 1daf23ee, and the entries of their records that are no part of the {@link OlderState}. */
public final class OlderEntries {
    static final String HISTORY_PREFIX = "application history ";
    static final String WITNESS = HISTORY_PREFIX + "witness";
    static final String PAUSE = HISTORY_PREFIX + "pause";
    static final String DRAIN = HISTORY_PREFIX + "drain";
    static final String ROLE = HISTORY_PREFIX + "role";
    static final String LEDGER = "application ledger";

    /** Precedes the content of an entry, so that still older releases took it for an orphaned topic. */
    static final String ORPHAN =
            "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";

    private static final String TOPICS = "application topics";
    private static final String MARK = "application mark";
    private static final String OUTPUTS = "application outputs";
    private static final String CORRECTIONS = "application corrections";
    private static final String OUTPUT_TOPICS = "application output topics";
    private static final String MEND = "application mend";
    private static final Set<String> OF_APPLICATION =
            Set.of(TOPICS, MARK, LEDGER, OUTPUTS, CORRECTIONS, OUTPUT_TOPICS, MEND);
    private static final String ID_PREFIX = "id of ";
    private static final String INTERNAL = "internal.";
    private static final Splitter LIST = Splitter.on(',').omitEmptyStrings();

    private OlderEntries() {}

    static boolean isOfState(String key) {
        return !OF_APPLICATION.contains(key) && !key.startsWith(ID_PREFIX) && !key.startsWith(HISTORY_PREFIX);
    }

    /** Returns today's entry; empty if a restore by a release that did not know the key has rewritten it without its content. */
    static Optional<Entry> ofRecord(String key, String value) {
        if (key.startsWith(ID_PREFIX)) {
            return Optional.ofNullable(Longs.tryParse(value))
                    .map(half -> new Entry.TopicId(
                            key.substring(ID_PREFIX.length()), SubstituteId.RECORDED.withLowerHalf(half)));
        }
        Optional<String> content = behind(ORPHAN, value);
        try {
            return switch (key) {
                case TOPICS -> content.map(text -> new Entry.Topics(topics(text)));
                case MARK -> content.flatMap(RepairMark::parse).map(Entry.Mark::new);
                case OUTPUTS ->
                    behind(ORPHAN + "table.outputs=true", value)
                            .map(text -> new Entry.Outputs(
                                    Maps.transformValues(Fields.named(text, "\noutput."), OlderEntries::output)));
                case OUTPUT_TOPICS ->
                    behind(ORPHAN + "output.topics=true", value)
                            .map(text -> new Entry.OutputTopics(
                                    Maps.transformValues(Fields.named(text, "\noutput."), OlderEntries::outputTopic)));
                case CORRECTIONS ->
                    content.filter(text -> text.startsWith("correction.list=")).map(OlderEntries::corrections);
                case MEND ->
                    behind(ORPHAN + "mend=", value)
                            .map(Fields::of)
                            .map(line -> new Entry.Mend(
                                    line.number(0),
                                    line.integer(1),
                                    Entry.Mend.Stage.valueOf(line.text(2)),
                                    line.text(3),
                                    line.number(4)));
                default -> Optional.empty();
            };
        } catch (IllegalArgumentException malformed) {
            return Optional.of(new Entry.Damaged(key, value, String.valueOf(malformed.getMessage())));
        }
    }

    static Optional<String> behind(String prefix, String value) {
        return value.startsWith(prefix) ? Optional.of(value.substring(prefix.length())) : Optional.empty();
    }

    /** Returns today's request for a drain or a role; empty if the role is unknown. */
    static Optional<Entry> request(String key, String value) {
        List<Fields> lines =
                Splitter.on('\n').splitToStream(value).map(Fields::of).toList();
        Fields first = lines.getFirst();
        try {
            if (key.equals(DRAIN)) {
                return Optional.of(first.text(0).equals("drain") ? drain(lines) : new Entry.Resume());
            }
            return switch (first.text(0)) {
                case "live" -> Optional.of(new Entry.Live());
                case "retired" -> Optional.of(new Entry.Retirement(first.text(1), ImmutableSet.copyOf(first.from(2))));
                default -> Optional.empty();
            };
        } catch (IllegalArgumentException malformed) {
            return Optional.of(new Entry.Damaged(
                    key.equals(DRAIN) ? Keys.DRAIN : Keys.ROLE, value, String.valueOf(malformed.getMessage())));
        }
    }

    private static Entry.Drain drain(List<Fields> lines) {
        Fields first = lines.getFirst();
        Map<TopicPartition, Long> ends = new HashMap<>();
        first.groupsFrom(3, 3).forEach(end -> ends.put(end.partition(0), end.number(2)));
        return new Entry.Drain(
                first.number(1),
                ends,
                ImmutableSet.copyOf(first.list(2)),
                lines.stream().skip(1).findFirst().map(OlderEntries::cutIn));
    }

    private static Cut cutIn(Fields line) {
        ImmutableTable.Builder<Integer, String, Long> floors = ImmutableTable.builder();
        for (Fields floor : line.groupsFrom(2, 3)) {
            floors.put(floor.integer(1), URLDecoder.decode(floor.text(0), UTF_8), floor.number(2));
        }
        return new Cut(line.text(0), line.flag(1), floors.build());
    }

    /** Reads a list of topics, which savepoints have too. It has lines of {@code name=value}, and settings as the query of a URL. */
    public static RecordedTopics topics(String text) {
        Map<String, String> fields = Splitter.on('\n')
                .withKeyValueSeparator(Splitter.on('=').limit(2))
                .split(text);
        Function<String, Set<String>> list = name -> ImmutableSet.copyOf(LIST.split(fields.getOrDefault(name, "")));
        Map<String, Map<String, String>> internal = new HashMap<>();
        Maps.filterKeys(fields, name -> name.startsWith(INTERNAL))
                .forEach((name, settings) -> internal.put(name.substring(INTERNAL.length()), settingsIn(settings)));
        return new RecordedTopics(
                internal,
                list.apply("reads"),
                list.apply("writes"),
                list.apply("routable"),
                list.apply("globals"),
                settingsIn(fields.getOrDefault("common", "")),
                Boolean.parseBoolean(fields.get("complete")),
                Boolean.parseBoolean(fields.getOrDefault("ignores.partitioner", "true")));
    }

    private static Map<String, String> settingsIn(String text) {
        return Map.copyOf(Maps.transformValues(
                Splitter.on('&').omitEmptyStrings().withKeyValueSeparator('=').split(text),
                value -> URLDecoder.decode(value, UTF_8)));
    }

    private static Entry.Corrections corrections(String content) {
        List<Fields> lines = List.copyOf(Fields.named(content, "\ncorrection.").values());
        Fields first = lines.getFirst();
        return new Entry.Corrections(
                first.number(0),
                lines.stream().skip(1).map(OlderEntries::correction).toList(),
                first.text(1),
                Set.copyOf(first.list(2)));
    }

    private static TableOutput output(Fields line) {
        return new TableOutput(
                Set.copyOf(line.list(0)),
                Set.copyOf(line.list(1)),
                line.list(2),
                line.text(3),
                line.textFrom(7),
                line.list(4).stream().findAny().map(TableOutput.Obstacle::valueOf),
                line.flag(5),
                line.flag(6));
    }

    private static Correction correction(Fields line) {
        Map<Integer, Correction.Range> ranges = new HashMap<>();
        line.groupsFrom(8, 3)
                .forEach(range -> ranges.put(range.integer(0), new Correction.Range(range.number(1), range.number(2))));
        return new Correction(
                Correction.Kind.valueOf(line.text(0)),
                line.text(1),
                new KeyLayout(line.text(2), line.integer(3), line.integer(4), Set.copyOf(line.list(5))),
                Set.copyOf(line.list(6)),
                line.text(7),
                ranges,
                /* generation= */ 0);
    }

    private static OutputTopic outputTopic(Fields line) {
        return new OutputTopic(
                line.text(0),
                line.flag(1),
                Optional.of(line.textFrom(2)).filter(text -> !text.isEmpty()),
                Optional.empty());
    }
}
