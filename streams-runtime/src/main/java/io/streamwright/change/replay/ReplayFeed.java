package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.MoreExecutors;
import io.streamwright.StreamsConfig;
import io.streamwright.bytes.HeapShare;
import io.streamwright.change.fill.Fills;
import io.streamwright.control.Builds;
import io.streamwright.control.EditMarks;
import io.streamwright.control.RepartitionStage;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.Blueprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the {@link ReplayTopic} for the tasks of one instance.
 *
 * <p>Thread-safe. The monitor is held while the topic is read, so no worker takes it.
 */
public final class ReplayFeed {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayFeed.class);
    private static final long BATCH_BYTES = HeapShare.REPLAYS_OF_A_TASK.bytes();
    private static final int REPLAY_OVERHEAD_BYTES = 400;
    private static final long INTERVAL_MS = 500;
    private static final long DENIED_INTERVAL_MS = 30_000;

    final ReplayTopic topic;
    final Fills fills;
    final Blueprint topology;
    private final EngineLog log;
    private final Executor background;
    private final Executor searches;
    private final Supplier<RowPaths> paths;
    private final Supplier<UpdatePaths> updates;
    private final Supplier<List<Grouping>> groupings;
    private final Supplier<List<GroupedTable>> groupedTables;
    private final Supplier<List<RememberedTable>> rememberedTables;
    private final Supplier<CopyPaths> copies;
    private final Supplier<CallPaths> calls;
    private final Supplier<EditMarks> edits;
    private final Supplier<Map<String, RepartitionStage>> stages;
    private final Map<Runnable, Set<TopicPartition>> subscribers = new ConcurrentHashMap<>();

    /** When the next lookup is due; {@link Long#MAX_VALUE} while one runs. */
    private final AtomicLong dueMs = new AtomicLong(Long.MIN_VALUE);

    // Guarded by this.
    private final Set<String> checkedTopics = new HashSet<>();
    private ReplayQueue queue;

    // Volatile: written under the monitor, and read without it.
    private volatile Set<TopicPartition> inputsWithReplays = Set.of();
    private volatile boolean isDenied;

    /**
     * The next records of a task.
     *
     * @param awaitedOffset present, and there are no records, if an open transaction hides entries below this offset
     */
    record Batch(List<Replay> replays, OptionalLong awaitedOffset) {}

    public ReplayFeed(Blueprint topology, Fills fills, StreamsConfig config, EngineLog log, Executor background) {
        this.topic = new ReplayTopic(config.applicationId());
        this.topology = topology;
        this.log = log;
        this.queue = new ReplayQueue(topic, log);
        this.fills = fills;
        this.updates = Suppliers.memoize(() -> new UpdatePaths(topology));
        this.edits = Suppliers.memoize(() -> fills.recorded().edits());
        this.stages = Suppliers.memoize(() -> fills.recorded().stages(config.applicationId()));
        this.groupings = Suppliers.memoize(() -> Grouping.allOf(topology));
        this.groupedTables = Suppliers.memoize(() -> GroupedTable.allOf(topology));
        this.rememberedTables = Suppliers.memoize(() -> RememberedTable.allOf(topology));
        this.copies = Suppliers.memoize(() -> new CopyPaths(topology));
        this.calls = Suppliers.memoize(() -> new CallPaths(topology));
        this.background = background;
        this.searches = MoreExecutors.newSequentialExecutor(background);
        this.paths = Suppliers.memoize(() -> new RowPaths(topology, copies()));
    }

    UpdatePaths updates() {
        return updates.get();
    }

    List<Grouping> groupings() {
        return groupings.get();
    }

    List<GroupedTable> groupedTables() {
        return groupedTables.get();
    }

    List<RememberedTable> rememberedTables() {
        return rememberedTables.get();
    }

    CopyPaths copies() {
        return copies.get();
    }

    CallPaths calls() {
        return calls.get();
    }

    EditMarks edits() {
        return edits.get();
    }

    Optional<RepartitionStage> stageOf(TopicPartition input) {
        return Optional.ofNullable(stages.get().get(input.topic()));
    }

    Builds builds() {
        return new Builds(fills.recorded().descriptions());
    }

    RowPaths paths() {
        return paths.get();
    }

    /** Runs an action once, on any thread, when one of a task's inputs has a queued record. The task must register the result. */
    TransactionalState subscribe(Set<TopicPartition> inputs, Runnable action) {
        subscribers.put(action, inputs);
        notifyIfQueued(action, inputs);
        return new TransactionalState() {
            @Override
            public void rewound() {}

            @Override
            public void closed() {
                subscribers.remove(action);
            }
        };
    }

    private void notifyIfQueued(Runnable action, Set<TopicPartition> inputs) {
        if (hasQueued(inputs) && subscribers.remove(action) != null) {
            action.run();
        }
    }

    boolean hasQueued(Set<TopicPartition> inputs) {
        return !Collections.disjoint(inputs, inputsWithReplays);
    }

    /** Looks for new entries in the background, if that is due. Call it periodically. */
    public void poll(long nowMs) {
        long due = dueMs.get();
        if (nowMs >= due && dueMs.compareAndSet(due, Long.MAX_VALUE)) {
            background.execute(() -> {
                try {
                    refresh();
                } catch (KafkaException
                        | IllegalStateException failure) { // also that of a log which is closed meanwhile
                    LOG.debug("topic {} is looked up again later", topic.name(), failure);
                } finally {
                    dueMs.set(nowMs + (isDenied ? DENIED_INTERVAL_MS : INTERVAL_MS));
                }
            });
        }
    }

    /** Returns whether all records that are queued by now for some inputs have been taken. Blocks. */
    public synchronized boolean isDrained(Set<TopicPartition> inputs) {
        return isDenied || (refresh() <= queue.position() && !hasQueued(inputs));
    }

    /** Reads the new entries, and returns the high watermark from before that. */
    private synchronized long refresh() {
        Set<TopicPartition> partitions = Set.of(topic.partition());
        long endOffset = 0;
        try {
            if (!log.topics().partitionCounts(Set.of(topic.name())).isEmpty()) {
                endOffset = requireNonNull(log.topics().endOffsets(partitions).get(topic.partition()));
            }
            if (endOffset < queue.position()) { // the topic was deleted
                forget();
            }
            if (endOffset > queue.position()) {
                readUpTo(requireNonNull(log.topics().stableOffsets(partitions).get(topic.partition())));
            }
            isDenied = false;
        } catch (AuthorizationException denied) {
            if (!isDenied && endOffset > 0) {
                LOG.warn("replayed records wait until the application has READ and WRITE on topic {}", topic.name());
            } else if (!isDenied) {
                LOG.info("dead letters cannot be replayed without READ and WRITE on topic {}", topic.name());
            }
            isDenied = true;
            forget();
            return 0;
        }
        return endOffset;
    }

    private void forget() {
        queue = new ReplayQueue(topic, log);
        inputsWithReplays = Set.of();
    }

    private void readUpTo(long stableOffset) {
        queue.readUpTo(stableOffset);
        inputsWithReplays = queue.inputs();
        subscribers.forEach(this::notifyIfQueued);
        inputsWithReplays.forEach(input -> warnIfUnread(input.topic()));
    }

    /** The records stay queued, since an instance with another topology may be taking them. */
    private void warnIfUnread(String input) {
        if (checkedTopics.add(input)
                && topology.sources().stream()
                        .noneMatch(source -> source.names(input, topic.applicationId()) || source.matches(input))) {
            LOG.warn(
                    "replayed records are left out, because the application no longer reads topic {}. They stay queued until a deployment reads it again",
                    input);
        }
    }

    /**
     * Reads the first queued records of some inputs. None of them was taken by a transaction that had committed before the call.
     *
     * @param awaitedOffset that of the previous result
     */
    CompletableFuture<Batch> load(Set<TopicPartition> inputs, OptionalLong awaitedOffset) {
        return BoundedLookup.send(background, () -> read(inputs, awaitedOffset));
    }

    private synchronized Batch read(Set<TopicPartition> inputs, OptionalLong awaitedOffset) {
        long endOffset = Math.min(refresh(), awaitedOffset.orElse(Long.MAX_VALUE));
        if (queue.position() < endOffset) {
            return new Batch(List.of(), OptionalLong.of(endOffset));
        }
        List<Replay> replays = new ArrayList<>();
        var bytes = new AtomicLong();
        queue.visit(inputs, replay -> {
            replays.add(replay);
            return bytes.addAndGet(replay.sizeBytes() + REPLAY_OVERHEAD_BYTES) < BATCH_BYTES;
        });
        return new Batch(replays, OptionalLong.empty());
    }

    /** Runs a search of the log in the background. One runs at a time, since each has a consumer. */
    public <T> CompletableFuture<T> lookUp(Function<EngineLog, T> search) {
        return BoundedLookup.send(searches, () -> search.apply(log));
    }
}
