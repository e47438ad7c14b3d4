package io.streamwright.dsl.operator;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.StoredRow;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Turns the record that has written a row into a {@link HeldUpdate}, and that into a record again. */
final class HeldUpdates {
    private HeldUpdates() {}

    static <K, V> HeldUpdate<K, V> of(
            StoredRow<K, V> before, StoredRow<K, V> after, Record<K, ?> cause, long timestamp, OperatorNotes context) {
        return new HeldUpdate<>(
                before,
                after,
                cause.key() instanceof Windowed<?> windowed ? windowed.window() : null,
                timestamp,
                HeaderCopies.of(cause),
                context.recordMetadata().orElse(null));
    }

    /** Forwards an update as a unit of work of its own. */
    static <K, V> void forward(HeldUpdate<K, V> update, OperatorNotes context, boolean sendsOldValues) {
        context.emit(() -> resultOf(update), sendsOldValues, () -> {
            Change<V> change = new Change<>(
                    update.after().value(), sendsOldValues ? update.before().value() : null, update.isLatest());
            context.forward(
                    new Record<>(keyOf(update), change, update.timestamp(), update.headers()),
                    Optional.ofNullable(update.origin()));
        });
    }

    @SuppressWarnings("unchecked") // only a Windowed key has a window
    private static <K> K keyOf(HeldUpdate<K, ?> update) {
        K key = (update.after().exists() ? update.after() : update.before()).key();
        Window window = update.window();
        return window == null ? key : (K) new Windowed<>(((Windowed<?>) key).key(), window);
    }

    private static HeldResult resultOf(HeldUpdate<?, ?> update) {
        StoredRow<?, ?> after = update.after();
        return new HeldResult(
                after.id(),
                after.serializedKey(),
                after.serializedValue(),
                update.timestamp(),
                new RecordHeaders(update.headers()).toArray(),
                Optional.ofNullable(update.origin()),
                update.isLatest()
                        ? Optional.of(new HeldResult.OldValue(update.before().serializedValue()))
                        : Optional.empty());
    }
}
