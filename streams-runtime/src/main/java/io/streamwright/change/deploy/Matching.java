package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.streamwright.control.Derivation;
import io.streamwright.topology.TableOperator;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pairs the stores of the previous deployment with those of the starting topology that have the same operator. All checks read its verdicts.
 *
 * <p><b>Rule: an operator is known by the chosen name of its store, else by outputs that only it has, else by a structure that only it has.</b>
 * An operator that is left over keeps its generated name, unless it can be confused with a <i>twin</i>: another one whose store's name differs
 * only in its number. Operators that differ only in their functions cannot be told apart.
 *
 * <p>Immutable.
 */
final class Matching {
    /** Whose rows a store of the starting topology finds under its name. */
    enum Verdict {
        /** Those of its own operator, or none. */
        OWN,
        /** Possibly another's. The stores are the same as before, so the change can come with a rolling restart. */
        DOUBTFUL,
        /** Possibly another's, and a twin is added or removed. */
        RENUMBERED,
        /** Another's, as the outputs show. */
        PASSED
    }

    private final RecordedOperators recorded;
    private final GraphAnalysis graph;
    private final Map<String, StoreOperator> before;
    private final Map<String, StoreOperator> now;
    private final Set<String> commonOutputs;

    /** From a former store to the present one of its operator. */
    private final BiMap<String, String> pairs = HashBiMap.create();

    /**
     * Matches the stores.
     *
     * @param unrecorded those of the present stores that count as kept although they are not on record
     */
    Matching(RecordedOperators recorded, GraphAnalysis graph, Map<String, StoreOperator> now, Set<String> unrecorded) {
        this.recorded = recorded;
        this.graph = graph;
        this.now = now;
        this.before = new TreeMap<>(recorded.inUse());
        unrecorded.forEach(store -> before.put(store, present(store).unrecorded()));
        now.forEach((store, present) ->
                recorded.withoutDescription(present).ifPresent(former -> before.put(store, former)));
        this.commonOutputs = Set.copyOf(Sets.intersection(outputsOf(before), outputsOf(now)));
        Sets.intersection(before.keySet(), now.keySet()).stream()
                .filter(store -> !canChangeHands(store))
                .forEach(store -> pairs.put(store, store));
        boolean hasPaired = true;
        while (hasPaired) {
            hasPaired = pairUnique((former, _) -> !commonOutputsOf(former).isEmpty())
                    || pairUnique((former, present) -> former.isUnnamed() == present.isUnnamed()
                            && former.fits(present)
                            && !gainsOrLosesLookAlike(former));
        }
    }

    private static Set<String> outputsOf(Map<String, StoreOperator> operators) {
        return operators.values().stream()
                .flatMap(operator -> operator.outputs().stream())
                .collect(Collectors.toSet());
    }

    /** Returns those of an operator's outputs that both versions write. */
    private Set<String> commonOutputsOf(StoreOperator operator) {
        return Sets.intersection(operator.outputs(), commonOutputs);
    }

    /** The name of a source table's store includes its topic. */
    private boolean canChangeHands(String store) {
        return present(store).isUnnamed()
                && graph.tables()
                        .ofStore(store)
                        .filter(table -> table.kind() == TableOperator.Kind.SOURCE)
                        .isEmpty();
    }

    /** Pairs the operators that are left, if they are alike and neither is like any other. Returns whether there were some. */
    private boolean pairUnique(BiPredicate<StoreOperator, StoreOperator> areAlike) {
        SetMultimap<String, String> candidates = HashMultimap.create();
        for (StoreOperator former :
                Maps.filterKeys(before, store -> !pairs.containsKey(store)).values()) {
            for (StoreOperator present :
                    Maps.filterKeys(now, store -> !pairs.containsValue(store)).values()) {
                if (mayBeOne(former, present) && areAlike.test(former, present)) {
                    candidates.put(former.store(), present.store());
                }
            }
        }
        SetMultimap<String, String> inverse = Multimaps.invertFrom(candidates, HashMultimap.create());
        int known = pairs.size();
        candidates.forEach((former, present) -> {
            if (candidates.get(former).size() == 1 && inverse.get(present).size() == 1) {
                pairs.put(former, present);
            }
        });
        return pairs.size() > known;
    }

