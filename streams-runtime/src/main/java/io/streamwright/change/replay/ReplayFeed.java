package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.hash.HashCode;
import io.streamwright.StreamsConfig;
import io.streamwright.change.fill.Fills;
import io.streamwright.control.Builds;
import io.streamwright.control.EditMarks;
import io.streamwright.log.LogClient;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.Blueprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the {@link ReplayTopic} for the tasks of one instance. It keeps only the offsets of the queued records.
 *
 * <p>Thread-safe. The monitor is held while the topic is read, so no worker takes it.
 */
public final class ReplayFeed {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayFeed.class);
    private static final int BATCH_RECORDS = 10_000;
    private static final int BATCH_BYTES = 4 << 20;
    private static final long INTERVAL_MS = 500;
    private static final long DENIED_INTERVAL_MS = 30_000;

    final ReplayTopic topic;
    final Fills fills;
    private final Blueprint topology;
    private final LogClient log;
    private final Executor background;
    private final Supplier<RowPaths> paths;
    private final Supplier<UpdatePaths> updates;
    private final Supplier<EditMarks> edits;
    private final Map<Runnable, Set<TopicPartition>> subscribers = new ConcurrentHashMap<>();

    /** When the next lookup is due; {@link Long#MAX_VALUE} while one runs. */
    private final AtomicLong dueMs = new AtomicLong(Long.MIN_VALUE);

    // Guarded by this. In the order of their offsets.
    private final Map<HashCode, Queued> queued = new LinkedHashMap<>();
    private final Set<String> checkedTopics = new HashSet<>();
    private long position;

    // Volatile: written under the monitor, and read without it.
    private volatile Set<TopicPartition> inputsWithReplays = Set.of();
    private volatile boolean isDenied;

    private record Queued(long offset, TopicPartition input) {}

    /**
     * The next records of a task.
     *
     * @param awaitedOffset present, and there are no records, if an open transaction hides entries below this offset
     */
    record Batch(List<Replay> replays, OptionalLong awaitedOffset) {}

    public ReplayFeed(Blueprint topology, Fills fills, StreamsConfig config, LogClient log, Executor background) {
        this.topic = new ReplayTopic(config.applicationId());
        this.topology = topology;
        this.log = log;
        this.fills = fills;
        this.updates = Suppliers.memoize(() -> new UpdatePaths(topology));
        this.edits = Suppliers.memoize(() -> EditMarks.in(fills.recorded()));
        this.background = background;
        this.paths = Suppliers.memoize(() -> new RowPaths(topology));
    }

    UpdatePaths updates() {
        return updates.get();
    }

    EditMarks edits() {
        return edits.get();
    }

    Builds builds() {
        return new Builds(fills.recorded());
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
        return isDenied || (refresh() <= position && !hasQueued(inputs));
    }

    /** Reads the new entries, and returns the high watermark from before that. */
    private synchronized long refresh() {
        Set<TopicPartition> partitions = Set.of(topic.partition());
        long endOffset = 0;
        try {
            if (!log.topics().partitionCounts(Set.of(topic.name())).isEmpty()) {
                endOffset = requireNonNull(log.topics().endOffsets(partitions).get(topic.partition()));
            }
            if (endOffset < position) { // the topic was deleted
                forget();
            }
            if (endOffset > position) {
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
        queued.clear();
        position = 0;
        inputsWithReplays = Set.of();
    }

    private void readUpTo(long stableOffset) {
        CommittedScan.scan(log, topic.partition(), position, stableOffset, entry -> {
            queued.remove(ReplayTopic.idOf(entry));
            topic.queuedIn(entry)
                    .ifPresent(replay -> queued.put(replay.id(), new Queued(entry.offset(), replay.input())));
            position = entry.offset() + 1;
            return true;
        });
        position = Math.max(position, stableOffset);
        inputsWithReplays = queued.values().stream().map(Queued::input).collect(Collectors.toSet());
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
        if (position < endOffset) {
            return new Batch(List.of(), OptionalLong.of(endOffset));
        }
        NavigableSet<Long> offsets = queued.values().stream()
                .filter(entry -> inputs.contains(entry.input))
                .limit(BATCH_RECORDS)
                .map(Queued::offset)
                .collect(Collectors.toCollection(TreeSet::new));
        List<Replay> replays = new ArrayList<>();
        var bytes = new AtomicLong();
        if (!offsets.isEmpty()) {
            CommittedScan.scan(log, topic.partition(), offsets.first(), offsets.last() + 1, entry -> {
                if (offsets.contains(entry.offset())) {
                    Replay replay = topic.queuedIn(entry).orElseThrow();
                    replays.add(replay);
                    bytes.addAndGet(replay.sizeBytes());
                }
                return bytes.get() < BATCH_BYTES;
            });
        }
        return new Batch(replays, OptionalLong.empty());
    }

    /** Runs a search of the log in the background. */
    public <T> CompletableFuture<T> lookUp(Function<LogClient, T> search) {
        return BoundedLookup.send(background, () -> search.apply(log));
    }
}
