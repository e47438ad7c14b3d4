package io.streamwright.control;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.streamwright.loop.Nonces;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** A record of the deployment topic. Its key is one of the {@link Keys}, and {@link DeploymentCodec} gives its value. Both are UTF-8. */
public sealed interface Entry {

    String key();

    /** Returns null for a tombstone. */
    default @Nullable String value() {
        return DeploymentCodec.encode(this, Entry.class);
    }

    /** Reads any record with one of the {@link Keys}. Bytes that make no sense are an entry too, and the image says whom that stops. */
    static Entry decode(String key, @Nullable String value) {
        boolean isEvent = Keys.sectionOf(key) == Keys.Section.HISTORY;
        if (value == null && !isEvent) {
            return new Removal(key);
        }
        String text = Objects.requireNonNullElse(value, "");
        try {
            Entry entry = DeploymentCodec.decode(text, Entry.class);
            Preconditions.checkArgument(
                    entry.key().equals(key) && (!isEvent || entry instanceof Noted),
                    "its value belongs to another key");
            return entry;
        } catch (IllegalArgumentException malformed) {
            String reason = String.valueOf(malformed.getMessage());
            return isEvent
                    ? new Noted(key, new Event.Unreadable("", Optional.of(reason)))
                    : new Damaged(key, text, reason);
        }
    }

    /** Describes a store, its forwarded edits, or an internal topic that no store accounts for. */
    record State(String name, StateDescription description) implements Entry {
        @Override
        public String key() {
            return Keys.STATE_PREFIX + name;
        }
    }

    /** Has a part of the {@link OperatorGraph} that fits a record. The pages of one graph have the same count and fingerprint. */
    record GraphPage(int number, int count, long fingerprint, OperatorGraph part) implements Entry {
        @Override
        public String key() {
            return Keys.GRAPH_PREFIX + number;
        }
    }

    /** Has the fill that some task has not finished. */
    record Filling(RecordedFill fill) implements Entry {
        @Override
        public String key() {
            return Keys.FILL;
        }
    }

    /** Lists what a shadow's state may lack. */
    record Gaps(StateGaps gaps) implements Entry {
        @Override
        public String key() {
            return Keys.GAPS;
        }
    }

    /** Has the marks of the edits of savepoints. */
    record Edits(EditMarks marks) implements Entry {
        @Override
        public String key() {
            return Keys.EDITS;
        }
    }

    /** Lists the application's topics. */
    record Topics(RecordedTopics topics) implements Entry {
        @Override
        public String key() {
            return Keys.TOPICS;
        }
    }

    /**
     * Has what the history must know about the time before its first entry.
     *
     * @param ledgerId the id that the ledger must have at its import, which is empty on brokers without ids
     * @param hasUnorderedLetters whether dead letters that name only an offset of the ledger may be from any later time
     */
    record Inherited(Optional<String> ledgerId, boolean hasUnorderedLetters) implements Entry {
        public static final Inherited NOTHING = new Inherited(Optional.empty(), false);

        @Override
        public String key() {
            return Keys.INHERITED;
        }
    }

    /** Tells the instances how far a savepoint is. */
    record Pause(Requests.Stage stage, long timeMs) implements Entry {
        /** A command that has died leaves its last stage behind, so an old one counts as ended. */
        public Requests.Stage stageAt(long nowMs) {
            return nowMs - timeMs > Requests.ANNOUNCEMENT_MS ? Requests.Stage.ENDED : stage;
        }

        @Override
        public String key() {
            return Keys.PAUSE;
        }
    }

    /** Describes the outputs of tables, by their names. */
    record Outputs(Map<String, TableOutput> all) implements Entry {

        public Outputs {
            all = ImmutableSortedMap.copyOf(all);
        }

        @Override
        public String key() {
            return Keys.OUTPUTS;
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
    }

    /** Describes the topics of the present outputs of tables, by their names. */
    record OutputTopics(Map<String, OutputTopic> all) implements Entry {

        public OutputTopics {
            all = ImmutableSortedMap.copyOf(all);
        }

        @Override
        public String key() {
            return Keys.OUTPUT_TOPICS;
        }
    }

    /**
     * Asks the tasks that write an output for the next step of a mend. They answer with a {@code MendMark}.
     *
     * @param id names one run of the command
     * @param maxAgeMs how old a timestamp the output accepts
     */
    record Mend(long id, int step, Stage stage, String output, long maxAgeMs) implements Entry {

        /** The names of the constants are stored. */
        public enum Stage {
            /** The tasks send each row of the table. */
            SEND,
            /** The tasks process nothing. */
            HOLD,
            /** The tasks have nothing to do for the mend. */
            IDLE
        }

        /** Returns the first step of a new run. */
        public static Mend first(String output, long maxAgeMs) {
            // Nonces follow each other, and the id must leave room for those of its steps.
            return new Mend(Long.rotateLeft(Nonces.next(), Integer.SIZE), 0, Stage.SEND, output, maxAgeMs);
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
    }

    /** Keeps the application from starting during a repair. */
    record Mark(RepairMark mark) implements Entry {

        @Override
        public String key() {
            return Keys.MARK;
        }
    }

    /** Gives a topic an id, on a service without topic ids. */
    record TopicId(String topic, Uuid id) implements Entry {

        @Override
        public String key() {
            return Keys.ID_PREFIX + topic;
        }
    }

    /** Says that the application has committed offsets for the topic with this id, which its group can lose. */
    record Consumed(String topic, String id) implements Entry {

        @Override
        public String key() {
            return Keys.CONSUMED_PREFIX + topic;
        }
    }

    /** Asks for a drain. {@link io.streamwright.task.input.InputLimits} explains the ends.  */
    record Drain(long id, Map<TopicPartition, Long> endOffsets, Set<String> intermediate, Optional<Cut> cut)
            implements Entry {

        public Drain {
            endOffsets = ImmutableMap.copyOf(endOffsets);
            intermediate = ImmutableSet.copyOf(intermediate);
        }

        @Override
        public String key() {
            return Keys.DRAIN;
        }
    }

    /** Ends a drain. */
    record Resume() implements Entry {

        @Override
        public String key() {
            return Keys.DRAIN;
        }
    }

    /** Lets a shadow take over the outputs of its original. */
    record Live() implements Entry {

        @Override
        public String key() {
            return Keys.ROLE;
        }
    }

    /**
     * Ends an application whose shadow takes over.
     *
     * @param correctedTables the outputs that the switch corrects
     */
    record Retirement(String successor, Set<String> correctedTables) implements Entry {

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
    }

    /** Adds an event to the history. Its key is used once, so compaction keeps it. */
    record Noted(String key, Event event) implements Entry {
        public Noted(Event event) {
            this(Keys.HISTORY_PREFIX + Nonces.next(), event);
        }
    }

    /** Removes the entry with its key. */
    record Removal(String key) implements Entry {
        @Override
        public @Nullable String value() {
            return null;
        }
    }

    /** Has a value that its reader cannot use. It is written as it is. */
    record Damaged(String key, String value, String reason) implements Entry {}
}
