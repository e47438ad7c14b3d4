package io.streamwright.inspector;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.UnknownStateStoreException;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.inspection.Inspector;
import java.util.List;
import java.util.OptionalLong;

/**
 * The committed entries of one key in  a store.
 *
 * <p>It searches this instance's partitions, and shows the value's {@code toString()}. If the key is not found there
 * and routed queries are on, the look-up asks the instance that has the key.
 */
record StoreLookUp(List<Entry> entries) {
    private static final long DEFAULT_LIMIT = 50;
    private static final long MAX_LIMIT = 500;

    static StoreLookUp read(Inspector.Instance instance, Parameters parameters) {
        String store = parameters.text("store");
        String key = parameters.text("key");
        int limit =
                parameters.number("limit", 1, MAX_LIMIT).orElse(DEFAULT_LIMIT).intValue();
        try {
            return new StoreLookUp(
                    instance.lookUp(store, key, limit).stream().map(Entry::of).toList());
        } catch (IllegalArgumentException badKey) {
            throw new HttpError(400, String.valueOf(badKey.getMessage()));
        } catch (UnknownStateStoreException unknown) {
            throw new HttpError(404, String.valueOf(unknown.getMessage()));
        } catch (InvalidStateStoreException unavailable) {
            throw new HttpError(503, String.valueOf(unavailable.getMessage()));
        }
    }

    /** A {@link Inspector.StoreEntry} with its value as text. */
    record Entry(
            TaskId task, String value, OptionalLong timestampMs, OptionalLong windowStartMs, OptionalLong windowEndMs) {
        static Entry of(Inspector.StoreEntry entry) {
            String value = ByteFormat.showObject(entry.value());
            return new Entry(entry.task(), value, entry.timestampMs(), entry.windowStartMs(), entry.windowEndMs());
        }
    }
}
