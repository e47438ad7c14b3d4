package io.streamwright.dsl.operator.stateless;

import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.kstream.Predicate;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.ValueStep;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code KStream.filter} and {@code filterNot}. */
public final class FilterRecords<K extends @Nullable Object, V extends @Nullable Object> extends ValueStep<K, V, V> {
    private static final Logger logger = LoggerFactory.getLogger(FilterRecords.class);

    private final Predicate<? super K, ? super V> predicate;
    private final boolean accepted;
    private final boolean needsKey;

    private FilterRecords(Predicate<? super K, ? super V> predicate, boolean accepted, boolean needsKey) {
        this.needsKey = needsKey;
        this.predicate = predicate;
        this.accepted = accepted;
    }

    /** Forwards the records for which the predicate returns {@code accepted}. */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyProcessorSupplier<K, V, V> where(
            Predicate<? super K, ? super V> predicate, boolean accepted) {
        return () -> new FilterRecords<>(predicate, accepted, false);
    }

    /** Forwards the records with a non-null key. */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyProcessorSupplier<K, V, V> keyed() {
        return () -> new FilterRecords<>((key, _) -> key != null, true, true);
    }

    /** Forwards all records. */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyProcessorSupplier<K, V, V> all() {
        return () -> new FilterRecords<>((_, _) -> true, true, false);
    }

    @Override
    public void process(Record<K, V> record) {
        if (predicate.test(record.key(), record.value()) == accepted) {
            children.accept(record.withValue(record.value()));
        } else if (needsKey && context() instanceof OperatorNotes) {
            DroppedRecords.report(logger, context(), "a record that is grouped or joined by key needs a key");
        } else {
            DroppedRecords.intended(context(), DropReason.FILTERED);
        }
    }
}
