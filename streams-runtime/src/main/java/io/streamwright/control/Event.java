package io.streamwright.control;

import java.util.List;
import java.util.Optional;

/** Something that a command has done. The history lists these. */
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

    /** The history begins in the deployment topic with this id, which is empty on brokers without ids. */
    record Begin(String topicId) implements Event {}

    /**
     * A savepoint was taken.
     *
     * @param outputs empty unless instances ran
     */
    record Savepoint(long createdMs, Optional<OutputEnds> outputs) implements Event {}

    /** A rewind has skipped the records of an input, which then counts as internal. */
    record Intermediate(String topic) implements Event {}

    /** The application had these topics before a rewind. */
    record Topics(RecordedTopics topics) implements Event {}

    /** The ledger with this id has entries for single records. */
    record Ledger(String topicId) implements Event {}

    /** The queue of replays exists from here until the next rewind. */
    record Replays() implements Event {}

    /** Entries are lost. */
    record Gap() implements Event {}

    /** The ledger's events below an offset have been copied. */
    record Imported(long endOffset) implements Event {}

    /** A reset was about to delete the deployment topic. This occurs only within a {@link Former}. */
    record Resetting(List<String> topicIds) implements Event {

        public Resetting {
            topicIds = List.copyOf(topicIds);
        }
    }

    /** An event that was imported from the ledger, with its offset and time there. */
    record Former(long offset, long timeMs, Event event) implements Event {}

    /**
     * An event that this version cannot read.
     *
     * @param kind the simple name of its class, if it has one; empty if the entry does not tell
     * @param damage empty if the kind is unknown
     */
    record Unreadable(String kind, Optional<String> damage) implements Event {
        boolean mayBe(Class<? extends Event> type) {
            return (kind.isEmpty() && damage.isPresent()) || kind.equals(type.getSimpleName());
        }

        IllegalArgumentException refusal(String topic) {
            return new IllegalArgumentException("the history in topic " + topic
                    + damage.map(reason -> " has a damaged entry" + (kind.isEmpty() ? "" : " \"" + kind + "\"") + ": "
                                    + reason)
                            .orElse(" has the unknown entry \"" + kind + "\". Use the version that wrote it"));
        }
    }
}
