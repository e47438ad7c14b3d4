package io.streamwright.task.sink;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.sink.Unwritten.Entry;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.SinkTopic;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one partition of a {@link SinkTopic} to its sinks, from one rewind of the task to the next.
 *
 * <p><b>Invariant:</b> writing continues at the position that the sink reports, and the task commits no offset beyond
 * it. If the sink is ahead of the committed offset, the task drops the records between. If it has lost commits, the task
 * and its offset go back; {@link Retention} keeps the records for that. Every error ends the delivery, and the task's
 * rewind starts a new one. Only a write reveals a loss, so an idle delivery makes empty ones.
 *
 * <p>Sinks that share the topic each have a position. The lowest counts as the position, and a write moves all that it
 * reaches. They differ only while a sink with a new target catches up.
 *
 * <p>A rejected record is skipped in the log and in the sink, which cannot commit together. The log decides: the dead
 * letter commits when all earlier records are written, and nothing later is written before it has. A delivery also commits
 * between opening and writing, so that an instance that has lost the task cannot write a record that its successor skips.
 *
 * <p>Confined to the task's thread.
 */
public final class SinkDelivery implements OperatorWork {
    private static final Logger LOG = LoggerFactory.getLogger(SinkDelivery.class);
    private static final long NOTICEABLE_MS = 1_000;
    private static final long FIRST_CHECK_MS = 2_000;
    private static final long EARLIER_TOPICS_POLL_MS = 250;
    private static final long MAX_CHECK_INTERVAL_MS = 30_000;

    private final SinkTopic topic;
    private final Map<String, SinkRecords<?, ?>> records;
    private final StartPositions starts;
    private final Shared shared;
    private final TaskSink task;
    private final Services services;
    private final InputQueue queue;
    private final TopicPartition partition;

    private final SinkSession session;
    private final Unwritten unwritten;

    /** The offset at which each sink continues in this delivery, by its name. */
    private final Map<String, Long> sinkStarts = new LinkedHashMap<>();

    /** The positions of the sinks that are still in the {@link FormerTopic}, by their names. */
    private final Map<String, FormerTopic.Position> formerStarts = new HashMap<>();

    /** Where the task reads from: its committed offset, or the sink's position if that is lower. */
    private long startOffset;

    private State state = State.OPENING;
    private boolean areEarlierSinksBehind;
    private Lineage lineage = new Lineage("");
    private SinkPosition position = new SinkPosition(0, "");

    /** Whether a sink has stored another position than it continues at, which takes a write even without records. */
    private boolean replacesPosition;

    /** The last record that is written or skipped, of those that this delivery has read. */
    private @Nullable RawInput lastSettled;

    /** The call in flight. Its result is what the task's thread does next. */
    private @Nullable CompletableFuture<Runnable> call;

    private long calledAtNanos;
    private long checkIntervalMs = FIRST_CHECK_MS;
    private @Nullable RecordRejectedBySinkException rejection;

    /** Starts to open the sink. The task's input must be at its committed offset. */
    public SinkDelivery(SinkTopic topic, List<SinkRecords<?, ?>> sinks, TaskSink task, Services services) {
        this.topic = topic;
        this.records = Maps.uniqueIndex(sinks, sink -> sink.sink().name());
        this.task = task;
        this.services = services;
        this.unwritten = new Unwritten(task.isInDoubt());
        this.queue = task.queue();
        this.partition = queue.partition();
        this.startOffset = queue.consumedOffset();
        this.starts = new StartPositions(topic, partition, startOffset, services::acceptsChangeOf);
        this.shared = services.shared(
                Shared.class,
                () -> new Shared(
                        new SinkCalls(
                                services.blockingCalls(),
                                topic.sinks().getFirst().sink().concurrency()),
                        new EarlierTopics(topic, partition.topic()),
                        ConcurrentHashMap.newKeySet()));
        this.session = new SinkSession(shared.calls(), topic, partition);
        task.attach(this);
        await(session.open(), this::lookUpTopic);
    }

    // ---- opening

    /** The end offset is read after the position, which therefore cannot be beyond it. */
    private void lookUpTopic(List<SinkSession.Opened> sinks) {
        PartitionLookups lookups = task.lookups();
        CompletableFuture<Uuid> id = lookups.topicId(partition);
        CompletableFuture<Long> start = lookups.offset(partition, OffsetQuery.START);
        CompletableFuture<Long> end = lookups.offset(partition, OffsetQuery.END);
        await(
                CompletableFuture.allOf(id, start, end),
                _ -> opened(
                        sinks,
                        new StartPositions.Bounds(
                                new Lineage(task.topicId(id.join(), startOffset).toString()),
                                start.join(),
                                end.join(),
                                !task.former().isEmpty())));
    }

