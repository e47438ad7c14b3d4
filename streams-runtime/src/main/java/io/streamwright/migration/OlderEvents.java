package io.streamwright.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.control.Event;
import io.streamwright.control.GrownInput;
import io.streamwright.control.OutputEnds;
import io.streamwright.control.Rewind;
import io.streamwright.log.LogRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Reads the events that releases up to 1daf23ee have written. They stay in the history as they are. The first field names the kind. */
public final class OlderEvents {
    private static final Set<String> OF_LEDGER =
            Set.of("savepoint", "rewind", "grown", "intermediate", "topics", "gap", "resetting");
    private static final Map<String, String> CLASSES =
            Map.of("rewind", Rewind.class.getSimpleName(), "grown", GrownInput.class.getSimpleName());

    private OlderEvents() {}

    /** Reads a record of the ledger; empty if it is about a single record, and not part of the history. */
    public static Optional<Event.Former> inLedger(LogRecord record) {
        return Optional.ofNullable(record.value())
                .map(bytes -> new String(bytes, UTF_8))
                .filter(text -> OF_LEDGER.contains(Fields.of(text).text(0)))
                .map(text -> new Event.Former(record.offset(), record.timestamp(), read(text)));
    }

    /** Reads any value, if need be as {@link Event.Unreadable}. */
    static Event read(String value) {
        Fields fields = Fields.of(value);
        String kind = fields.text(0);
        try {
            return switch (kind) {
                case "begin" -> new Event.Begin(fields.text(1));
                case "savepoint" ->
                    new Event.Savepoint(
                            fields.number(1),
                            fields.from(2).isEmpty() ? Optional.empty() : Optional.of(outputEnds(fields, 3)));
                case "rewind" -> rewind(fields);
                case "grown" -> grown(fields);
                case "intermediate" -> new Event.Intermediate(fields.text(1));
                case "topics" -> new Event.Topics(OlderEntries.topics(fields.textFrom(1)));
                case "ledger" -> new Event.Ledger(fields.text(1));
                case "replays" -> new Event.Replays();
                case "gap" -> new Event.Gap();
                case "former" -> new Event.Former(fields.number(1), fields.number(2), read(fields.textFrom(3)));
                case "imported" -> new Event.Imported(fields.number(1));
                case "resetting" -> new Event.Resetting(fields.from(1));
                default -> new Event.Unreadable(kind, Optional.empty());
            };
        } catch (IllegalArgumentException malformed) {
            return new Event.Unreadable(
                    CLASSES.getOrDefault(kind, kind), Optional.of(String.valueOf(malformed.getMessage())));
        }
    }

    private static OutputEnds outputEnds(Fields fields, int from) {
        Map<String, OutputEnds.Topic> topics = new HashMap<>();
        for (Fields topic : fields.groupsFrom(from, 3)) {
            topics.put(
                    topic.text(0),
                    new OutputEnds.Topic(
                            topic.text(1),
                            topic.list(2).stream().map(Long::valueOf).toList()));
        }
        return new OutputEnds(Map.copyOf(topics));
    }

    private static GrownInput grown(Fields fields) {
        return new GrownInput(
                fields.text(1),
                fields.text(2),
                fields.integer(3),
                fields.flag(4),
                fields.from(5).stream().map(Long::valueOf).toList());
    }

    private static Rewind rewind(Fields fields) {
        Map<TopicPartition, Rewind.Range> ranges = new HashMap<>();
        for (Fields range : fields.groupsFrom(3, 5)) {
            ranges.put(range.partition(0), new Rewind.Range(range.text(2), range.number(3), range.number(4)));
        }
        return new Rewind(fields.number(1), ranges, fields.flag(2));
    }
}
