package io.streamwright.dsl.operator.stateless;

import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.kstream.Predicate;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.Undoable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Forwards each record to the first branch whose predicate matches. */
public final class SplitRecords<K extends @Nullable Object, V extends @Nullable Object>
        extends ContextualProcessor<K, V, K, V> implements Undoable {

    /** The name of a branch's first node, and its predicate. */
    public record Branch<K extends @Nullable Object, V extends @Nullable Object>(
            String child, Predicate<? super K, ? super V> predicate) {}

    private final List<Branch<K, V>> branches;
    private final Optional<String> defaultChild;

    private SplitRecords(List<Branch<K, V>> branches, Optional<String> defaultChild) {
        this.branches = branches;
        this.defaultChild = defaultChild;
    }

    /** Returns the processor supplier. Unmatched records go to {@code defaultChild}, or are dropped if it is empty. */
    public static <K extends @Nullable Object, V extends @Nullable Object> ProcessorSupplier<K, V, K, V> into(
            List<Branch<K, V>> branches, Optional<String> defaultChild) {
        List<Branch<K, V>> fixed = List.copyOf(branches);
        return () -> new SplitRecords<>(fixed, defaultChild);
    }

    @Override
    public void process(Record<K, V> record) {
        for (Branch<K, V> branch : branches) {
            if (branch.predicate().test(record.key(), record.value())) {
                context().forward(record, branch.child());
                return;
            }
        }
        if (defaultChild.isPresent()) {
            context().forward(record, defaultChild.get());
        } else {
            DroppedRecords.intended(context(), DropReason.FILTERED);
        }
    }
}
