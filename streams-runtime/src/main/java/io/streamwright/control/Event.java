package io.streamwright.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Something that a command has done, as the value of an {@link Entry.Noted}. Its first field names its kind. */
public sealed interface Event
        permits Rewind,
                GrownInput,
                Event.Begin,
                Event.Savepoint,
                Event.Intermediate,
                Event.Topics,
                Event.Ledger,
                Event.Replays,
                Event.Gap,
                Event.Former,
                Event.Imported,
                Event.Resetting,
                Event.Unreadable {
    String value();

    /** Reads any value, if need be as {@link Unreadable}. */
    static Event decode(String value) {
        Fields fields = Fields.of(value);
        try {
            return switch (fields.text(0)) {
                case Begin.KIND -> new Begin(fields.text(1));
                case Savepoint.KIND -> Savepoint.decode(fields);
                case Rewind.KIND -> Rewind.decode(fields);
                case GrownInput.KIND -> GrownInput.decode(fields);
                case Intermediate.KIND -> new Intermediate(fields.text(1));
                case Topics.KIND -> new Topics(RecordedTopics.parse(fields.textFrom(1)));
                case Ledger.KIND -> new Ledger(fields.text(1));
                case Replays.KIND -> new Replays();
                case Gap.KIND -> new Gap();
                case Former.KIND -> new Former(fields.number(1), fields.number(2), fields.textFrom(3));
                case Imported.KIND -> new Imported(fields.number(1));
                case Resetting.KIND -> new Resetting(fields.from(1));
                default -> new Unreadable(value, Optional.empty());
            };
        } catch (IllegalArgumentException malformed) {
            return new Unreadable(value, Optional.of(String.valueOf(malformed.getMessage())));
        }
    }

    /** The history begins in the deployment topic with this id, which is empty on brokers without ids. */
    record Begin(String topicId) implements Event {
        private static final String KIND = "begin";

        @Override
        public String value() {
            return Fields.join(KIND, topicId);
        }
    }

    /**
     * A savepoint was taken.
     *
     * @param outputs empty unless instances ran
     */
    record Savepoint(long createdMs, Optional<OutputEnds> outputs) implements Event {
        private static final String KIND = "savepoint";

        @Override
        public String value() {
            return Fields.join(KIND, createdMs)
                    + outputs.map(ends -> " running" + ends.toFields()).orElse("");
        }

        private static Savepoint decode(Fields fields) {
            return new Savepoint(
                    fields.number(1),
                    fields.from(2).isEmpty() ? Optional.empty() : Optional.of(OutputEnds.decode(fields, 3)));
        }
    }

    /** A rewind has skipped the records of an input, which then counts as internal. */
    record Intermediate(String topic) implements Event {
        private static final String KIND = "intermediate";

        @Override
        public String value() {
            return Fields.join(KIND, topic);
        }
    }

    /** The application had these topics before a rewind. */
    record Topics(RecordedTopics topics) implements Event {
        private static final String KIND = "topics";

        @Override
        public String value() {
            return Fields.join(KIND, topics.toText());
        }
    }

    /** The {@code LedgerTopic} with this id has entries for single records. */
    record Ledger(String topicId) implements Event {
        private static final String KIND = "ledger";

        @Override
        public String value() {
            return Fields.join(KIND, topicId);
        }
    }

    /** The queue of replays exists from here until the next rewind. */
    record Replays() implements Event {
        private static final String KIND = "replays";

        @Override
        public String value() {
            return KIND;
        }
    }

    /** Entries are lost. */
    record Gap() implements Event {
        private static final String KIND = "gap";

        @Override
        public String value() {
            return KIND;
        }
    }

    /**
     * Release 43e9629b has noted an event in the {@code LedgerTopic}.
     *
     * @param original its value there, which an import copies as it is
     */
    record Former(long offset, long timeMs, String original) implements Event {
        private static final String KIND = "former";
        private static final Set<String> KINDS = Set.of(
                Savepoint.KIND, Rewind.KIND, GrownInput.KIND, Intermediate.KIND, Topics.KIND, Gap.KIND, Resetting.KIND);

        /** Reads a record of the ledger; empty if it is about a single record, and not part of the history. */
        public static Optional<Former> inLedger(LogRecord record) {
            return Optional.ofNullable(record.value())
                    .map(bytes -> new String(bytes, UTF_8))
                    .filter(text -> KINDS.contains(Fields.of(text).text(0)))
                    .map(text -> new Former(record.offset(), record.timestamp(), text));
        }

        Event event() {
            return Event.decode(original);
        }

        @Override
        public String value() {
            return Fields.join(KIND, offset, timeMs, original);
        }
    }

    /** The ledger's events below an offset have been copied. */
    record Imported(long endOffset) implements Event {
        private static final String KIND = "imported";

        @Override
        public String value() {
            return Fields.join(KIND, endOffset);
        }
    }

    /** A reset was about to delete the deployment topic. This occurs only within a {@link Former}. */
    record Resetting(List<String> topicIds) implements Event {
        private static final String KIND = "resetting";

        public Resetting {
            topicIds = List.copyOf(topicIds);
        }

        @Override
        public String value() {
            return KIND + Fields.each(topicIds, id -> id);
        }
    }

    /**
     * An event that this release cannot read.
     *
     * @param damage empty if the kind is unknown
     */
    record Unreadable(String value, Optional<String> damage) implements Event {
        String kind() {
            return Fields.of(value).text(0);
        }

        IllegalArgumentException refusal(String topic) {
            return new IllegalArgumentException("the history in topic " + topic
                    + damage.map(reason -> " has a damaged entry \"" + kind() + "\": " + reason)
                            .orElse(" has the unknown entry \"" + kind() + "\". Use the version that wrote it"));
        }
    }
}
