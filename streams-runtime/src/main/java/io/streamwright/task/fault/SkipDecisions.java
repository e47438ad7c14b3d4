package io.streamwright.task.fault;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.loop.Causes;
import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the handlers' decisions to skip until they are committed, so that a rewind asks no handler again about the same
 * failure of the same record. A handler that counts would otherwise reach its limit too soon.
 *
 * <p>Unlike a {@linkplain Verdicts verdict}, a decision leaves nothing out: the record runs again, and may pass.
 *
 * <p>Confined to the task's thread.
 */
final class SkipDecisions implements TransactionalState {
    private static final int MAX_PER_TRANSACTION = 16_384;

    // A failure may never come again, so decisions expire.
    private static final int MAX_WAITING = 4 * MAX_PER_TRANSACTION;
    private static final int MAX_COMMITS = 1_000;

    /** The decisions that were rolled back, oldest first. One record can fail several times in the same way. */
    private final ListMultimap<HashCode, Decision> waiting = LinkedListMultimap.create();

    private List<Decision> open = new ArrayList<>();
    private List<Decision> committing = List.of();
    private long commits;

    /** Identifies a failure by its record, its node, and the types of its exceptions. Messages can vary from run to run. */
    private static HashCode idOf(FaultKind kind, FaultContext at, Exception error) {
        Hasher id = Hashing.murmur3_128().newHasher();
        id.putUnencodedChars(kind + " " + at.source() + " " + at.processorNodeId())
                .putLong(at.offset());
        if (at.isDerived()) {
            put(id.putLong(at.timestamp()), at.sourceRawKey());
            put(id, at.sourceRawValue());
        }
        Header replay = at.headers().lastHeader(DeadLetterHeaders.REPLAY_MARK);
        put(id, replay == null ? null : replay.value());
        Causes.of(error).forEach(cause -> id.putUnencodedChars(cause.getClass().getName()));
        return id.hash();
    }

    private static void put(Hasher id, byte @Nullable [] bytes) {
        id.putInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            id.putBytes(bytes);
        }
    }

    /** Removes the decision that a failure had before a rewind, and returns its dead letters; empty if there is none. */
    Optional<List<ProducerRecord<byte[], byte[]>>> take(FaultKind kind, FaultContext at, Exception error) {
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        HashCode failure = idOf(kind, at, error);
        return waiting.containsKey(failure)
                ? Optional.of(waiting.get(failure).remove(0).deadLetters)
                : Optional.empty();
    }

    /** Remembers a decision, unless a unit of work that no commit can interrupt has made too many. Its handler is then asked again. */
    void add(Skip skip) {
        if (open.size() >= MAX_PER_TRANSACTION + RecordFaults.MAX_WAITING_SKIPS) {
            return;
        }
        open.add(new Decision(idOf(skip.kind(), skip.at(), skip.error()), List.copyOf(skip.deadLetters()), commits));
    }

    /** Returns whether the transaction should commit, to free its decisions. */
    boolean isFull() {
        return open.size() >= MAX_PER_TRANSACTION;
    }

    /** Makes the handlers decide again, because a decision could not be carried out. */
    void forget() {
        open.clear();
        waiting.clear();
    }

    @Override
    public void sealed() {
        committing = open;
        open = new ArrayList<>();
    }

    @Override
    public void committed() {
        committing = List.of();
        commits++;
        for (var oldest = waiting.values().iterator(); oldest.hasNext(); oldest.remove()) {
            if (commits - oldest.next().commitsBefore < MAX_COMMITS && waiting.size() <= MAX_WAITING) {
                return;
            }
        }
    }

    @Override
    public void rewound() {
        open.addAll(0, committing);
        open.forEach(decision -> waiting.put(decision.failure, decision));
        open.clear();
        committing = List.of();
    }

    private record Decision(HashCode failure, List<ProducerRecord<byte[], byte[]>> deadLetters, long commitsBefore) {}
}
