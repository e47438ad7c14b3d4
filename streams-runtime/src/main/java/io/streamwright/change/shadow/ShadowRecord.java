package io.streamwright.change.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * What a comparison needs to know about a shadow. It is the last value in the topic {@link ShadowTopics#mark}, as lines of {@code
 * name=value}. Lists have commas, and an offset is {@code TOPIC:PARTITION:OFFSET}.
 *
 * @param inputs the topics that its tasks read at its latest start, including internal ones
 * @param formerInputs the other topics for which it had offsets then
 */
public record ShadowRecord(String original, Beginning beginning, Set<String> inputs, Set<String> formerInputs) {
    private static final String RESTORED = "restored";
    private static final String GIVEN_UP = "given-up";
    private static final Splitter LIST = Splitter.on(',').omitEmptyStrings();

    public ShadowRecord {
        inputs = ImmutableSortedSet.copyOf(inputs);
        formerInputs = ImmutableSortedSet.copyOf(formerInputs);
    }

    /** Marks an application as a shadow. */
    public static void createTopic(ShadowTopics names, TopicCreation creation) {
        creation.createIfMissing(new TopicSpec(
                names.mark(),
                1,
                DeploymentTopic.specFor(names.id(), creation.common()).config()));
    }

    /** Returns empty if the application was never started or restored as a shadow. */
    public static Optional<ShadowRecord> read(EngineLog log, ShadowTopics names) {
        var partition = new TopicPartition(names.mark(), 0);
        List<byte[]> values = new ArrayList<>();
        if (!log.topics().partitionCounts(Set.of(names.mark())).isEmpty()) {
            long endOffset =
                    requireNonNull(log.topics().stableOffsets(Set.of(partition)).get(partition));
            CommittedScan.scan(log, partition, endOffset, record -> values.add(requireNonNull(record.value())));
        }
        return Streams.findLast(values.stream()).map(value -> parse(new String(value, UTF_8)));
    }

