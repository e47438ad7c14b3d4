package io.streamwright.store.query;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.query.FailureReason;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.MultiVersionedKeyQuery;
import io.streamwright.query.Position;
import io.streamwright.query.PositionBound;
import io.streamwright.query.Query;
import io.streamwright.query.QueryConfig;
import io.streamwright.query.QueryResult;
import io.streamwright.query.RangeQuery;
import io.streamwright.query.ResultOrder;
import io.streamwright.query.TimestampedKeyQuery;
import io.streamwright.query.TimestampedKeyWithHeadersQuery;
import io.streamwright.query.TimestampedRangeQuery;
import io.streamwright.query.TimestampedRangeWithHeadersQuery;
import io.streamwright.query.TimestampedWindowKeyWithHeadersQuery;
import io.streamwright.query.TimestampedWindowRangeWithHeadersQuery;
import io.streamwright.query.VersionedKeyQuery;
import io.streamwright.query.WindowKeyQuery;
import io.streamwright.query.WindowRangeQuery;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecordIterator;
import io.streamwright.state.WindowStoreIterator;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Executes interactive queries (IQv2) against a store. */
public final class QueryExecutor {
    /** The handler for each supported query type. */
    private static final Map<Class<?>, QueryRunner> RUNNERS = Map.ofEntries(
            Map.entry(KeyQuery.class, (store, query, shown) -> value(store, (KeyQuery<?, ?>) query)),
            Map.entry(
                    TimestampedKeyQuery.class,
                    (store, query, shown) -> pair(store, (TimestampedKeyQuery<?, ?>) query, shown)),
            Map.entry(RangeQuery.class, (store, query, shown) -> values(store, (RangeQuery<?, ?>) query)),
            Map.entry(
                    TimestampedRangeQuery.class,
                    (store, query, shown) -> pairs(store, (TimestampedRangeQuery<?, ?>) query, shown)),
            Map.entry(
                    WindowKeyQuery.class, (store, query, shown) -> windows(store, (WindowKeyQuery<?, ?>) query, shown)),
            Map.entry(
                    WindowRangeQuery.class,
                    (store, query, shown) -> windows(store, (WindowRangeQuery<?, ?>) query, shown)),
            Map.entry(
                    VersionedKeyQuery.class, (store, query, shown) -> version(store, (VersionedKeyQuery<?, ?>) query)),
            Map.entry(
                    MultiVersionedKeyQuery.class,
                    (store, query, shown) -> versions(store, (MultiVersionedKeyQuery<?, ?>) query)),
            Map.entry(
                    TimestampedKeyWithHeadersQuery.class,
                    (store, query, shown) -> HeaderQueries.record(store, (TimestampedKeyWithHeadersQuery<?, ?>) query)),
            Map.entry(
                    TimestampedRangeWithHeadersQuery.class,
                    (store, query, shown) ->
                            HeaderQueries.records(store, (TimestampedRangeWithHeadersQuery<?, ?>) query)),
            Map.entry(
                    TimestampedWindowKeyWithHeadersQuery.class,
                    (store, query, shown) ->
                            HeaderQueries.windows(store, (TimestampedWindowKeyWithHeadersQuery<?, ?>) query)),
            Map.entry(
                    TimestampedWindowRangeWithHeadersQuery.class,
                    (store, query, shown) ->
                            HeaderQueries.windows(store, (TimestampedWindowRangeWithHeadersQuery<?, ?>) query)));

    private QueryExecutor() {}

    /**
     * Executes a query.
     *
     * @param bound the position that the store must have reached
     * @param status the store's task and current position
     * @throws InvalidStateStoreException if the store has been closed
     */
    @SuppressWarnings("unchecked") // Each handler returns the result type of its query.
    public static <R> QueryResult<R> execute(
            StateStore store,
            Query<R> query,
            PositionBound bound,
            QueryConfig config,
            StoreStatus status,
            ShownValues shown) {
        Position position = status.position();
        QueryResult<R> result;
        if (status.isUpTo(bound)) {
            QueryRunner runner = RUNNERS.get(query.getClass());
            result = runner == null
                    ? QueryResult.forUnknownQueryType(query, store)
                    : (QueryResult<R>) tried(runner, store, query, shown);
        } else {
            result = QueryResult.notUpToBound(position, bound, status.task().partition());
        }
        if (config.isCollectExecutionInfo()) {
            result.addExecutionInfo("store " + store.name() + " of task " + status.task() + ", a "
                    + store.getClass().getSimpleName() + ", was asked "
                    + query.getClass().getSimpleName() + " at " + position);
        }
        result.setPosition(position);
        return result;
    }

    private static QueryResult<?> tried(QueryRunner runner, StateStore store, Query<?> query, ShownValues shown) {
        try {
            return runner.execute(store, query, shown);
        } catch (InvalidStateStoreException e) {
            throw e;
        } catch (RuntimeException e) {
            return QueryResult.forFailure(FailureReason.STORE_EXCEPTION, "store " + store.name() + ": " + e);
        }
    }