    /** A look-alike can have taken over the structure of an operator that has got another step. */
    private boolean gainsOrLosesLookAlike(StoreOperator former) {
        return before.values().stream().filter(former::looksLike).count()
                != now.values().stream().filter(former::looksLike).count();
    }

    private boolean mayBeOne(StoreOperator former, StoreOperator present) {
        return haveSameKindOfRows(former, present)
                && commonOutputsOf(former).equals(commonOutputsOf(present))
                && !hasOnlyOtherOutputs(former, present);
    }

    private static boolean haveSameKindOfRows(StoreOperator former, StoreOperator present) {
        return former.record().shape().equals(present.record().shape()) && former.sharesSourceWith(present);
    }

    /** A renamed output looks like another operator in the same place. */
    private static boolean hasOnlyOtherOutputs(StoreOperator former, StoreOperator present) {
        return !former.outputs().isEmpty()
                && !present.outputs().isEmpty()
                && Collections.disjoint(former.outputs(), present.outputs());
    }

    /** Takes a store of the starting topology. */
    Verdict verdictOn(String store) {
        StoreOperator present = present(store);
        StoreOperator former = before.get(store);
        if (!canChangeHands(store) || store.equals(pairs.get(store))) {
            return Verdict.OWN;
        }
        if (former == null) { // the twins of an orphan's time are not on record
            return recorded.of(store)
                            .filter(orphan -> !resembles(orphan, present))
                            .isPresent()
                    ? Verdict.DOUBTFUL
                    : Verdict.OWN;
        }
        if (proofOfPassing(store).isPresent()) {
            return Verdict.PASSED;
        }
        Set<String> twins = twinsOf(former);
        if (!isPairedWithAnother(store)
                && !hasOnlyOtherOutputs(former, present)
                && twins.stream().noneMatch(twin -> mayConfuse(store, twin))) {
            return Verdict.OWN;
        }
        return twins.stream().allMatch(this::isKept) ? Verdict.DOUBTFUL : Verdict.RENUMBERED;
    }

    /** Returns whether the former or the present operator of a name is paired with another store, be it only by its structure. */
    boolean isPairedWithAnother(String store) {
        return !pairs.getOrDefault(store, store).equals(store)
                || !pairs.inverse().getOrDefault(store, store).equals(store);
    }

    private static boolean resembles(StoreOperator orphan, StoreOperator present) {
        return orphan.outputs().isEmpty()
                ? orphan.structure().isEmpty() || orphan.fits(present)
                : present.outputs().containsAll(orphan.outputs());
    }

    private Set<String> twinsOf(StoreOperator operator) {
        return Stream.concat(before.values().stream(), now.values().stream())
                .filter(other -> !other.store().equals(operator.store())
                        && other.isNamedLike(operator)
                        && other.sharesSourceWith(operator))
                .map(StoreOperator::store)
                .collect(Collectors.toSet());
    }

    private boolean mayConfuse(String store, String twin) {
        if (!isKept(twin)) {
            return !pairs.containsKey(twin) && !pairs.containsValue(twin);
        }
        if (twin.equals(pairs.get(twin))) {
            return false;
        }
        // Otherwise the two may differ only in a part that is not on record.
        return hasChanged(store)
                ? hasChanged(twin)
                : former(store).fits(present(twin)) && !present(store).fits(present(twin));
    }

    private boolean isKept(String store) {
        return before.containsKey(store) && now.containsKey(store);
    }

    private boolean hasChanged(String store) {
        return !former(store).fits(present(store));
    }

