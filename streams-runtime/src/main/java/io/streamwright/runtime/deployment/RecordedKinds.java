package io.streamwright.runtime.deployment;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import java.util.List;
import java.util.regex.Pattern;

/** Tells the kind of a recorded store. Earlier releases did not record it, so for those it follows from the name and the rows. */
public final class RecordedKinds {
    private static final Pattern OF_UNMATCHED =
            Pattern.compile("(KSTREAM-OUTERSHARED-\\d{10}|.+-(left|outer)-shared-join)-store");
    private static final Pattern OF_SUBSCRIPTIONS =
            Pattern.compile("KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-\\d{10}|.+-subscription-store");

    private RecordedKinds() {}

    /**
     * Returns the kind of a store.
     *
     * @param firstRows some of its rows, without tombstones; they decide if the kind is not recorded
     */
    public static RowKind of(String name, StoreRecord store, List<LogRecord> firstRows) {
        if (store.partitioning().isPresent()) {
            return store.partitioning().get().kind();
        }
        RowKind kind = RowKind.ofShape(store.shape());
        return kind == RowKind.TABLE ? ofKeyValues(name, store.serdes(), firstRows) : kind;
    }

    private static RowKind ofKeyValues(String name, RecordedSerdes serdes, List<LogRecord> rows) {
        // The library's own stores have these key serdes.
        boolean mayHaveBytes = serdes.accepted().isEmpty() || serdes.keyType().equals("Bytes");
        boolean mayHaveNumbers = serdes.accepted().isEmpty()
                || (serdes.keyType().equals("Integer") && serdes.valueType().equals("ByteArray"));
        if (mayHaveBytes && OF_UNMATCHED.matcher(name).matches()) {
            return RowKind.UNMATCHED;
        }
        if (mayHaveBytes && OF_SUBSCRIPTIONS.matcher(name).matches()) {
            return RowKind.SUBSCRIPTIONS;
        }
        if (mayHaveNumbers && name.endsWith("-pending") && areAll(rows, PendingWork.CALLS)) {
            return RowKind.CALLS;
        }
        return mayHaveBytes && !rows.isEmpty() && areAll(rows, PendingWork.TIMERS) ? RowKind.TIMERS : RowKind.TABLE;
    }

    private static boolean areAll(List<LogRecord> rows, PendingWork kind) {
        return rows.stream().allMatch(row -> kind.canHave(requireNonNull(row.key()), requireNonNull(row.value())));
    }
}