    private void opened(List<SinkSession.Opened> sinks, StartPositions.Bounds log) {
        Map<String, SinkPosition> positions =
                starts.of(sinks.stream().map(sink -> inPresentTopic(sink, log)).toList(), log);
        lineage = log.lineage();
        position = StartPositions.lowest(positions);
        for (SinkSession.Opened sink : sinks) {
            SinkPosition start = requireNonNull(positions.get(sink.sink()));
            sinkStarts.put(sink.sink(), start.offset());
            if (sinks.stream().allMatch(any -> any.position().isEmpty())) {
                warnOfFormerRecords(sink.sink());
            }
            if (sink.position().isEmpty() && !formerStarts.isEmpty()) {
                formerStarts.put(sink.sink(), FormerTopic.Position.FIRST); // it has written nothing
            }
            replacesPosition |=
                    sink.hasNewTarget() || !start.equals(sink.position().orElse(log.at(0)));
            if (sink.hasNewTarget() && start.offset() < startOffset) {
                task.skipped().clear();
            }
        }
        long firstOffset = formerStarts.isEmpty() ? position.offset() : 0;
        if (firstOffset < startOffset) {
            goBack(firstOffset);
        }
        task.commitBeforeWriting();
        state = State.WAITING;
        checkEarlierTopics();
    }

    /** It is no refusal, since a savepoint may be restored beside a new database, or under another id. */
    private void warnOfFormerRecords(String sink) {
        if (task.former().stream().anyMatch(FormerTopic::hasLeftOutRecords)
                && !topic.refilled().contains(sink)) {
            LOG.warn(
                    "sink {} has no position for {}, and gets only the results after the restored savepoint. If its database lacks"
                            + " the earlier ones, restore that to the time of the savepoint, or empty it and reset the application",
                    sink,
                    partition);
        }
    }

    /** Puts a sink whose position is in the former topic behind the copied records. Rereading those moves it back. */
    private SinkSession.Opened inPresentTopic(SinkSession.Opened sink, StartPositions.Bounds log) {
        int generation = Iterables.indexOf(
                task.former(),
                former -> sink.position().filter(former::contains).isPresent());
        if (generation < 0 || sink.hasNewTarget() || log.startOffset() > 0) {
            return sink;
        }
        formerStarts.put(
                sink.sink(),
                new FormerTopic.Position(
                        generation, sink.position().orElseThrow().offset()));
        return new SinkSession.Opened(
                sink.sink(), Optional.of(log.at(task.former().getFirst().copiedBelow())), false);
    }

    private void goBack(long offset) {
        LOG.warn(
                "sink {} lacks records of {} that it had committed, and gets them again: offset={} committed={}",
                topic.name(),
                partition,
                offset,
                startOffset);
        startOffset = offset;
        task.skipped().sinkWentBack();
        task.readFrom(startOffset);
    }

    private void checkEarlierTopics() {
        await(
                shared.earlier().endOffsets(task.lookups()),
                ends -> await(
                        ends.isEmpty() ? CompletableFuture.completedFuture(true) : session.hasWritten(ends),
                        isWritten -> {
                            areEarlierSinksBehind = !isWritten;
                            state = isWritten ? State.REREADING : State.WAITING;
                        }));
    }

    boolean waitsForEarlierSinks() {
        return state == State.WAITING && areEarlierSinksBehind;
    }

    /** Checks that the records below the sink's position, which were just dropped, are those that it has written. */
    private void rereadingEnded() {
        state = State.WRITING;
        if (formerStarts.isEmpty()
                && lastSettled != null
                && !lineage.after(lastSettled).equals(position.lineage())) {
            starts.refuseUnlessAccepted(topic.name(), Lineage.logWasRestored(position));
            position = new SinkPosition(startOffset, lineage.topicId());
            sinkStarts.replaceAll((_, _) -> startOffset);
            replacesPosition = true;
            lastSettled = null;
            unwritten.remove(unwritten.size());
            task.readFrom(startOffset);
        }
        task.retention().confirm(position.offset());
    }

    // ---- reading

    /** Takes the record that the task is processing. */
    public void add(RawInput raw) {
        if (!formerStarts.isEmpty()) {
            findPresentStarts(raw);
        }
        if (raw.offset() < position.offset()) {
            lastSettled = raw;
        } else {
            unwritten.add(read(raw));
        }
    }

    private void findPresentStarts(RawInput raw) {
        formerStarts.forEach((sink, formerStart) -> {
            if (raw.offset() < requireNonNull(sinkStarts.get(sink)) && !formerStart.covers(raw)) {
                sinkStarts.put(sink, raw.offset());
                if (raw.offset() < position.offset()) {
                    position = new SinkPosition(raw.offset(), lineage.topicId());
                }
            }
        });
    }

