package io.streamwright.shadow;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.shadow.HeldRecords;
import io.streamwright.control.Deployment;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.ShadowTopics;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks about a switch unless both sides hold the same records back.
 *
 * <p><b>Rule: the shadow takes over what the original has yet to emit only if their {@link HeldRecords} agree.</b> Equal code, offsets and
 * times do not show that, since each side has its own past of deployments, replays and resets.
 */
record HeldCheck(Party original, Party shadow) {
    private static final String RISK = ". If their results around the switch may be missing or repeated";

    /**
     * Asks before the cut unless each of the shadow's outputs has equally many stream joins before it on both sides, or is new. A record
     * that waits in the join of only one side would get a result from both or from neither.
     */
    void askAboutJoins(Set<String> outputs, Deployment ofOriginal, Deployment ofShadow, Preflight check) {
        Set<String> differing = new TreeSet<>(Sets.filter(outputs, output -> {
            long theirs = joinStoresBefore(output, original, ofOriginal);
            return theirs != joinStoresBefore(output, shadow, ofShadow) && (theirs > 0 || !shadow.isUnwritten(output));
        }));
        if (!differing.isEmpty()) {
            check.ask(
                    "other-windows",
                    "the versions differ in the stream joins before the outputs " + differing
                            + ", in which records wait for a partner" + RISK);
        }
    }

    /** A join without recorded outputs may choose any topic for each record. */
    private static long joinStoresBefore(String output, Party side, Deployment recorded) {
        Set<String> names = Set.of(output, new ShadowTopics(side.id()).copyOf(output));
        return recorded.descriptions().values().stream()
                .filter(store -> store.isOfStreamJoin() && !store.isOrphaned())
                .filter(store -> store.outputs().isEmpty() || !Collections.disjoint(store.outputs(), names))
                .count();
    }

    void askAtCut(Preflight check) {
        // Timing also changes what the tasks downstream hold, and one answer covers that.
        String answer = inputsWith(OperatorTime.UNREPEATABLE).isEmpty() ? "other-windows" : "wall-clock";
        Set<String> unread = Inventory.topicsOf(Sets.union(withoutChecksum(original), withoutChecksum(shadow)));
        Map<TopicPartition, Long> theirs = original.reported(HeldRecords.CHECKSUM);
        Map<TopicPartition, Long> own = shadow.reported(HeldRecords.CHECKSUM);
        if (!unread.isEmpty()) {
            check.ask(
                    answer,
                    "the tasks that read " + unread
                            + " may hold records back, and their stores cannot be compared: they are custom stores or too large, or their instances report no checksum"
                            + RISK);
        } else if (sum(theirs) != sum(own)) {
            check.ask(
                    answer,
                    "the tasks that read " + new TreeSet<>(Sets.union(differing(theirs, own), differing(own, theirs)))
                            + " may hold other records back on each side: they differ in their delayed or unmatched records, their final windows, a time to live, the ids in distinct, or the rows or outputs of a processor."
                            + " If the versions do not explain that, start the shadow from a new savepoint"
                            + RISK);
        }
    }

    private static Set<TopicPartition> withoutChecksum(Party side) {
        return Sets.difference(
                side.drain().offsets().keySet(),
                side.reported(HeldRecords.CHECKSUM).keySet());
    }

    private Set<String> inputsWith(String name) {
        return Inventory.topicsOf(Sets.union(
                original.reported(name).keySet(), shadow.reported(name).keySet()));
    }

    private static long sum(Map<TopicPartition, Long> checksums) {
        return checksums.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the inputs of the tasks whose checksum is more frequent on their side than on the other. */
    private static Set<String> differing(Map<TopicPartition, Long> checksums, Map<TopicPartition, Long> others) {
        Multiset<Long> surplus =
                Multisets.difference(HashMultiset.create(checksums.values()), HashMultiset.create(others.values()));
        return Inventory.topicsOf(Maps.filterValues(checksums, sum -> sum != 0 && surplus.contains(sum))
                .keySet());
    }
}
