package io.streamwright.task.graph;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.loop.Nonces;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorWork;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Gives a task's current unit of work its {@link Derivation} when that is first needed. Confined to the task's thread. */
public final class Derivations {
    private final Cursor cursor;
    private final Predicate<String> isInternalTopic;
    private @Nullable Derivation replayed;

    Derivations(Cursor cursor, Predicate<String> isInternalTopic) {
        this.cursor = cursor;
        this.isInternalTopic = isInternalTopic;
    }

    public Derivation current() {
        return unit().derivation;
    }

    /** Returns the record of the call whose result or failure the current unit is. */
    public Optional<CalledRecord> called() {
        return Optional.ofNullable(unit().called).map(Supplier::get);
    }

    /** Lets the current unit go on where an earlier one has given a record to a node. */
    void resumeAt(GraphNode node, OperatorWork.Resumed resumed) {
        var unit = new Unit(current().withPath(resumed.path()), unit().called);
        unit.received.add(node, resumed.ordinal());
        cursor.unit(unit);
    }

    /** Counts a record for a node, and returns how many the node had received from the current unit. */
    int nextOrdinal(GraphNode node) {
        return unit().received.add(node, 1);
    }

    /** Returns a new derivation for a record of a partition; null stands for work without an input record. */
    public Derivation startingAt(@Nullable TopicPartition input) {
        // After a reset, an internal topic has other records at the same offsets.
        return new Derivation(input == null || isInternalTopic.test(input.topic()) ? Nonces.next() : 0, 0);
    }

    /** Runs work on a replayed input record, which has the given derivation. */
    public <T> T continuing(Derivation derivation, Supplier<T> work) {
        replayed = derivation;
        try {
            return work.get();
        } finally {
            replayed = null;
        }
    }

    private Unit unit() {
        Unit unit = cursor.unit();
        if (unit == null) {
            unit = new Unit(newDerivation(), null);
            cursor.unit(unit);
        }
        return unit;
    }

    private Derivation newDerivation() {
        Supplier<HeldResult> held = cursor.held();
        if (held != null) {
            HeldResult result = held.get();
            long ofId = Hashing.farmHashFingerprint64().hashBytes(result.id()).asLong();
            return new Derivation(
                    Nonces.next(), HeldRecord.pathIn(result.headers()).orElse(ofId));
        }
        return replayed != null && cursor.raw() != null ? replayed : startingAt(cursor.partition());
    }

    /** A unit of work, and how many records it has given to each operator that makes calls. */
    static final class Unit {
        private final Derivation derivation;
        private final @Nullable Supplier<CalledRecord> called;
        private final Multiset<GraphNode> received = HashMultiset.create(1);

        Unit(Derivation derivation, @Nullable Supplier<CalledRecord> called) {
            this.called = called;
            this.derivation = derivation;
        }
    }
}
