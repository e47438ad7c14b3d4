package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.OperatorNotes;
import java.util.Set;

/**
 * The branches through which a table's rows reach a store, an aggregation or {@link ReceivedKeys}. Only they get the checks that {@link Change}
 * describes.
 *
 * @param children their first nodes
 * @param stores the stores of the tables at which they end, apart from those behind a foreign-key join
 */
public record CheckedBranches(Set<String> children, Set<String> stores) {
    public static final CheckedBranches NONE = new CheckedBranches(Set.of(), Set.of());

    public CheckedBranches {
        children = Set.copyOf(children);
        stores = Set.copyOf(stores);
    }

    public boolean isEmpty() {
        return children.isEmpty();
    }

    public void forward(ProcessingContext context, Record<?, ?> check) {
        if (!isEmpty()) {
            OperatorNotes.of(context).forwardToSome(check, children);
        }
    }

    public boolean anyStoreHas(ProcessingContext context, Object key) {
        return TableStores.anyHas(context, stores, key);
    }
}
