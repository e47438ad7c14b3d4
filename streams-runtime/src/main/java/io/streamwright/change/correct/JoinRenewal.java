package io.streamwright.change.correct;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.foreignkey.SubscriptionResponse;
import io.streamwright.processor.api.Record;
import io.streamwright.task.TaskAccess;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the results of a foreign-key join that has no store. No task can compute them alone, so the join does: a left row asks for its
 * foreign row again, and a right row answers its subscribers again. Either also gives a tombstone where there is no result.
 *
 * <p>All readers of the join get those results, so none of them may have state.
 *
 * @param resolver the node that takes the responses for the left rows
 * @param notifier the node that takes the updates of the right rows
 */
public record JoinRenewal(String leftStore, String resolver, String rightStore, String notifier) {
    /** Returns it for the tables before an output, if they begin with one such join of two tables that have stores with changelogs. */
    static Optional<JoinRenewal> among(List<TableOperator> tables, Blueprint topology, Flow flow) {
        List<TableOperator> joins = tables.stream()
                .filter(table -> table.kind() == Kind.SUBSCRIPTIONS)
                .toList();
        if (joins.size() != 1 || tables.stream().anyMatch(TableOperator::isBuffer)) {
            return Optional.empty();
        }
        TableOperator join = joins.getFirst();
        List<String> stores = topology.tables().parentsOf(join).stream()
                .flatMap(table -> table.store().stream())
                .filter(store ->
                        requireNonNull(topology.stores().get(store)).changelog().isPresent())
                .toList();
        TableOperator result = Iterables.getOnlyElement(topology.tables().behind(join, _ -> false));
        Set<String> behind = flow.from(result.node());
        if (stores.size() != 2
                || topology.nodes(behind).stream()
                        .anyMatch(node -> node instanceof ProcessorNode processor
                                && !(processor.stores().isEmpty()
                                        && processor.work().isBuiltIn()))) {
            return Optional.empty();
        }
        String resolver = Iterables.getOnlyElement(
                Iterables.getOnlyElement(topology.nodes(Set.of(result.node()))).parents());
        return Optional.of(new JoinRenewal(stores.getFirst(), resolver, stores.getLast(), join.node()));
    }

    public boolean takesKeysOf(String store) {
        return store.equals(leftStore) || store.equals(rightStore);
    }

    String nodeFor(String store) {
        return store.equals(leftStore) ? resolver : notifier;
    }

    /** Sends the results again that depend on a key of one of its stores. No update may be cached. */
    void renew(String store, Object key, long timestamp, TaskAccess task) {
        if (store.equals(leftStore)) {
            task.nodes()
                    .deliver(
                            resolver,
                            new Record<@Nullable Object, @Nullable Object>(
                                    key, SubscriptionResponse.renewal(), timestamp));
        }
        if (store.equals(rightStore)) {
            Object row = new StoreAccess(task.context()).rows(store).row(key).value();
            // The notifier asks of the old value only whether there was one.
            task.nodes()
                    .deliver(
                            notifier,
                            new Record<@Nullable Object, @Nullable Object>(key, new Change<>(row, key), timestamp));
        }
    }
}
