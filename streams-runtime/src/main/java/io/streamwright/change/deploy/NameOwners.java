package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.GeneratedNames;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the stores whose generated names have passed to other operators.
 *
 * <p><b>Rule: a chosen name is a store's identity. An unnamed operator is known by its outputs</b>, so it has moved if its recorded
 * outputs now belong to another store instead. Where they prove nothing either way, a name is in doubt if all its outputs are replaced, or if the
 * {@link Surroundings} of its store and of another of its kind have both changed. A record of an earlier release has none, and is
 * in doubt if a part of its origin now fits another store instead.
 *
 * @param before the recorded stores
 * @param now those of the starting topology
 */
record NameOwners(Blueprint topology, Map<String, StoreRecord> before, Map<String, StoreRecord> now) {
    /** The parts of a store's surroundings that earlier releases may have recorded: its sources, inputs and preceding table operators. */
    private static final ImmutableList<Function<StoreRecord, Optional<?>>> ORIGIN = ImmutableList.of(
            store -> Optional.of(store.sources()),
            store -> store.partitioning()
                    .map(rows -> Set.copyOf(Collections2.transform(rows.keyedBy(), GeneratedNames::withoutNumbers))),
            Ancestry::in);

    /** Returns whether a store's name is generated. */
    boolean isUnnamed(String store) {
        return !nodeOf(store).content().hasChosenName() && GeneratedNames.isGenerated(store);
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
        Set<String> outputs = remainingOutputsOf(old);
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

    /** Returns whether a store of the same kind is added or removed, and neither outputs nor ancestry tell the two apart. */
    boolean hasAddedOrRemovedTwin(String store, Predicate<String> isAdded) {
        if (!canChangeHands(store)) {
            return false;
        }
        StoreRecord next = requireNonNull(now.get(store));
        StoreRecord old = before.getOrDefault(store, next);
        Map<String, StoreRecord> changed = new HashMap<>(Maps.filterKeys(used(), name -> !now.containsKey(name)));
        changed.putAll(Maps.filterKeys(now, isAdded::test));
        return Maps.filterKeys(changed, PendingWorkCheck.peersOf(store, old, changed)::contains).values().stream()
                .anyMatch(peer -> !isKnownByOutputs(store, old)
                        || (peer.outputs().equals(old.outputs())
                                && Ancestry.in(peer).equals(Ancestry.in(next))));
    }

    /** Outputs that have left the topology raise no doubt, as long as the others tell the store from its peers. */
    private boolean isKnownByOutputs(String store, StoreRecord old) {
        Set<String> remaining = remainingOutputsOf(old);
        return reaches(now, store, areUnique(remaining, store, old) ? remaining : old.outputs());
    }

    /** Returns whether a store keeps exactly the outputs that tell it from its peers, whatever else is added or removed behind it. */
    private boolean isProvenByOutputs(String store, StoreRecord old, StoreRecord next) {
        Set<String> remaining = remainingOutputsOf(old);
        return areUnique(remaining, store, old) && commonOutputsOf(next).equals(remaining);
    }

    private boolean areUnique(Set<String> outputs, String store, StoreRecord old) {
        return !outputs.isEmpty()
                && Stream.of(used(), now)
                        .allMatch(stores -> PendingWorkCheck.peersOf(store, old, stores).stream()
                                .filter(peer -> !peer.equals(store))
                                .noneMatch(peer -> commonOutputsOf(requireNonNull(stores.get(peer)))
                                        .equals(outputs)));
    }

    private Set<String> remainingOutputsOf(StoreRecord store) {
        return Sets.intersection(store.outputs(), outputsOf(now));
    }

    /** Returns those of a store's outputs that both versions write. */
    private Set<String> commonOutputsOf(StoreRecord store) {
        return Sets.intersection(remainingOutputsOf(store), outputsOf(used()));
    }

    private static Set<String> outputsOf(Map<String, StoreRecord> stores) {
        return stores.values().stream()
                .flatMap(store -> store.outputs().stream())
                .collect(Collectors.toSet());
    }

    /** Returns whether a store may have changed hands. */
    private boolean isInDoubt(String store) {
        StoreRecord old = before.get(store);
        if (old == null || !canChangeHands(store)) {
            return false;
        }
        StoreRecord next = requireNonNull(now.get(store));
        if (old.isOrphaned()) { // the peers of its time are not on record
            return old.outputs().isEmpty()
                    ? !Surroundings.match(old, next).orElse(true)
                    : !reaches(now, store, old.outputs());
        }
        Set<String> keptOutputs = Sets.intersection(old.outputs(), next.outputs());
        boolean hasOtherOutputs = keptOutputs.isEmpty()
                && !old.outputs().isEmpty()
                && !next.outputs().isEmpty();
        return hasOtherOutputs
                || hasAddedOrRemovedTwin(store, other -> !used().containsKey(other))
                || (!Surroundings.match(old, next).orElse(false)
                        && !isProvenByOutputs(store, old, next)
                        && Stream.of(used(), now)
                                .anyMatch(stores -> PendingWorkCheck.peersOf(store, old, stores).stream()
                                        .anyMatch(peer -> !peer.equals(store)
                                                && (hasChanged(peer) || hasTakenOrigin(peer, old, next))
                                                && reaches(stores, peer, keptOutputs))));
    }

    private boolean hasTakenOrigin(String peer, StoreRecord old, StoreRecord next) {
        StoreRecord other = now.get(peer);
        return other != null
                && Surroundings.match(old, next).isEmpty()
                && ORIGIN.stream()
                        .anyMatch(part -> part.apply(old).isPresent()
                                && part.apply(old).equals(part.apply(other))
                                && !part.apply(old).equals(part.apply(next)));
    }

    /** Returns the other stores whose operators differ from this one's only in what an earlier release has not recorded. */
    private Set<String> lookAlikesOf(String store) {
        StoreRecord old = used().get(store);
        StoreRecord next = requireNonNull(now.get(store));
        if (old == null
                || !canChangeHands(store)
                || Surroundings.match(old, next).isPresent()) {
            return Set.of();
        }
        return Sets.filter(PendingWorkCheck.peersOf(store, old, now), peer -> {
            StoreRecord other = requireNonNull(now.get(peer));
            return !Surroundings.match(next, other).orElse(true)
                    && other.shape().equals(old.shape())
                    && (old.outputs().isEmpty() || other.outputs().equals(next.outputs()))
                    && ORIGIN.stream()
                            .allMatch(part ->
                                    part.apply(old).isEmpty() || part.apply(old).equals(part.apply(other)));
        });
    }

    private boolean hasChanged(String store) {
        StoreRecord old = used().get(store);
        StoreRecord next = now.get(store);
        return old == null || next == null || !Surroundings.match(old, next).orElse(true);
    }

    /**
     * Reports a store that has changed hands, or may have. Only that of a stream is refused here: a derived table has the
     * {@link FillChoice}, and pending work the {@link PendingWorkCheck}.
     *
     * @param keepsRows tells whether the store may have rows, and is not rebuilt
     */
    void verify(String store, BooleanSupplier keepsRows, DeploymentReport report) {
        boolean isDerived = topology.tables()
                .ofStore(store)
                .filter(TableOperator::isDerived)
                .isPresent();
        Optional<String> proof = proofOfChange(store);
        boolean isUnsuspected = proof.isEmpty() && !isInDoubt(store);
        Set<String> lookAlikes = lookAlikesOf(store);
        if ((isUnsuspected && lookAlikes.isEmpty()) || !keepsRows.getAsBoolean()) {
            return;
        }
        String remedy =
                "each former operator the old name of its store with Materialized.as, or its old place in the code, and new operators names of their own";
        if (isUnsuspected) {
            report.warning("the earlier release recorded nothing that tells store " + store + " from " + lookAlikes
                    + ". If their operators are in the same order as before, nothing is to be done. Otherwise they have swapped their rows: give "
                    + remedy);
        } else if (proof.isPresent()
                && !isDerived
                && nodeOf(store).role().kind().pendingWork().isEmpty()) {
            report.incompatible(
                    AcceptedChanges.Kind.STATE,
                    store,
                    "its generated name has passed to another operator: " + proof.get() + ". Give " + remedy);
        } else {
            report.doubtful(
                    store,
                    "has the rows of another operator if an unnamed one was inserted, removed or moved before it, or has taken its place."
                            + " In that case, give " + remedy);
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
