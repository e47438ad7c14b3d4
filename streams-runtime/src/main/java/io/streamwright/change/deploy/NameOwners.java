package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.StoreRecord;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableOperator;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Finds the stores whose generated names have passed to other operators.
 *
 * <p><b>Rule: a chosen name is a store's identity. An unnamed operator is known by its outputs</b>, so it has moved if its recorded
 * outputs now belong to another store instead. A record without outputs proves nothing.
 *
 * @param before the recorded stores
 * @param now those of the starting topology
 */
record NameOwners(Blueprint topology, Map<String, StoreRecord> before, Map<String, StoreRecord> now) {
    /** Returns whether a store's name is generated. */
    boolean isUnnamed(String store) {
        return !nodeOf(store).content().hasChosenName()
                && DeclaredStore.GENERATED_NUMBER.matcher(store).find();
    }

    /** Returns the proof that a store has the rows of another operator; empty if there is none. */
    Optional<String> proofOfChange(String store) {
        StoreRecord old = used().get(store);
        if (old == null || !canChangeHands(store) || (!old.outputs().isEmpty() && reaches(now, store, old.outputs()))) {
            return Optional.empty();
        }
        Optional<String> left = now.keySet().stream()
                .flatMap(other -> move(store, other).stream())
                .findFirst();
        if (left.isPresent()) {
            return left;
        }
        // Its operator was removed, or has no outputs to show where it went.
        return PendingWorkCheck.peersOf(store, requireNonNull(now.get(store)), used()).stream()
                .flatMap(other -> move(other, store).stream())
                .findFirst();
    }

    /** Describes the move of an operator between two stores, if its outputs show one. */
    private Optional<String> move(String from, String to) {
        StoreRecord old = requireNonNull(before.get(from));
        StoreRecord next = requireNonNull(now.get(to));
        Set<String> outputs = Sets.filter(
                old.outputs(),
                output -> now.values().stream().anyMatch(any -> any.outputs().contains(output)));
        boolean hasMoved = old.shape().equals(next.shape())
                && !Collections.disjoint(old.sources(), next.sources())
                && !outputs.isEmpty()
                && reaches(now, to, outputs)
                && !reaches(now, from, outputs)
                && !reaches(used(), to, outputs);
        return hasMoved
                ? Optional.of("the operator that writes " + outputs + " had store " + from + " and now has store " + to)
                : Optional.empty();
    }

    private static boolean reaches(Map<String, StoreRecord> stores, String store, Set<String> outputs) {
        StoreRecord record = stores.get(store);
        return record != null && record.outputs().containsAll(outputs);
    }

    /** Returns whether a store of the same kind is added or removed, and the outputs do not tell the two apart. */
    boolean isInDoubt(String store, Predicate<String> isAdded) {
        if (!canChangeHands(store)) {
            return false;
        }
        StoreRecord next = requireNonNull(now.get(store));
        StoreRecord old = before.getOrDefault(store, next);
        Map<String, StoreRecord> changed = new HashMap<>(Maps.filterKeys(used(), name -> !now.containsKey(name)));
        changed.putAll(Maps.filterKeys(now, isAdded::test));
        return Maps.filterKeys(changed, PendingWorkCheck.peersOf(store, old, changed)::contains).values().stream()
                .anyMatch(peer -> !next.outputs().containsAll(old.outputs())
                        || (peer.outputs().equals(old.outputs())
                                && Ancestry.in(peer).equals(Ancestry.in(next))));
    }

    /**
     * Reports a store of a stream that has changed hands, or may have. Unlike a derived table, it cannot be rebuilt. One with
     * pending work has the {@link PendingWorkCheck}.
     */
    void verify(String store, BooleanSupplier mayHaveRows, DeploymentReport report) {
        if (!used().containsKey(store)
                || topology.tables()
                        .ofStore(store)
                        .filter(TableOperator::isDerived)
                        .isPresent()
                || nodeOf(store).role().kind().pendingWork().isPresent()) {
            return;
        }
        Optional<String> proof = proofOfChange(store);
        if ((proof.isPresent() || isInDoubt(store, other -> !used().containsKey(other)))
                && mayHaveRows.getAsBoolean()) {
            String remedy =
                    "each former operator the old name of its store with Materialized.as, or its old place in the code, and new operators names of their own";
            proof.ifPresentOrElse(
                    move -> report.incompatible(
                            AcceptedChanges.Kind.STATE,
                            store,
                            "its generated name has passed to another operator: " + move + ". Give " + remedy),
                    () -> report.doubtful(
                            store,
                            "has the rows of another operator if an unnamed one was inserted or removed before it."
                                    + " Their outputs do not tell. In that case, give " + remedy));
        }
    }

    /** Returns whether instances of the previous deployment have the same stores, so that the group admits them. */
    boolean keepsAllNames() {
        return used().keySet().equals(now.keySet());
    }

    /** The name of a source table's store includes its topic. */
    private boolean canChangeHands(String store) {
        return isUnnamed(store) && nodeOf(store).content().tableTopic().isEmpty();
    }

    private Map<String, StoreRecord> used() {
        return Maps.filterValues(before, old -> old.isStore() && !old.isOrphaned());
    }

    private StoreNode nodeOf(String store) {
        return requireNonNull(topology.stores().get(store));
    }
}
