package io.streamwright.store.query;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ReadOnlyRecord;
import io.streamwright.processor.api.Record;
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
import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecordIterator;
import io.streamwright.state.composite.MappedEntries;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Executes interactive queries (IQv2) against a store. */
public final class QueryExecutor {
    /** The supported pairs of a query and a store. A query is run by the first rule that accepts both. */
    private static final List<Rule> RULES = List.of(
            rule(KeyQuery.class, ReadOnlyKeyValueStore.class, QueryExecutor::value),
            rule(RangeQuery.class, ReadOnlyKeyValueStore.class, QueryExecutor::values),
            rule(TimestampedKeyQuery.class, TimestampedKeyValueStore.class, QueryExecutor::pair),
            rule(TimestampedKeyQuery.class, TimestampedKeyValueStoreWithHeaders.class, QueryExecutor::pair),
            rule(TimestampedRangeQuery.class, TimestampedKeyValueStore.class, QueryExecutor::pairs),
            rule(TimestampedRangeQuery.class, TimestampedKeyValueStoreWithHeaders.class, QueryExecutor::pairs),
            rule(WindowKeyQuery.class, ReadOnlyWindowStore.class, QueryExecutor::windowsOfKey),
            rule(WindowRangeQuery.class, ReadOnlySessionStore.class, QueryExecutor::sessions)
                    .when((_, query) -> hasKey(query)),
            rule(WindowRangeQuery.class, ReadOnlyWindowStore.class, QueryExecutor::windows)
                    .when((_, query) -> !hasKey(query)),
            rule(VersionedKeyQuery.class, VersionedKeyValueStore.class, QueryExecutor::version)
                    .when((store, _) -> store instanceof VersionHistory<?, ?>),
            rule(MultiVersionedKeyQuery.class, VersionHistory.class, QueryExecutor::versions),
            rule(
                    TimestampedKeyWithHeadersQuery.class,
                    TimestampedKeyValueStoreWithHeaders.class,
                    QueryExecutor::recordOfKey),
            rule(
                    TimestampedRangeWithHeadersQuery.class,
                    TimestampedKeyValueStoreWithHeaders.class,
                    QueryExecutor::records),
            rule(
                    TimestampedWindowKeyWithHeadersQuery.class,
                    TimestampedWindowStoreWithHeaders.class,
                    QueryExecutor::windowRecordsOfKey),
            rule(
                            TimestampedWindowRangeWithHeadersQuery.class,
                            SessionStoreWithHeaders.class,
                            QueryExecutor::sessionRecords)
                    .when((_, query) -> hasKey(query)),
            rule(
                            TimestampedWindowRangeWithHeadersQuery.class,
                            TimestampedWindowStoreWithHeaders.class,
                            QueryExecutor::windowRecords)
                    .when((_, query) -> !hasKey(query)));

    private final ShownValues shown;

    private QueryExecutor(ShownValues shown) {
        this.shown = shown;
    }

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
            result = (QueryResult<R>) new QueryExecutor(shown).run(store, query);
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

    private QueryResult<?> run(StateStore store, Query<?> query) {
        try {
            for (Rule rule : RULES) {
                if (rule.accepts.test(store, query)) {
                    return QueryResult.forResult(rule.read.apply(this, store, query));
                }
            }
            return QueryResult.forUnknownQueryType(query, store);
        } catch (InvalidStateStoreException e) {
            throw e;
        } catch (RuntimeException e) {
            return QueryResult.forFailure(FailureReason.STORE_EXCEPTION, "store " + store.name() + ": " + e);
        }
    }

    private static boolean hasKey(Query<?> query) {
        return query instanceof WindowRangeQuery<?, ?> range
                ? range.getKey().isPresent()
                : ((TimestampedWindowRangeWithHeadersQuery<?, ?>) query).key().isPresent();
    }

    private @Nullable Object value(ReadOnlyKeyValueStore<Object, Object> store, KeyQuery<Object, ?> query) {
        return ShownValues.bare(store.get(query.getKey()));
    }

    private Object values(ReadOnlyKeyValueStore<Object, Object> store, RangeQuery<Object, ?> query) {
        return new MappedEntries<>(
                range(store, query.getLowerBound(), query.getUpperBound(), query.resultOrder()), ShownValues::bare);
    }

    private @Nullable Object pair(ReadOnlyKeyValueStore<Object, Object> store, TimestampedKeyQuery<Object, ?> query) {
        return (query.isSkipCache() ? shown : shown.throughCache()).timestamped(store.get(query.key()));
    }

    private Object pairs(ReadOnlyKeyValueStore<Object, Object> store, TimestampedRangeQuery<Object, ?> query) {
        return new MappedEntries<>(
                range(store, query.lowerBound(), query.upperBound(), query.resultOrder()), shown::timestamped);
    }

    private static <V> KeyValueIterator<Object, V> range(
            ReadOnlyKeyValueStore<Object, V> store, Optional<Object> lower, Optional<Object> upper, ResultOrder order) {
        return order == ResultOrder.DESCENDING
                ? store.reverseRange(lower.orElse(null), upper.orElse(null))
                : store.range(lower.orElse(null), upper.orElse(null));
    }

