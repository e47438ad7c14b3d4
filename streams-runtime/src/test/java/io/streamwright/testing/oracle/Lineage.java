package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.Set;

/** The source topics of a node, and what has happened to its records on any path from them. */
record Lineage(Set<String> topics, Set<Trait> traits) {
    enum Trait {
        /** No repartition is on the path. */
        DIRECT,
        REKEYED,
        MERGED,
        JOINED,
        PROCESSED,
        SHIFTED,
        /** A processor has lowered the timestamps. The results of calls count as shifted too, but keep theirs. */
        BACKDATED,
        /** The service was called, so that a join waits for the slower of its sides. */
        CALLED,
        /** Timers have raised the timestamps, by an amount that differs from node to node. */
        DELAYED,
        /** Streams with different shifts were merged, so that no grace period covers their disorder. */
        UNORDERED,
        HELD,
        /** Two operators have held results. While its sources are idle, the second waits for a record that the first holds. */
        HELD_TWICE,
        /**
         * A suppression with a time limit or a table's filter was passed. Which of their updates advance time depends on
         * the order of updates and on the commits that flush caches.
         */
        TIMING_VARIES,
        /** Results were held, and no repartition has followed. */
        HELD_IN_THIS_TASK,
        /** Results were held before any repartition, so only records of their own source partition release them. */
        HELD_AT_THE_SOURCE,
        /** Held results have met the records of another topic, which can advance while their own topics are idle. */
        HELD_BESIDE_ANOTHER_TOPIC
    }

    static Lineage ofSource(String topic) {
        return new Lineage(Set.of(topic), Set.of(Trait.DIRECT));
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    Lineage and(Lineage other) {
        Set<Trait> all = new HashSet<>(Sets.union(traits, other.traits));
        if (isHeldWithout(other) || other.isHeldWithout(this)) {
            all.add(Trait.HELD_BESIDE_ANOTHER_TOPIC);
        }
        return new Lineage(Set.copyOf(Sets.union(topics, other.topics)), Set.copyOf(all));
    }

    private boolean isHeldWithout(Lineage other) {
        return is(Trait.HELD) && !topics.isEmpty() && !topics.containsAll(other.topics);
    }

    Lineage with(Trait... added) {
        return and(new Lineage(Set.of(), Set.of(added)));
    }

    Lineage rekeyed() {
        return new Lineage(topics, Set.copyOf(Sets.difference(traits, Set.of(Trait.DIRECT, Trait.HELD_IN_THIS_TASK))))
                .with(Trait.REKEYED);
    }

    Lineage held() {
        Lineage held = with(is(Trait.HELD) ? Trait.HELD_TWICE : Trait.HELD, Trait.HELD_IN_THIS_TASK);
        return is(Trait.DIRECT) ? held.with(Trait.HELD_AT_THE_SOURCE) : held;
    }
}
