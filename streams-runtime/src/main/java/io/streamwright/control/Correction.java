package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.streamwright.StreamsConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Keys of one store for which some outputs may have other rows than their tables.
 *
 * @param store it need not exist any more. Behind a filter or join without a store, it is the one that has taken the place of that
 * @param outputs empty until the next start if a restore does not know them
 * @param topic has the keys
 * @param ranges where it has them, by the partition of the store
 * @param generation is the same for the corrections of one restore or deployment, and higher for those of a later one
 */
public record Correction(
        Kind kind,
        String store,
        KeyLayout layout,
        Set<String> outputs,
        String topic,
        Map<Integer, Range> ranges,
        int generation) {
    public Correction {
        outputs = ImmutableSortedSet.copyOf(outputs);
        ranges = ImmutableSortedMap.copyOf(ranges);
    }

    /** The names of the constants are stored. */
    public enum Kind {
        /** A restore has noted the keys, all in one partition. */
        NOTED,
        /** The keys are in the changelog of a store that no longer feeds the outputs. Those get its successor's rows otherwise. */
        REPLACED,
        /** The keys are in the changelog of a store that is filled without a record for the outputs. */
        UNSENT
    }

    /** In a changelog, the records behind the range count too, since compaction can replace those in it. */
    public record Range(long startOffset, long endOffset) {}

    /** Returns the generation of the corrections that are added to some. */
    public static int generationAfter(List<Correction> owed) {
        return owed.stream().mapToInt(Correction::generation).max().orElse(-1) + 1;
    }

    /** Words what a user must know before an output is corrected. */
    public static String conditions(String output) {
        return "also replace what other producers have written under keys that the table has or had sent there, unless "
                + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + " lists output:" + output
                + ". Kafka Streams sends none";
    }

    public TopicPartition keysOf(int partition) {
        return new TopicPartition(topic, kind == Kind.NOTED ? 0 : partition);
    }

    public Correction withOutputs(Set<String> others) {
        return new Correction(kind, store, layout, others, topic, ranges, generation);
    }

    public Correction withStore(String other) {
        return new Correction(kind, other, layout, outputs, topic, ranges, generation);
    }
}