    private Entry read(RawInput raw) {
        Headers headers =
                new RecordHeaders(raw.headers()).remove(FormerTopic.HEADER).remove(ReplayedRows.HEADER);
        String sink = topic.name();
        try {
            if (topic.isShared()) {
                sink = SinkTopic.sinkOf(
                        requireNonNull(headers.lastHeader(SinkTopic.HEADER), "no header names the record's sink"));
                headers.remove(SinkTopic.HEADER);
            }
            SinkRecords<?, ?> serdes = records.get(sink);
            if (serdes == null
                    || raw.offset() < sinkStarts.getOrDefault(sink, 0L)
                    || task.skipped().contains(raw.offset())) {
                return new Entry(raw, sink, null, null);
            }
            return new Entry(raw, sink, serdes.read(topic.ownTopicOf(sink, partition.topic()), raw, headers), null);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            return new Entry(raw, sink, null, e);
        }
    }

    @Override
    public boolean takesInput() {
        return (state == State.REREADING || state == State.WRITING) && unwritten.hasRoom(session.bufferBytes());
    }

    /** Returns the offset up to which the task may commit. A position in a {@link FormerTopic} needs all copied records in a savepoint. */
    long writtenBelow() {
        boolean isInFormerTopic = replacesPosition && !formerStarts.isEmpty();
        return state == State.WRITING && !isInFormerTopic ? position.offset() : startOffset;
    }

    /** Returns the offset of the sink's position; empty until it is known and accepted. */
    OptionalLong sinkOffset() {
        return state == State.OPENING ? OptionalLong.empty() : OptionalLong.of(position.offset());
    }

    // ---- writing

    @Override
    public long untilDueMs() {
        if (call != null) {
            return call.isDone() ? 0 : NEVER;
        }
        return hasStep() ? 0 : untilCheckMs();
    }

    private long untilCheckMs() {
        if (state == State.WAITING) {
            return Math.max(0, EARLIER_TOPICS_POLL_MS - sinceCallMs());
        }
        return !isBusy() && task.mayWrite() && position.offset() > 0
                ? Math.max(0, checkIntervalMs - sinceCallMs())
                : NEVER;
    }

    private long sinceCallMs() {
        return TimeUnit.NANOSECONDS.toMillis(services.nanoTime() - calledAtNanos);
    }

    private boolean hasStep() {
        return switch (state) {
            case OPENING, WAITING -> false;
            case REREADING -> queue.consumedOffset() >= position.offset();
            case WRITING ->
                task.mayWrite() && isBusy() && (queue.size() == 0 || unwritten.fillsBatch() || !takesInput());
        };
    }

    @Override
    public @Nullable Step poll() {
        Entry first = state == State.WRITING && call == null ? unwritten.first() : null;
        if (first != null && (first.failure() != null || rejection != null)) {
            return new Step(first.raw().offset(), first.raw().timestamp(), first.raw(), null, () -> skip(first), null);
        }
        try {
            advance();
        } catch (LogCallFailedException e) {
            throw shared.writtenSinks().containsAll(records.keySet()) ? e : e.ofUnwrittenSink();
        }
        return untilDueMs() == 0 ? poll() : null;
    }

    private void advance() {
        if (call != null) {
            Runnable outcome = call.join();
            call = null;
            outcome.run();
        } else if (state == State.WAITING) {
            checkEarlierTopics();
        } else if (state == State.REREADING) {
            rereadingEnded();
        } else {
            writeBatch();
        }
    }

    private void writeBatch() {
        List<Entry> batch = unwritten.nextBatch();
        checkRemovedSinks(batch);
        List<RawInput> replayed = batch.stream()
                .map(Entry::raw)
                .filter(raw -> raw.key() != null && ReplayedRows.isMarked(raw.headers()))
                .toList();
        if (replayed.isEmpty()) {
            write(batch, Set.of());
        } else {
            await(task.findOutdated(replayed), outdated -> write(batch, outdated));
        }
    }