    /** Describes how a store that both versions have gets another operator, if the outputs show that. */
    Optional<String> proofOfPassing(String store) {
        Set<String> own = former(store).outputs();
        if (!own.isEmpty() && reaches(now, store, own)) {
            return Optional.empty();
        }
        return Stream.concat(
                        now.keySet().stream().map(other -> move(store, other)),
                        before.keySet().stream().map(other -> move(other, store)))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> replacement(former(store), present(store)));
    }

    /** Other outputs alone can be renamed ones, and another method alone can compute the same table. */
    private Optional<String> replacement(StoreOperator former, StoreOperator present) {
        if (!hasOnlyOtherOutputs(former, present)
                || graph.tables().ofStore(present.store()).isEmpty()) {
            return Optional.empty();
        }
        return former.method()
                .flatMap(old -> present.method()
                        .filter(method -> !method.equals(old))
                        .map(method -> "the " + old + " that wrote " + former.outputs() + " had it, and now the "
                                + method + " that writes " + present.outputs() + " has it"));
    }

    private Optional<String> move(String from, String to) {
        return haveOutputsMoved(from, to)
                ? Optional.of("the operator that writes " + commonOutputsOf(former(from)) + " had store " + from
                        + " and now has store " + to)
                : Optional.empty();
    }

    private boolean haveOutputsMoved(String from, String to) {
        Set<String> outputs = commonOutputsOf(former(from));
        return haveSameKindOfRows(former(from), present(to))
                && !outputs.isEmpty()
                && reaches(now, to, outputs)
                && !reaches(now, from, outputs)
                && !reaches(before, to, outputs);
    }

    private static boolean reaches(Map<String, StoreOperator> operators, String store, Set<String> outputs) {
        StoreOperator operator = operators.get(store);
        return operator != null && operator.outputs().containsAll(outputs);
    }

    /** Returns how a store was derived from tables; empty if it was not, or if that is not known. */
    Optional<Derivation> formerDerivationOf(String store) {
        return recorded.of(store).flatMap(StoreOperator::derivation);
    }

    /** Returns whether a store of a derived table is known to have got another operator, or other ones before it. */
    boolean hasOtherDerivation(String store) {
        return formerDerivationOf(store)
                .filter(former -> present(store)
                        .derivation()
                        .filter(next -> former.hasSameTables(next) && !former.hasOtherMethodsThan(next))
                        .isEmpty())
                .isPresent();
    }

    /** Returns the operators of the stores that this deployment removes. */
    Collection<StoreOperator> removed() {
        return Maps.filterKeys(before, store -> !now.containsKey(store)).values();
    }

    /** Returns those of the {@link #removed} operators that may live on with a present store. */
    Stream<StoreOperator> possiblePredecessorsOf(String store) {
        return removed().stream()
                .filter(former -> pairs.getOrDefault(former.store(), store).equals(store)
                        && former.sharesSourceWith(present(store)));
    }

    /** Returns the removed stores with generated names whose operators are of the same kind as a present store's, and had its outputs or also none. */
    List<StoreOperator> unnamedPredecessorsOf(String store) {
        StoreOperator present = present(store);
        return possiblePredecessorsOf(store)
                .filter(former -> former.isUnnamed() && haveSameKindOfRows(former, present))
                .filter(former -> haveOutputsMoved(former.store(), store)
                        || (former.outputs().isEmpty() && present.outputs().isEmpty()))
                .filter(former ->
                        former.derivation().isPresent() == present.derivation().isPresent()
                                && (former.method().isEmpty() || former.method().equals(present.method()))
                                && (!present.isUnnamed() || former.isNamedLike(present)))
                .toList();
    }

    /** Returns whether instances of the previous deployment have the same stores, so that the group admits them. */
    boolean keepsAllNames() {
        return before.keySet().equals(now.keySet());
    }

    RecordedOperators recorded() {
        return recorded;
    }

    GraphAnalysis graph() {
        return graph;
    }

    StoreOperator present(String store) {
        return requireNonNull(now.get(store));
    }

    private StoreOperator former(String store) {
        return requireNonNull(before.get(store));
    }
}
