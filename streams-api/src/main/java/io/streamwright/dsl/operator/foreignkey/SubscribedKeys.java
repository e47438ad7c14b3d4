package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowMemory;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Makes a left row leave the foreign key to which it has subscribed, if the present functions no longer give that key.
 *
 * <p><b>Rule: each subscription is noted, and the row leaves the key of the note that it replaces.</b> After an update, that message has the
 * hash {@link RowHash#RENEW}, which the right task sends back. The row then subscribes again or gets a tombstone. That result comes after the
 * last response from the former key, which passes for a current one if the row was written with the same value.
 *
 * <p>A note is the byte 1 and the serialized foreign key. It is empty for a row of a left join that has no foreign key.
 *
 * <p>Confined to the task's thread.
 *
 * @param <KO> the foreign key type
 */
final class SubscribedKeys<K, V, KO> {
    private static final byte[] NO_KEY = {};
    private static final byte HAS_KEY = 1;

    private final RowMemory memory;
    private final SubscriptionFactory<K, V, KO> asking;
    private final JoinSerdes.Part<KO> foreignKeys;
    private final boolean keepsUnmatched;
    private final int partition;
    private final Consumer<Record<KO, Subscription>> topic;

    private SubscribedKeys(
            RowMemory memory,
            ForeignKeyRule<K, V, KO, ?, ?> rule,
            SubscriptionFactory<K, V, KO> asking,
            ProcessingContext context,
            Consumer<Record<KO, Subscription>> topic) {
        this.memory = memory;
        this.asking = asking;
        this.foreignKeys = rule.serdes().foreignKeys(context);
        this.keepsUnmatched = rule.keepsUnmatched();
        this.partition = context.taskId().partition();
        this.topic = topic;
        memory.learnWith(this::noteOfRow);
    }

    /**
     * Returns null if the task keeps no notes for the join.
     *
     * @param topic writes to the join's subscription topic
     */
    static <K, V, KO> @Nullable SubscribedKeys<K, V, KO> open(
            ForeignKeyRule<K, V, KO, ?, ?> rule,
            SubscriptionFactory<K, V, KO> asking,
            ProcessingContext context,
            Consumer<Record<KO, Subscription>> topic) {
        return OperatorNotes.of(context)
                .rowMemoryOf(rule.subscriber())
                .map(memory -> new SubscribedKeys<>(memory, rule, asking, context, topic))
                .orElse(null);
    }

    @SuppressWarnings("unchecked") // the row is of the left table
    private byte @Nullable [] noteOfRow(Object key, Object value) {
        return noteOf(new RecordHeaders(), asking.foreignKey((K) key, (V) value), true);
    }

    /**
     * Takes an update before its subscriptions are sent.
     *
     * @param before the foreign key of the old value, which the caller leaves
     */
    void update(Record<K, ?> cause, @Nullable KO before, boolean hadRow, @Nullable KO now, boolean hasRow) {
        Headers headers = new RecordHeaders(cause.headerArray()); // a serializer may add some
        byte[] former = replace(cause.key(), noteOf(headers, now, hasRow));
        if (former != null && !Arrays.equals(former, noteOf(headers, before, hadRow))) {
            keyIn(headers, former)
                    .ifPresentOrElse(key -> leave(cause, key, RowHash.RENEW), () -> asking.renewAtCommit(cause));
        }
    }

    /** Takes a renewal before it is sent. It causes no further one, which would never end if the extractor gave another key each time. */
    void renew(Record<K, ?> cause, @Nullable KO now) {
        Headers headers = new RecordHeaders(cause.headerArray());
        byte[] former = replace(cause.key(), noteOf(headers, now, true));
        if (former != null) {
            keyIn(headers, former).ifPresent(key -> leave(cause, key, null));
        }
    }

    /** Returns the former note if it was another. */
    private byte @Nullable [] replace(K key, byte @Nullable [] note) {
        byte[] former = memory.replace(key, note);
        return Arrays.equals(former, note) ? null : former;
    }

    private byte @Nullable [] noteOf(Headers headers, @Nullable KO foreignKey, boolean hasRow) {
        if (foreignKey == null) {
            return hasRow && keepsUnmatched ? NO_KEY : null;
        }
        return memory.unlessFailing(() -> Optional.of(foreignKeys.bytes(headers, foreignKey)))
                .map(SubscribedKeys::noteWith)
                .orElse(null);
    }

    private static byte[] noteWith(byte[] foreignKey) {
        byte[] note = new byte[1 + foreignKey.length];
        note[0] = HAS_KEY;
        System.arraycopy(foreignKey, 0, note, 1, foreignKey.length);
        return note;
    }

    private Optional<KO> keyIn(Headers headers, byte[] note) {
        return note.length == 0
                ? Optional.empty()
                : memory.unlessFailing(
                        () -> Optional.of(foreignKeys.read(headers, Arrays.copyOfRange(note, 1, note.length))));
    }

    private void leave(Record<K, ?> cause, KO foreignKey, @Nullable RowHash hash) {
        var message = new Subscription(hash, Request.LEAVE, asking.keyBytes(cause.headers(), cause.key()), partition);
        topic.accept(new Record<>(foreignKey, message, cause.timestamp(), cause.headers()));
    }
}