    /** Returns the record of the application that a command names as a shadow. */
    public static ShadowRecord require(EngineLog log, ShadowTopics names) {
        return read(log, names)
                .filter(ShadowRecord::hasStarted)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "application " + names.id()
                                        + " has not run with shadow.of. Name the shadow, and not its original. If it is the shadow, see in its log whether it has started"));
    }

    private static ShadowRecord parse(String text) {
        Map<String, String> fields =
                Splitter.on('\n').withKeyValueSeparator('=').split(text);
        Function<String, Set<String>> list = name -> ImmutableSet.copyOf(LIST.split(fields.getOrDefault(name, "")));
        return new ShadowRecord(
                requireNonNull(fields.get("of")),
                new Beginning(
                        fields.getOrDefault("rewind", ""),
                        Boolean.parseBoolean(fields.get("skips.input")),
                        Boolean.parseBoolean(fields.get("has.state")),
                        new Saved(
                                Long.parseLong(fields.getOrDefault("saved.ms", "0")),
                                fields.getOrDefault("saved.history", "")),
                        list.apply("exact"),
                        parseOffsets(list.apply("ends")),
                        parseOffsets(list.apply("starts")),
                        Optional.of("partial").filter(fields::containsKey).map(list)),
                list.apply("reads"),
                list.apply("read.before"));
    }

    private static Map<TopicPartition, Long> parseOffsets(Set<String> texts) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (String text : texts) {
            List<String> parts = Splitter.on(':').splitToList(text);
            offsets.put(new TopicPartition(parts.get(0), Integer.parseInt(parts.get(1))), Long.valueOf(parts.get(2)));
        }
        return offsets;
    }

    private static String textOf(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .map(each -> each.getKey().topic() + ":" + each.getKey().partition() + ":" + each.getValue())
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the record that a restore leaves for the next start.
     *
     * @param endOffsets those that the original's outputs and global topics had at the savepoint
     * @param movedInputs those that do not continue at their saved offsets
     */
    public static ShadowRecord ofRestore(
            String savedId, Saved saved, Map<TopicPartition, Long> endOffsets, Set<String> movedInputs) {
        return new ShadowRecord(
                savedId,
                new Beginning(
                        RESTORED,
                        true,
                        true,
                        saved,
                        Set.copyOf(Collections2.transform(endOffsets.keySet(), TopicPartition::topic)),
                        endOffsets,
                        Map.of(),
                        Optional.of(Set.copyOf(movedInputs))),
                Set.of(),
                Set.of());
    }

    /** Returns the record that keeps a shadow from starting while its topics are being deleted. */
    public static ShadowRecord givenUp(String original) {
        return parse("of=" + original + "\nrewind=" + GIVEN_UP);
    }

    public boolean isGivenUp() {
        return beginning.rewind.equals(GIVEN_UP);
    }

    public boolean hasStarted() {
        return !beginning.rewind.equals(RESTORED) && !isGivenUp();
    }

    public void appendTo(TransactionalWriter writer, ShadowTopics names, long nowMs) {
        String text = String.join(
                        "\n",
                        "of=" + original,
                        "rewind=" + beginning.rewind,
                        "skips.input=" + beginning.skipsInput,
                        "has.state=" + beginning.hasState,
                        "saved.ms=" + beginning.saved.createdMs,
                        "saved.history=" + beginning.saved.historyId,
                        "exact=" + String.join(",", beginning.exactOutputs),
                        "ends=" + textOf(beginning.endOffsets),
                        "starts=" + textOf(beginning.inputOffsets),
                        "reads=" + String.join(",", inputs),
                        "read.before=" + String.join(",", formerInputs))
                + beginning
                        .partialInputs
                        .map(topics -> "\npartial=" + String.join(",", topics))
                        .orElse("");
        writer.append(
                new TopicPartition(names.mark(), 0),
                nowMs,
                "shadow".getBytes(UTF_8),
                text.getBytes(UTF_8),
                LogRecord.NO_HEADERS);
    }

    /**
     * Places a savepoint in its application's history.
     *
     * @param historyId the id of the deployment topic at that time; empty if unknown
     */
    public record Saved(long createdMs, String historyId) {
        /** Precedes all history. Earlier releases recorded no savepoint. */
        static final Saved UNKNOWN = new Saved(0, "");

        /** Returns what is known of its time, given that of its restore. */
        public Range<Long> timeMs(long restoredMs) {
            return Range.closed(createdMs, equals(UNKNOWN) ? restoredMs : createdMs);
        }
    }

    /**
     * The shadow's first start, or its first since a reset or restore.
     *
     * @param rewind identifies that reset or restore; empty if there was none
     * @param skipsInput whether it began behind the first input records, whose results only the original has
     * @param hasState whether it began with a savepoint
     * @param saved that savepoint
     * @param exactOutputs the outputs and global topics whose ends are from the original's savepoint
     * @param endOffsets of the known outputs and the copies at that time; of an output, at the restored savepoint if that is known
     * @param inputOffsets those that it had committed then; none in the records of earlier releases
     * @param partialInputs those that may have lacked records for its stores then or since; empty in the records of earlier releases
     */
    public record Beginning(
            String rewind,
            boolean skipsInput,
            boolean hasState,
            Saved saved,
            Set<String> exactOutputs,
            Map<TopicPartition, Long> endOffsets,
            Map<TopicPartition, Long> inputOffsets,
            Optional<Set<String>> partialInputs) {
        public Beginning {
            exactOutputs = Set.copyOf(exactOutputs);
            endOffsets = Map.copyOf(endOffsets);
            inputOffsets = Map.copyOf(inputOffsets);
        }

        Beginning lacking(Set<String> inputs) {
            return inputs.isEmpty()
                    ? this
                    : new Beginning(
                            rewind,
                            skipsInput,
                            hasState,
                            saved,
                            exactOutputs,
                            endOffsets,
                            inputOffsets,
                            Optional.of(ImmutableSet.copyOf(Sets.union(partialInputs.orElse(Set.of()), inputs))));
        }

        /** Returns the offset of an output from which the shadow must have each result too. */
        public long expectedFrom(TopicPartition output) {
            return skipsInput ? endOffsets.getOrDefault(output, Long.MAX_VALUE) : 0;
        }
    }
}
