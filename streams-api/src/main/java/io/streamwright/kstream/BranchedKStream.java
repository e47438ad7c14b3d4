package io.streamwright.kstream;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is being split into branches. A record goes to the first branch whose predicate it satisfies. Other
 * records go to the default branch, or are dropped if there is none.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public interface BranchedKStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Adds a branch named after its position, starting at 1. */
    BranchedKStream<K, V> branch(Predicate<? super K, ? super V> predicate);

    /** Adds a branch for the records that satisfy the predicate, and returns this object. */
    BranchedKStream<K, V> branch(Predicate<? super K, ? super V> predicate, Branched<K, V> branched);

    /**
     * Ends the split with a default branch for the records that match no predicate.
     *
     * @return the branches by name; the default branch has the split's name followed by {@code 0}
     */
    Map<String, KStream<K, V>> defaultBranch();

    /**
     * Ends the split with a branch for all other records.
     *
     * @return the branches, keyed by the split's name followed by the branch's name or number
     */
    Map<String, KStream<K, V>> defaultBranch(Branched<K, V> branched);

    /** Ends the split and drops all other records. Returns the branches by name. */
    Map<String, KStream<K, V>> noDefaultBranch();
}