    private void write(List<Entry> batch, Set<Long> outdated) {
        if (!outdated.isEmpty()) {
            LOG.warn(
                    "sink {} leaves out replayed rows of {} that follow newer ones: offsets={}",
                    topic.name(),
                    partition,
                    outdated);
        }
        RawInput last = batch.isEmpty() ? lastSettled : Iterables.getLast(batch).raw();
        // Past the markers and aborted records too, if no record waits behind them.
        long nextOffset = batch.size() == unwritten.size()
                ? queue.consumedOffset()
                : requireNonNull(last).offset() + 1;
        List<Entry> toWrite = batch.stream()
                .filter(entry ->
                        entry.record() != null && !outdated.contains(entry.raw().offset()))
                .toList();
        checkIntervalMs = batch.isEmpty() ? Math.min(MAX_CHECK_INTERVAL_MS, 2 * checkIntervalMs) : FIRST_CHECK_MS;
        await(
                session.write(
                        toWrite,
                        List.copyOf(Maps.filterValues(sinkStarts, start -> start <= nextOffset)
                                .keySet()),
                        new SinkPosition(nextOffset, last == null ? position.lineage() : lineage.after(last))),
                written -> {
                    task.writeEnded(false);
                    position = written;
                    replacesPosition = false;
                    task.retention().confirm(written.offset());
                    lastSettled = last;
                    unwritten.written(batch.size());
                    noteWritten(toWrite);
                },
                failure -> {
                    task.writeEnded(failure.getCause() instanceof RecordRejectedBySinkException);
                    if (toWrite.isEmpty() || !(failure instanceof RecordRejectedBySinkException rejected)) {
                        throw LogCallFailedException.fromSink(failure);
                    }
                    unwritten.rejected(batch.size());
                    rejection = batch.size() == 1 ? rejected : null;
                });
    }

    private void noteWritten(List<Entry> written) {
        if (shared.writtenSinks().size() < records.size()) {
            written.forEach(entry -> shared.writtenSinks().add(entry.sink()));
        }
    }

    /** Refuses to drop the unwritten records of a sink that has left the shared topic. */
    private void checkRemovedSinks(List<Entry> batch) {
        long writtenBelow = Collections.max(sinkStarts.values());
        batch.stream()
                .filter(entry ->
                        !records.containsKey(entry.sink()) && entry.raw().offset() >= writtenBelow)
                .map(Entry::sink)
                .distinct()
                .forEach(sink -> starts.refuseUnlessAccepted(
                        sink,
                        "it no longer shares that topic, which has unwritten records for it."
                                + " Start the previous topology, and run streamwright drain"));
    }

    private void skip(Entry first) {
        if (first.failure() != null) {
            services.unreadable(first.raw(), first.failure());
        } else {
            services.rejected(first.raw(), "sink " + first.sink() + " rejects a record", requireNonNull(rejection));
        }
        rejection = null;
        lastSettled = first.raw();
        unwritten.remove(1);
        task.skip(first.raw().offset());
    }

    private <T> void await(CompletableFuture<T> result, Consumer<T> onSuccess) {
        await(result, onSuccess, failure -> {
            throw LogCallFailedException.fromSink(failure);
        });
    }

    private <T> void await(CompletableFuture<T> result, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        calledAtNanos = services.nanoTime();
        call = result.handle(
                (value, failure) -> failure == null ? () -> onSuccess.accept(value) : () -> onFailure.accept(failure));
        var _ = call.thenRun(services::wake);
    }

    // ---- status

    @Override
    public boolean isBusy() {
        return state != State.WRITING || replacesPosition || queue.consumedOffset() > position.offset();
    }

    @Override
    public long earliestPendingMs() {
        return NEVER;
    }

    @Override
    public Kind kind() {
        return Kind.SINK;
    }

    @Override
    public Optional<String> describeWait() {
        if (state == State.WAITING) {
            return Optional.of("waits until the earlier records of sinks " + topic.after() + " are written");
        }
        long waitedMs = sinceCallMs();
        if (call == null || (waitedMs < NOTICEABLE_MS && takesInput())) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "has waited %,d ms for its sink to %s",
                waitedMs,
                state == State.WRITING ? "commit a batch" : "open"));
    }

    @Override
    public void close() {
        session.close();
    }

    private enum State {
        /** The position of the sink is not known. */
        OPENING,
        /** The topics of {@link SinkTopic#after} may have unwritten records. */
        WAITING,
        /** The task drops the records between its committed offset and the position. */
        REREADING,
        WRITING
    }

    /**
     * The state that all tasks of the topic in one instance share.
     *
     * @param writtenSinks the names of the sinks to which they have written a record
     */
    private record Shared(SinkCalls calls, EarlierTopics earlier, Set<String> writtenSinks) {}

    /** What a delivery needs from its processor node. */
    public interface Services extends OperatorWork.Host {
        /** Returns whether {@code deployment.accepted.changes} lists a name. */
        boolean acceptsChangeOf(String name);

        /** Calls the production exception handler for the current record, and returns if that skips it. */
        void rejected(RawInput record, String what, RecordRejectedBySinkException rejection);

        /** Calls the deserialization exception handler for the current record, and returns if that skips it. */
        void unreadable(RawInput record, Exception failure);
    }
}
