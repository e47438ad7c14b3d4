package io.streamwright.change.fill;

import io.streamwright.dsl.operator.Change;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableRows;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the work of a {@link Stage} for each key. Confined to the task's thread. */
final class StageRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StageRun.class);
    private static final Long EMPTY_COUNT = 0L;

    private final Stage stage;
    private final Optional<AgeLimits.Limit> ageLimit;
    private final boolean isQuiet;
    private final boolean sendsStoredRows;
    private final Optional<CountReaders> countReaders;
    private final StoreAccess stores;
    private final NodeCalls nodes;
    private final FillRouter router;
    private final NodeContext context;

    /** Null while a store is cleared of all rows, because they cannot be computed here, or only once. */
    private TableRows.@Nullable Reader rows;

    private boolean hasWarnedOfAge;

    StageRun(Stage stage, FillPlan plan, AgeLimits ageLimits, StoreAccess stores, NodeCalls nodes, FillRouter router) {
        this.stage = stage;
        this.ageLimit = ageLimits.behind(stage.node());
        this.isQuiet = plan.isQuiet(stage.table());
        this.sendsStoredRows = stage.action() == Stage.Action.SEND
                && plan.tables().parentsOf(stage.table()).getFirst().store().equals(Optional.of(stage.keyStore()));
        this.countReaders =
                stage.action() == Stage.Action.CLEAR ? plan.countReadersOf(stage.table()) : Optional.empty();
        this.stores = stores;
        this.nodes = nodes;
        this.router = router;
        this.context = nodes.openContext();
        if (stage.action() != Stage.Action.CLEAR
                || (stage.table().isLocal() && !stage.table().usesState())) {
            rows = stage.table().rows().orElseThrow().open(context);
        }
    }

    /** Handles a key as one unit of work. */
    void run(Listed<Object> listed) {
        HeldResult stored = listed.key().held().get();
        nodes.runUnit(stage.node(), List.of(stage.target(), stage.keyStore(), listed.position()), stored, () -> {
            Object key = listed.key().read();
            if (!stores.anyLists(stage.earlierStores(), key)) {
                router.run(stage, key, () -> handle(key, rowOf(listed, key), stored.timestamp()));
            }
        });
    }

    private @Nullable ValueAndTimestamp<?> rowOf(Listed<Object> listed, Object key) {
        if (sendsStoredRows && listed.row().isPresent()) {
            return listed.row().get().read();
        }
        return rows == null ? null : rows.find(key);
    }

    private void handle(Object key, @Nullable ValueAndTimestamp<?> row, long storedMs) {
        Object value = row == null ? null : row.value();
        long rowMs = row == null || row.timestamp() < 0 ? storedMs : row.timestamp();
        boolean isLive = value != null && !isExpired(rowMs);
        boolean applies = switch (stage.action()) {
            case CLEAR -> !isLive;
            case COMPUTE -> isLive;
            case SEND -> value != null;
            case SEND_OPEN -> value != null && Objects.requireNonNull(rows).isOpenWindow(key);
            case REFRESH -> true;
        };
        if (applies) {
            long timestamp = ageLimit.isPresent() ? within(ageLimit.get(), rowMs) : rowMs;
            switch (stage.action()) {
                case CLEAR ->
                    write(
                            key,
                            countReaders.filter(CountReaders::keepsEmptyGroups).isPresent() ? EMPTY_COUNT : null,
                            timestamp);
                case COMPUTE -> write(key, value, timestamp);
                case SEND, SEND_OPEN, REFRESH ->
                    router.send(
                            stage,
                            new Record<@Nullable Object, @Nullable Object>(key, new Change<>(value, null), timestamp));
            }
        }
    }

    private long within(AgeLimits.Limit limit, long rowMs) {
        long timestamp = AgeLimits.accepted(
                rowMs, limit.maxAgeMs(), stores.task().clock().nowMs());
        if (timestamp != rowMs && !hasWarnedOfAge) {
            hasWarnedOfAge = true;
            LOG.warn(
                    "task {} fills {} with rows that are too old for topic {}, which has message.timestamp.before.max.ms={}. They get a"
                            + " timestamp of about {}. To keep their own, raise that limit, and rename the store to fill it again",
                    stores.task().environment().taskId(),
                    stage.target(),
                    limit.topic(),
                    limit.maxAgeMs(),
                    Instant.ofEpochMilli(timestamp));
        }
        return timestamp;
    }

    private boolean isExpired(long timestamp) {
        OptionalLong liveMs = stage.table().timeToLiveMs();
        return liveMs.isPresent() && timestamp <= stores.task().time().streamTime() - liveMs.getAsLong();
    }

    /** Passes the operator by, which would forward a tombstone for each row that it rejects. */
    private void write(Object key, @Nullable Object value, long rowMs) {
        String store = stage.table().store().orElseThrow();
        long timestamp = stores.timestampIn(store, key, rowMs);
        StoredRow<Object, Object> before = stores.rows(store).row(key);
        stores.rows(store).write(key, value, timestamp, before);
        if (isQuiet || stage.table().kind() == TableOperator.Kind.SUBSCRIPTIONS) {
            return;
        }
        Object old = before.value();
        if (countReaders.isEmpty() || value != null) {
            forward(key, value, old, timestamp);
            return;
        }
        if (!EMPTY_COUNT.equals(old)) {
            router.skipping(countReaders.get().others(), () -> forward(key, EMPTY_COUNT, old, timestamp));
        }
        router.skipping(countReaders.get().streamOperators(), () -> forward(key, null, old, timestamp));
    }

    private void forward(Object key, @Nullable Object value, @Nullable Object old, long timestamp) {
        nodes.forward(stage.node(), new Record<>(key, new Change<>(value, old), timestamp));
    }

    @Override
    public void close() {
        if (rows != null) {
            nodes.closeContext(context, rows::close);
        }
    }
}
