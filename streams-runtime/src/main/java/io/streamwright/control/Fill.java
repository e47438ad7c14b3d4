package io.streamwright.control;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * What a deployment has decided to fill. It is recorded before any task opens, and removed when all tasks have done their part.
 *
 * @param id greater than that of any earlier fill of the application
 * @param targets the stores, and {@linkplain #OUTPUT outputs}
 * @param cleared those that may have outdated rows
 * @param quiet those that only materialize an operator whose results were forwarded before
 * @param outdatedBelow in the targets' repartition topics, the end of the records that earlier deployments have left unread
 */
public record Fill(
        long id, Set<String> targets, Set<String> cleared, Set<String> quiet, Map<TopicPartition, Long> outdatedBelow) {
    /** Begins the name of a target that is no store. */
    public static final String OUTPUT = "output ";

    public static final Fill NONE = new Fill(0, Set.of(), Set.of(), Set.of(), Map.of());

    public Fill {
        targets = ImmutableSortedSet.copyOf(targets);
        cleared = ImmutableSortedSet.copyOf(cleared);
        quiet = ImmutableSortedSet.copyOf(quiet);
        outdatedBelow = Map.copyOf(outdatedBelow);
    }

    /** Returns this fill with the outputs among some targets. Outputs can change in a rolling restart, and may get a row twice. */
    public Fill withOutputsOf(Set<String> others) {
        return new Fill(
                id,
                Sets.union(Sets.filter(targets, name -> !isOutput(name)), Sets.filter(others, Fill::isOutput)),
                cleared,
                quiet,
                outdatedBelow);
    }

    /** Returns a number that changes with the outputs. */
    public long outputsHash() {
        return String.join(",", Sets.filter(targets, Fill::isOutput)).hashCode();
    }

    /** Returns the name of a stream that writes these topics. */
    public static String nameOfOutputs(List<String> topics) {
        return OUTPUT + String.join(" and ", topics);
    }

    /** Returns the topics in such a name; none for that of a store. */
    public static List<String> outputsIn(String target) {
        return target.startsWith(OUTPUT)
                ? Splitter.on(" and ").splitToList(target.substring(OUTPUT.length()))
                : List.of();
    }

    private static boolean isOutput(String target) {
        return target.startsWith(OUTPUT);
    }
}
