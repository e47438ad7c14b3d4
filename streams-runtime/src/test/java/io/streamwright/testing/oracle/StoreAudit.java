package io.streamwright.testing.oracle;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.state.SessionStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.store.changelog.Divergence;
import io.streamwright.store.changelog.Replica;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.view.TaskView;
import io.streamwright.store.window.KeyForm;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.Task;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * Checks the stores against copies that are restored from the committed changelogs. When a transaction commits, each of
 * its tasks must have exactly the state of all earlier transactions. No restore may then start before that state.
 */
final class StoreAudit implements AutoCloseable {
    static final String EQUAL = "a task runs on state that equals its committed changelog";
    static final String KEPT = "no crash, timeout or unknown outcome wipes a store";

    /** The size from which a stored value has a nonce of {@link UserCode} after its timestamp and its number. */
    private static final int BYTES_WITH_NONCE = 3 * Long.BYTES;

    private static final Bytes VERSIONED_HEADER = Bytes.wrap(new byte[] {-1});

    private final SimulatedApp app;
    private final Map<TaskId, StandbyTask> copies = new HashMap<>();
    /** By application id. */
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> inputOffsets = new HashMap<>();

    /** The replays that each copy of a source topic has. */
    private final Map<TopicPartition, Long> revisions = new HashMap<>();

    private final Map<SimulatedInstance, Map<TopicPartition, Verified>> verified = new HashMap<>();

    /** Kept until the step ends, because a task would catch it. */
    private Violation wipe;

    StoreAudit(SimulatedApp app) {
        this.app = app;
        watch(app);
        app.cluster().beforeEachCommit(this::check);
        app.afterEachStep(() -> {
            if (wipe != null) {
                throw wipe;
            }
        });
    }