    @SuppressWarnings("unchecked") // A key of the wrong type fails in the serializer and yields STORE_EXCEPTION.
    private static QueryResult<?> value(StateStore store, KeyQuery<?, ?> query) {
        if (!(store instanceof ReadOnlyKeyValueStore<?, ?> entries)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        Object value = ((ReadOnlyKeyValueStore<Object, Object>) entries).get(query.getKey());
        return QueryResult.forResult(ShownValues.bare(value));
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> pair(StateStore store, TimestampedKeyQuery<?, ?> query, ShownValues shown) {
        if (!(store instanceof TimestampedKeyValueStore<?, ?>)
                && !(store instanceof TimestampedKeyValueStoreWithHeaders<?, ?>)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        Object value = ((ReadOnlyKeyValueStore<Object, Object>) store).get(query.key());
        return QueryResult.forResult((query.isSkipCache() ? shown : shown.throughCache()).timestamped(value));
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> values(StateStore store, RangeQuery<?, ?> query) {
        if (!(store instanceof ReadOnlyKeyValueStore<?, ?> entries)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        KeyValueIterator<Object, Object> range = range(
                (ReadOnlyKeyValueStore<Object, Object>) entries,
                query.getLowerBound().orElse(null),
                query.getUpperBound().orElse(null),
                query.resultOrder());
        return QueryResult.forResult(new MappedEntries<>(range, ShownValues::bare));
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> pairs(StateStore store, TimestampedRangeQuery<?, ?> query, ShownValues shown) {
        if (!(store instanceof TimestampedKeyValueStore<?, ?>)
                && !(store instanceof TimestampedKeyValueStoreWithHeaders<?, ?>)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        KeyValueIterator<Object, Object> range = range(
                (ReadOnlyKeyValueStore<Object, Object>) store,
                query.lowerBound().orElse(null),
                query.upperBound().orElse(null),
                query.resultOrder());
        return QueryResult.forResult(new MappedEntries<>(range, shown::timestamped));
    }

    static <V> KeyValueIterator<Object, V> range(
            ReadOnlyKeyValueStore<Object, V> entries,
            @Nullable Object lower,
            @Nullable Object upper,
            ResultOrder order) {
        return order == ResultOrder.DESCENDING ? entries.reverseRange(lower, upper) : entries.range(lower, upper);
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> windows(StateStore store, WindowKeyQuery<?, ?> query, ShownValues shown) {
        if (!(store instanceof ReadOnlyWindowStore<?, ?> windows)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        WindowStoreIterator<Object> found = ((ReadOnlyWindowStore<Object, Object>) windows)
                .fetch(
                        query.getKey(),
                        query.getTimeFrom().orElseThrow(),
                        query.getTimeTo().orElseThrow());
        return QueryResult.forResult(new MappedEntries.OfWindows<>(found, shown::ofWindow));
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> windows(StateStore store, WindowRangeQuery<?, ?> query, ShownValues shown) {
        if (store instanceof ReadOnlySessionStore<?, ?> sessions
                && query.getKey().isPresent()) {
            KeyValueIterator<Windowed<Object>, Object> found = ((ReadOnlySessionStore<Object, Object>) sessions)
                    .fetch((Object) query.getKey().get());
            return QueryResult.forResult(new MappedEntries<>(found, shown::ofWindow));
        }
        if (store instanceof ReadOnlyWindowStore<?, ?> windows && query.getKey().isEmpty()) {
            KeyValueIterator<Windowed<Object>, Object> found = ((ReadOnlyWindowStore<Object, Object>) windows)
                    .fetchAll(
                            query.getTimeFrom().orElseThrow(), query.getTimeTo().orElseThrow());
            return QueryResult.forResult(new MappedEntries<>(found, shown::ofWindow));
        }
        return QueryResult.forUnknownQueryType(query, store);
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> version(StateStore store, VersionedKeyQuery<?, ?> query) {
        if (!(store instanceof VersionedKeyValueStore<?, ?> newest)
                || !(store instanceof VersionHistory<?, ?> history)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        if (query.asOfTimestamp().isEmpty()) {
            return QueryResult.forResult(((VersionedKeyValueStore<Object, ?>) newest).get(query.key()));
        }
        long timeMs = query.asOfTimestamp().get().toEpochMilli();
        try (VersionedRecordIterator<?> holding =
                ((VersionHistory<Object, ?>) history).versions(query.key(), timeMs, timeMs, true)) {
            return QueryResult.forResult(holding.hasNext() ? holding.next() : null);
        }
    }

    @SuppressWarnings("unchecked") // as above
    private static QueryResult<?> versions(StateStore store, MultiVersionedKeyQuery<?, ?> query) {
        if (!(store instanceof VersionHistory<?, ?> history)) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        return QueryResult.forResult(((VersionHistory<Object, ?>) history)
                .versions(
                        query.key(),
                        query.fromTime().map(Instant::toEpochMilli).orElse(0L),
                        query.toTime().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE),
                        query.resultOrder() == ResultOrder.ASCENDING));
    }

    /** Executes one type of query. */
    @FunctionalInterface
    private interface QueryRunner {
        QueryResult<?> execute(StateStore store, Query<?> query, ShownValues shown);
    }
}