    private Object windowsOfKey(ReadOnlyWindowStore<Object, Object> store, WindowKeyQuery<Object, ?> query) {
        Instant from = query.getTimeFrom().orElseThrow();
        Instant to = query.getTimeTo().orElseThrow();
        return new MappedEntries.OfWindows<>(store.fetch(query.getKey(), from, to), shown::ofWindow);
    }

    private Object windows(ReadOnlyWindowStore<Object, Object> store, WindowRangeQuery<Object, ?> query) {
        Instant from = query.getTimeFrom().orElseThrow();
        return new MappedEntries<>(store.fetchAll(from, query.getTimeTo().orElseThrow()), shown::ofWindow);
    }

    private Object sessions(ReadOnlySessionStore<Object, Object> store, WindowRangeQuery<Object, ?> query) {
        return new MappedEntries<>(store.fetch(query.getKey().orElseThrow()), shown::ofWindow);
    }

    private @Nullable Object version(VersionedKeyValueStore<Object, Object> store, VersionedKeyQuery<Object, ?> query) {
        if (query.asOfTimestamp().isEmpty()) {
            return store.get(query.key());
        }
        long timeMs = query.asOfTimestamp().get().toEpochMilli();
        @SuppressWarnings("unchecked") // one store, with one type of keys
        var history = (VersionHistory<Object, ?>) store;
        try (VersionedRecordIterator<?> holding = history.versions(query.key(), timeMs, timeMs, true)) {
            return holding.hasNext() ? holding.next() : null;
        }
    }

    private Object versions(VersionHistory<Object, ?> store, MultiVersionedKeyQuery<Object, ?> query) {
        return store.versions(
                query.key(),
                query.fromTime().map(Instant::toEpochMilli).orElse(0L),
                query.toTime().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE),
                query.resultOrder() == ResultOrder.ASCENDING);
    }

    private @Nullable Object recordOfKey(
            TimestampedKeyValueStoreWithHeaders<Object, Object> store,
            TimestampedKeyWithHeadersQuery<Object, ?> query) {
        ValueTimestampHeaders<Object> value = store.get(query.key());
        return value == null ? null : record(query.key(), value);
    }

    private Object records(
            TimestampedKeyValueStoreWithHeaders<Object, Object> store,
            TimestampedRangeWithHeadersQuery<Object, ?> query) {
        return new MappedRecords<>(
                range(store, query.lowerBound(), query.upperBound(), query.resultOrder()), QueryExecutor::record);
    }

    private Object windowRecordsOfKey(
            TimestampedWindowStoreWithHeaders<Object, Object> store,
            TimestampedWindowKeyWithHeadersQuery<Object, ?> query) {
        long fromMs = query.timeFrom().orElseThrow().toEpochMilli();
        long toMs = query.timeTo().orElseThrow().toEpochMilli();
        return new MappedRecords<>(store.fetch(query.key(), query.key(), fromMs, toMs), QueryExecutor::record);
    }

    private Object windowRecords(
            TimestampedWindowStoreWithHeaders<Object, Object> store,
            TimestampedWindowRangeWithHeadersQuery<Object, ?> query) {
        Instant from = query.timeFrom().orElseThrow();
        return new MappedRecords<>(store.fetchAll(from, query.timeTo().orElseThrow()), QueryExecutor::record);
    }

    private Object sessionRecords(
            SessionStoreWithHeaders<Object, Object> store, TimestampedWindowRangeWithHeadersQuery<Object, ?> query) {
        return new MappedRecords<>(store.fetch(query.key().orElseThrow()), QueryExecutor::session);
    }

    private static <K, V> ReadOnlyRecord<K, V> record(K key, ValueTimestampHeaders<V> value) {
        return new Record<>(key, value.value(), value.timestamp(), readOnly(value.headers()));
    }

    private static <K, V> ReadOnlyRecord<Windowed<K>, V> session(
            Windowed<K> session, AggregationWithHeaders<V> aggregation) {
        return new Record<>(
                session, aggregation.aggregation(), session.window().end(), readOnly(aggregation.headers()));
    }

    private static Headers readOnly(Headers headers) {
        RecordHeaders copy = new RecordHeaders(headers);
        copy.setReadOnly();
        return copy;
    }

    @SuppressWarnings("unchecked") // A key of the wrong type fails in the serializer and yields STORE_EXCEPTION.
    private static <S, Q> Rule rule(Class<? super Q> queryType, Class<?> storeType, Read<S, Q> read) {
        return new Rule(
                (store, query) -> query.getClass() == queryType && storeType.isInstance(store),
                (Read<Object, Object>) read);
    }

    private record Rule(BiPredicate<StateStore, Query<?>> accepts, Read<Object, Object> read) {
        Rule when(BiPredicate<StateStore, Query<?>> condition) {
            return new Rule(accepts.and(condition), read);
        }
    }

    /** Reads the result of one type of query from one type of store. */
    private interface Read<S, Q> {
        @Nullable
        Object apply(QueryExecutor executor, S store, Q query);
    }
}