    /** Prepares the checks of an application that is in production, or may take over. */
    void watch(SimulatedApp side) {
        inputOffsets.put(side.id(), new HashMap<>());
        for (SimulatedInstance instance : side.instances()) {
            verified.put(instance, new HashMap<>());
            instance.wrapClients(client -> watchRestores(client, verified.get(instance)));
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> committedOffsets() {
        return inputOffsets.computeIfAbsent(app.id(), any -> new HashMap<>());
    }

    private long offsetOf(TopicPartition input) {
        return committedOffsets().getOrDefault(input, new OffsetAndMetadata(0)).offset();
    }

    private void check(Transaction transaction) {
        app.instanceOf(transaction.client())
                .ifPresent(instance -> compare(instance, app.tasksIn(transaction), transaction.partitions()::contains));
        inputOffsets.putIfAbsent(app.id(), new HashMap<>()); // it may have moved
        Maps.filterKeys(inputOffsets, transaction::hasOffsetsOf)
                .values()
                .forEach(offsets -> offsets.putAll(transaction.offsets()));
    }

    /** Prepares for another topology, or other changelogs. */
    void forgetTasks() {
        close();
        copies.clear();
        revisions.clear();
        app.deleteCopies();
        verified.values().forEach(Map::clear);
    }

    void checkEnd() {
        app.instances().forEach(instance -> compare(instance, app.tasks(), any -> true));
    }

    private void compare(SimulatedInstance instance, List<TaskSpec> specs, Predicate<TopicPartition> mayHaveChanged) {
        for (TaskSpec spec : specs) {
            for (Task task : instance.tasks()) {
                if (task.id().equals(spec.id())
                        && task.view().isCurrent()
                        && !task.view().stores().isEmpty()) {
                    StandbyTask copy = copies.computeIfAbsent(spec.id(), any -> app.openCopy(spec));
                    copy.replicas().forEach(store -> compare(instance, task, copy, store, mayHaveChanged));
                }
            }
        }
    }

    private void compare(
            SimulatedInstance instance,
            Task task,
            StandbyTask copy,
            Replica store,
            Predicate<TopicPartition> mayHaveChanged) {
        TopicPartition changelog = store.partitions().get(0);
        if (app.cluster().topics().describe(changelog.topic()).isEmpty()) {
            return;
        }
        restore(store, app.cluster().partition(changelog));
        Verified last = verified.get(instance).get(changelog);
        if (last != null
                && last.task == task
                && last.offset == store.position(changelog)
                && !mayHaveChanged.test(changelog)) {
            return;
        }
        StateStore typed = task.stores().get(store.name());
        KeyForm form = typed instanceof SessionStore ? KeyForm.SESSION : KeyForm.WINDOW;
        Map<Bytes, Object> live = entries(task.view(), store, form);
        Map<Bytes, Object> restored = entries(copy.view(), store, form);
        if (typed instanceof VersionedKeyValueStore && store.endsAtCommittedOffset()) {
            // Only a changelog records that the store's time lagged behind a version.
            live.remove(VERSIONED_HEADER);
            restored.remove(VERSIONED_HEADER);
        }
        if (store.endsAtCommittedOffset()) {
            live.entrySet()
                    .removeIf(row -> !restored.containsKey(row.getKey())
                            && wasCompacted(row.getKey(), (Bytes) row.getValue(), changelog));
        }
        var difference = Maps.difference(live, restored);
        if (!difference.areEqual()) {
            throw new Violation(
                    EQUAL,
                    "store " + store.name() + " of task " + task.id() + " on " + instance + " (left) differs from "
                            + changelog + " (right): " + difference);
        }
        String disk = instance.disk();
        BooleanSupplier isKept = typed.persistent() ? () -> instance.disk().equals(disk) : () -> !task.isClosed();
        verified.get(instance).put(changelog, new Verified(task, store.position(changelog), isKept));
    }

    /** Returns whether a row is a consumed record that the input has lost. A restore supplies it until its successor is read. */
    private boolean wasCompacted(Bytes key, Bytes row, TopicPartition name) {
        Partition input = app.cluster().partition(name);
        byte[] value = Arrays.copyOfRange(row.get(), Long.BYTES, row.get().length);
        return input.committed(0, offsetOf(name)).stream()
                .filter(record -> Arrays.equals(record.key(), key.get()))
                .filter(record -> input.isCompacted(record.offset()))
                .anyMatch(record -> Arrays.equals(record.value(), value));
    }

    private void restore(Replica store, Partition changelog) {
        TopicPartition name = changelog.name();
        long endOffset = store.endsAtCommittedOffset() ? offsetOf(name) : changelog.endOffset();
        if (store.endsAtCommittedOffset()) { // as in a real restore, the offsets tell which records were skipped or
            // replayed
            store.committed(Map.copyOf(committedOffsets()));
            long revision = store.revisionAt(committedOffsets()).orElse(0);
            if (revisions.getOrDefault(name, 0L) != revision) {
                store.clear(new Divergence(Divergence.Kind.OUTDATED, "skipped records were replayed"));
                revisions.put(name, revision);
            }
        }
        for (List<LogRecord> records = recordsFor(store, changelog, endOffset);
                !records.isEmpty();
                records = recordsFor(store, changelog, endOffset)) {
            store.apply(new FetchedRecords(name, records, records.getLast().offset() + 1));
        }
    }

    /** A store that is loaded from an input has only what compaction has left of it. */
    private static List<LogRecord> recordsFor(Replica store, Partition changelog, long endOffset) {
        List<LogRecord> records = changelog.committed(store.position(changelog.name()), endOffset);
        return store.endsAtCommittedOffset()
                ? records.stream()
                        .filter(record -> !changelog.isCompacted(record.offset()))
                        .toList()
                : records;
    }

    /** Returns a store's committed entries. Expired windows are left out, since copies delete them at different times. */
    private static Map<Bytes, Object> entries(TaskView view, Replica store, KeyForm form) {
        OptionalLong firstLiveMs = store.firstLiveWindowMs();
        Map<Bytes, Object> entries = new TreeMap<>();
        try (BytesIterator all = view.stores().get(store.name()).committed().iterate(KeyRange.ALL, true)) {
            for (; all.isValid(); all.advance()) {
                byte[] key = all.key().get();
                boolean isWindow = firstLiveMs.isPresent() && key.length > 2 * Long.BYTES;
                if (firstLiveMs.isPresent() && all.key().equals(WindowHeader.KEY)) {
                    timesOf(WindowHeader.of(all.value())).ifPresent(times -> entries.put(WindowHeader.KEY, times));
                } else if (!isWindow || form.timeOf(key) >= firstLiveMs.getAsLong()) {
                    entries.put(all.key(), withoutNonce(all.value(), store));
                }
            }
        }
        return entries;
    }

    /**
     * Returns the times that decide what a store keeps and accepts; empty before its first write. A restore computes the
     * rest of a header from the sessions that were committed, and the task from all that it wrote.
     */
    private static Optional<List<Long>> timesOf(WindowHeader header) {
        long streamTimeMs = header.form() == KeyForm.SESSION ? header.observedMs() : header.newestMs();
        return Optional.of(List.of(header.observedMs(), streamTimeMs, header.retainedFromMs()))
                .filter(any -> header.observedMs() >= 0);
    }

    /** A store whose changelog is its source serializes the values again. */
    private static Bytes withoutNonce(byte[] value, Replica store) {
        boolean hasNonce = store.endsAtCommittedOffset() && value.length >= BYTES_WITH_NONCE;
        return Bytes.wrap(hasNonce ? Arrays.copyOf(value, value.length - Long.BYTES) : value);
    }

    private EngineLog watchRestores(EngineLog client, Map<TopicPartition, Verified> ofInstance) {
        return Proxies.around(EngineLog.class, client, (method, arguments, call) -> {
            boolean restores = method.equals("openReader")
                    && ((ReaderOptions) arguments[0]).purpose() == ReaderOptions.Purpose.RESTORE;
            return restores ? watchSeeks((LogReader) call.get(), ofInstance) : call.get();
        });
    }

    private LogReader watchSeeks(LogReader reader, Map<TopicPartition, Verified> ofInstance) {
        return Proxies.around(LogReader.class, reader, (method, arguments, call) -> {
            Verified had = method.equals("seek") ? ofInstance.get((TopicPartition) arguments[0]) : null;
            if (had != null && had.isKept.getAsBoolean() && (long) arguments[1] < had.offset) {
                wipe = new Violation(
                        KEPT, arguments[0] + " is restored from offset " + arguments[1] + ", not " + had.offset);
            }
            return call.get();
        });
    }

    @Override
    public void close() {
        copies.values().forEach(StandbyTask::close);
    }

    /** A store was seen to have its changelog up to an offset. It keeps that while its disk or its memory lasts. */
    private record Verified(Task task, long offset, BooleanSupplier isKept) {}
}
