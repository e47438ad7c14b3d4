package io.streamwright.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.streamwright.loop.Nonces;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A record of the {@code DeploymentTopic}. Each kind writes its key and value, which are UTF-8, and {@link #decode} reads them all.
 *
 * <p>The bytes are chosen for what the start of an earlier release does with them. It takes a value that begins with {@link #ORPHAN} for
 * the description of an orphaned topic, and removes it before it can become outdated. It cannot read the ids, the requests and the
 * history as descriptions, so it ignores them with a warning, and never removes them.
 */
public sealed interface Entry {
    String ORPHAN = "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";

    String key();

    /** Returns null for a tombstone. */
    @Nullable
    String value();

    /** Reads any record. Bytes that make no sense are an entry too, and {@code DeploymentImage} says whom that stops. */
    static Entry decode(String key, @Nullable String value) {
        String text = Objects.requireNonNullElse(value, "");
        try {
            return switch (Keys.sectionOf(key)) {
                case STORES -> value == null ? new Removal(key) : aboutState(key, text);
                case APPLICATION -> value == null ? new Removal(key) : aboutApplication(key, text);
                case REQUESTS -> value == null && key.equals(Keys.WITNESS) ? new Removal(key) : request(key, text);
                case HISTORY -> new Noted(key, Event.decode(text));
            };
        } catch (IllegalArgumentException malformed) {
            return new Damaged(key, text, String.valueOf(malformed.getMessage()));
        }
    }

    private static Entry aboutState(String key, String value) {
        StateDescription description = StateDescription.fromBytes(value.getBytes(UTF_8));
        var _ = RecordedState.ofEntries(Map.of(key, description)); // throws if a fill or mark is malformed
        return new Store(key, description);
    }

    private static Entry aboutApplication(String key, String value) {
        var blank = new Blank(key, value);
        if (key.startsWith(Keys.ID_PREFIX)) {
            Long lowerHalf = Longs.tryParse(value);
            return lowerHalf == null ? blank : new TopicId(key.substring(Keys.ID_PREFIX.length()), lowerHalf);
        }
        if (!value.startsWith(ORPHAN)) {
            return blank; // a restore by an earlier release rewrites an entry without its content
        }
        String content = value.substring(ORPHAN.length());
        return switch (key) {
            case Keys.TOPICS -> new Topics(RecordedTopics.parse(content), value);
            case Keys.OUTPUTS -> content.startsWith(Outputs.FIRST) ? Outputs.parse(content) : blank;
            case Keys.CORRECTIONS -> content.startsWith(Corrections.FIRST) ? Corrections.parse(content) : blank;
            case Keys.OUTPUT_TOPICS -> content.startsWith(OutputTopics.FIRST) ? OutputTopics.parse(content) : blank;
            case Keys.MEND -> content.startsWith(Mend.FIRST) ? Mend.parse(content) : blank;
            case Keys.MARK -> RepairMark.parse(content).<Entry>map(Mark::new).orElse(blank);
            case Keys.LEDGER ->
                new FormerLedger(Optional.of(content).filter(id -> !id.equals(FormerLedger.SUPERSEDED)));
            default -> throw new IllegalStateException("key " + key + " has no format");
        };
    }

    private static Entry request(String key, String value) {
        List<Fields> lines =
                Splitter.on('\n').splitToStream(value).map(Fields::of).toList();
        Fields first = lines.getFirst();
        return switch (key) {
            case Keys.WITNESS -> new Witness();
            case Keys.PAUSE -> new Pause(first.text(0), first.number(1));
            case Keys.DRAIN -> first.text(0).equals(Drain.KIND) ? Drain.decode(lines) : new Resume();
            case Keys.ROLE ->
                switch (first.text(0)) {
                    case Live.KIND -> new Live();
                    case Retirement.KIND -> new Retirement(first.text(1), ImmutableSet.copyOf(first.from(2)));
                    default -> new Blank(key, value);
                };
            default -> throw new IllegalStateException("key " + key + " has no format");
        };
    }

    /** Describes a store, an internal topic that no store accounts for, forwarded edits, or the {@link RecordedFill}. */
    record Store(String key, StateDescription description) implements Entry {

        @Override
        public String value() {
            return new String(description.toBytes(), UTF_8);
        }
    }

    /**
     * Lists the application's topics.
     *
     * @param value as it was read, so that a start replaces a list with the fields of another release
     */
    record Topics(RecordedTopics topics, String value) implements Entry {
        Topics(RecordedTopics topics) {
            this(topics, ORPHAN + topics.toText());
        }

        @Override
        public String key() {
            return Keys.TOPICS;
        }
    }

    /** Describes the outputs of tables, by their names. */
    record Outputs(Map<String, TableOutput> all) implements Entry {
        private static final String FIRST = "table.outputs=true";
        private static final String LINE = "\noutput.";

        public Outputs {
            all = ImmutableSortedMap.copyOf(all);
        }

        @Override
        public String key() {
            return Keys.OUTPUTS;
        }

        @Override
        public String value() {
            var text = new StringBuilder(ORPHAN + FIRST);
            all.forEach(
                    (name, output) -> text.append(LINE).append(name).append('=').append(output.toLine()));
            return text.toString();
        }

        private static Outputs parse(String content) {
            return new Outputs(
                    Maps.transformValues(Fields.named(content.substring(FIRST.length()), LINE), TableOutput::parse));
        }
    }

    /**
     * Lists the corrections that some task has not sent yet.
     *
     * @param id names the list in the tasks' progress, so they start over with another one
     * @param savepoint during a restore, a fingerprint of the savepoint whose differences are in the list; otherwise empty
     * @param uncorrected the outputs of which that restore has warned
     */
    record Corrections(long id, List<Correction> all, String savepoint, Set<String> uncorrected) implements Entry {
        public static final Corrections NONE = new Corrections(0, List.of(), "", Set.of());

        private static final String FIRST = "correction.list=";
        private static final String LINE = "\ncorrection.";

        public Corrections {
            all = List.copyOf(all);
            uncorrected = ImmutableSortedSet.copyOf(uncorrected);
        }

        /** Returns a list that no task has begun. */
        public static Corrections of(List<Correction> all) {
            return all.isEmpty() ? NONE : new Corrections(Nonces.next() >>> 1, all, "", Set.of());
        }

        public boolean isEmpty() {
            return all.isEmpty();
        }

        public Set<String> outputs() {
            return all.stream().flatMap(one -> one.outputs().stream()).collect(ImmutableSet.toImmutableSet());
        }

        @Override
        public String key() {
            return Keys.CORRECTIONS;
        }

        @Override
        public String value() {
            var text = new StringBuilder(ORPHAN + FIRST + Fields.join(id, savepoint, String.join(",", uncorrected)));
            for (int index = 0; index < all.size(); index++) {
                text.append(LINE)
                        .append(index)
                        .append('=')
                        .append(all.get(index).toLine());
            }
            return text.toString();
        }

        private static Corrections parse(String content) {
            List<Fields> lines = List.copyOf(Fields.named(content, LINE).values());
            Fields first = lines.getFirst();
            return new Corrections(
                    first.number(0),
                    lines.stream().skip(1).map(Correction::parse).toList(),
                    first.text(1),
                    Set.copyOf(first.list(2)));
        }
    }

    /** Describes the topics of the present outputs of tables, by their names. */
    record OutputTopics(Map<String, OutputTopic> all) implements Entry {
        private static final String FIRST = "output.topics=true";
        private static final String LINE = "\noutput.";

        public OutputTopics {
            all = ImmutableSortedMap.copyOf(all);
        }

        @Override
        public String key() {
            return Keys.OUTPUT_TOPICS;
        }

        @Override
        public String value() {
            var text = new StringBuilder(ORPHAN + FIRST);
            all.forEach(
                    (name, topic) -> text.append(LINE).append(name).append('=').append(topic.toLine()));
            return text.toString();
        }

        private static OutputTopics parse(String content) {
            return new OutputTopics(
                    Maps.transformValues(Fields.named(content.substring(FIRST.length()), LINE), OutputTopic::parse));
        }
    }

    /**
     * Asks the tasks that write an output for the next step of a mend. They answer with a {@code MendMark}.
     *
     * @param id names one run of the command
     * @param maxAgeMs how old a timestamp the output accepts
     */
    record Mend(long id, int step, Stage stage, String output, long maxAgeMs) implements Entry {
        private static final String FIRST = "mend=";

        /** The names of the constants are stored. */
        public enum Stage {
            /** The tasks send each row of the table. */
            SEND,
            /** The tasks process nothing. */
            HOLD,
            /** The tasks have nothing to do for the mend. */
            IDLE
        }

        public long stepId() {
            return id + step;
        }

        public Mend next(Stage following) {
            return new Mend(id, step + 1, following, output, maxAgeMs);
        }

        @Override
        public String key() {
            return Keys.MEND;
        }

        @Override
        public String value() {
            return ORPHAN + FIRST + Fields.join(id, step, stage, output, maxAgeMs);
        }

        private static Mend parse(String content) {
            Fields line = Fields.of(content.substring(FIRST.length()));
            return new Mend(line.number(0), line.integer(1), Stage.valueOf(line.text(2)), line.text(3), line.number(4));
        }
    }

    /** Keeps the application from starting during a repair. */
    record Mark(RepairMark mark) implements Entry {

        @Override
        public String key() {
            return Keys.MARK;
        }

        @Override
        public String value() {
            return ORPHAN + mark.toText();
        }
    }

    /**
     * Names the {@code LedgerTopic} that release 43e9629b has seen.
     *
     * @param topicId empty after a rewind that the ledger lacks
     */
    record FormerLedger(Optional<String> topicId) implements Entry {
        private static final String SUPERSEDED = "superseded";

        @Override
        public String key() {
            return Keys.LEDGER;
        }

        @Override
        public String value() {
            return ORPHAN + topicId.orElse(SUPERSEDED);
        }
    }

    /** Gives a topic an id, on a service without topic ids. */
    record TopicId(String topic, long lowerHalf) implements Entry {

        @Override
        public String key() {
            return Keys.ID_PREFIX + topic;
        }

        @Override
        public String value() {
            return Long.toString(lowerHalf);
        }
    }

    /** Accompanies the beginning of the history. A history without it may have dead letters of release 43e9629b, whose start removed it. */
    record Witness() implements Entry {

        @Override
        public String key() {
            return Keys.WITNESS;
        }

        @Override
        public String value() {
            return ORPHAN + "witness=true";
        }
    }

    /**
     * Tells the instances how far a savepoint is.
     *
     * @param stage the name of a {@link Requests.Stage}, which need not be known once the entry has expired
     */
    record Pause(String stage, long timeMs) implements Entry {
        public Pause(Requests.Stage stage, long timeMs) {
            this(stage.name(), timeMs);
        }

        /** A command that has died leaves its last stage behind, so an old one counts as ended. */
        public Requests.Stage stageAt(long nowMs) {
            return nowMs - timeMs > Requests.ANNOUNCEMENT_MS ? Requests.Stage.ENDED : Requests.Stage.valueOf(stage);
        }

        @Override
        public String key() {
            return Keys.PAUSE;
        }

        @Override
        public String value() {
            return Fields.join(stage, timeMs);
        }
    }

    /** Asks for a drain. {@link io.streamwright.task.input.InputLimits} explains the ends. A cut is stored as a second line. */
    record Drain(long id, Map<TopicPartition, Long> endOffsets, Set<String> intermediate, Optional<Cut> cut)
            implements Entry {
        private static final String KIND = "drain";

        public Drain {
            endOffsets = ImmutableMap.copyOf(endOffsets);
            intermediate = ImmutableSet.copyOf(intermediate);
        }

        @Override
        public String key() {
            return Keys.DRAIN;
        }

        @Override
        public String value() {
            return Fields.join(KIND, id, String.join(",", intermediate))
                    + Fields.each(
                            endOffsets.entrySet(),
                            end -> Fields.join(
                                    end.getKey().topic(), end.getKey().partition(), end.getValue()))
                    + cut.map(present -> "\n" + lineOf(present)).orElse("");
        }

        private static String lineOf(Cut cut) {
            return Fields.join(cut.shadow(), cut.wasDrained())
                    + Fields.each(
                            cut.floors().cellSet(),
                            floor -> Fields.join(
                                    URLEncoder.encode(floor.getColumnKey(), UTF_8),
                                    floor.getRowKey(),
                                    floor.getValue()));
        }

        private static Drain decode(List<Fields> lines) {
            Fields first = lines.getFirst();
            Map<TopicPartition, Long> ends = new HashMap<>();
            first.groupsFrom(3, 3).forEach(end -> ends.put(end.partition(0), end.number(2)));
            return new Drain(
                    first.number(1),
                    ends,
                    ImmutableSet.copyOf(first.list(2)),
                    lines.stream().skip(1).findFirst().map(Drain::cutIn));
        }

        private static Cut cutIn(Fields line) {
            ImmutableTable.Builder<Integer, String, Long> floors = ImmutableTable.builder();
            for (Fields floor : line.groupsFrom(2, 3)) {
                floors.put(floor.integer(1), URLDecoder.decode(floor.text(0), UTF_8), floor.number(2));
            }
            return new Cut(line.text(0), line.flag(1), floors.build());
        }
    }

    /** Ends a drain. */
    record Resume() implements Entry {

        @Override
        public String key() {
            return Keys.DRAIN;
        }

        @Override
        public String value() {
            return "resume";
        }
    }

    /** Lets a shadow take over the outputs of its original. */
    record Live() implements Entry {
        private static final String KIND = "live";

        @Override
        public String key() {
            return Keys.ROLE;
        }

        @Override
        public String value() {
            return KIND;
        }
    }

    /**
     * Ends an application whose shadow takes over.
     *
     * @param correctedTables the outputs that the switch corrects
     */
    record Retirement(String successor, Set<String> correctedTables) implements Entry {
        private static final String KIND = "retired";

        public Retirement {
            correctedTables = ImmutableSet.copyOf(correctedTables);
        }

        public String explain(String applicationId) {
            return "application " + applicationId + " is retired, and " + successor
                    + " has its outputs. Remove the retired instances, and give commands the settings of " + successor
                    + ". To go back to the retired code, run that under a new application.id with shadow.of="
                    + successor + ", and switch again";
        }

        @Override
        public String key() {
            return Keys.ROLE;
        }

        @Override
        public String value() {
            return Fields.join(KIND, successor) + Fields.each(correctedTables, table -> table);
        }
    }

    /** Adds an event to the history. Its key is used once, so compaction keeps it. */
    record Noted(String key, Event event) implements Entry {
        public Noted(Event event) {
            this(Keys.HISTORY_PREFIX + Nonces.next(), event);
        }

        @Override
        public String value() {
            return event.value();
        }
    }

    /** Removes the entry with its key. */
    record Removal(String key) implements Entry {
        @Override
        public @Nullable String value() {
            return null;
        }
    }

    /** Occupies a key with a value that means nothing to this release. */
    record Blank(String key, String value) implements Entry {}

    /** Has a value that breaks the format of its key. */
    record Damaged(String key, String value, String reason) implements Entry {}
}
