package io.streamwright.dsl.operator.foreignkey;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Bytes;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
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
 * <p>A note is the byte 1 and the serialized foreign key. If the serializer has added headers, it is the byte 2, those headers as
 * {@link FieldBytes} writes them, and the key. It is empty for a row of a left join that has no foreign key. Only keys are compared.
 *
 * <p>Confined to the task's thread.
 *
 * @param <KO> the foreign key type
 */
final class SubscribedKeys<K, V, KO> {
    private static final byte[] NO_KEY = {};
    private static final byte HAS_KEY = 1;
    private static final byte HAS_HEADERS = 2;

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
        return noteOf(new Header[0], asking.foreignKey((K) key, (V) value), true);
    }

    /**
     * Takes an update before its subscriptions are sent.
     *
     * @param before the foreign key of the old value, which the caller leaves
     */
    void update(Record<K, ?> cause, @Nullable KO before, boolean hadRow, @Nullable KO now, boolean hasRow) {
        Header[] headers = cause.headerArray();
        byte[] former = replace(cause.key(), noteOf(headers, now, hasRow));
        if (former != null && !haveSameKey(former, noteOf(headers, before, hadRow))) {
            keyIn(headers, former)
                    .ifPresentOrElse(key -> leave(cause, key, RowHash.RENEW), () -> asking.renewAtCommit(cause));
        }
    }

    /** Takes a renewal before it is sent. It causes no further one, which would never end if the extractor gave another key each time. */
    void renew(Record<K, ?> cause, @Nullable KO now) {
        Header[] headers = cause.headerArray();
        byte[] former = replace(cause.key(), noteOf(headers, now, true));
        if (former != null) {
            keyIn(headers, former).ifPresent(key -> leave(cause, key, null));
        }
    }

    /** Returns the former note if it had another key. */
    private byte @Nullable [] replace(K key, byte @Nullable [] note) {
        byte[] former = memory.replace(key, note);
        return former == null || haveSameKey(former, note) ? null : former;
    }

    private static boolean haveSameKey(byte[] one, byte @Nullable [] other) {
        if (other == null || one.length == 0 || other.length == 0) {
            return Arrays.equals(one, other);
        }
        return Arrays.equals(one, keyOffsetIn(one), one.length, other, keyOffsetIn(other), other.length);
    }

    private byte @Nullable [] noteOf(Header[] given, @Nullable KO foreignKey, boolean hasRow) {
        if (foreignKey == null) {
            return hasRow && keepsUnmatched ? NO_KEY : null;
        }
        Headers headers = new RecordHeaders(given);
        return memory.unlessFailing(() -> Optional.of(foreignKeys.bytes(headers, foreignKey)))
                .map(key -> noteWith(key, addedTo(given, headers)))
                .orElse(null);
    }

    @SuppressWarnings("ReferenceEquality") // a header that replaces an equal one is added too
    private static Header[] addedTo(Header[] given, Headers headers) {
        Header[] all = headers.toArray();
        int kept = 0;
        for (Header header : given) {
            kept += kept < all.length && all[kept] == header ? 1 : 0;
        }
        return kept == 0 ? all : Arrays.copyOfRange(all, kept, all.length);
    }

    private static byte[] noteWith(byte[] foreignKey, Header[] added) {
        if (added.length == 0) {
            return Bytes.concat(new byte[] {HAS_KEY}, foreignKey);
        }
        ByteArrayDataOutput note = ByteStreams.newDataOutput();
        note.write(HAS_HEADERS);
        FieldBytes.write(note, added);
        note.write(foreignKey);
        return note.toByteArray();
    }

    private static int keyOffsetIn(byte[] note) {
        ByteBuffer in = ByteBuffer.wrap(note);
        var _ = readHeaders(in);
        return in.position();
    }

    private static List<Header> readHeaders(ByteBuffer note) {
        return note.get() == HAS_HEADERS ? List.of(FieldBytes.readHeaders(note)) : List.of();
    }

    private Optional<KO> keyIn(Header[] given, byte[] note) {
        if (note.length == 0) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(note);
        Headers headers = new RecordHeaders(given);
        readHeaders(in).forEach(headers::add);
        return memory.unlessFailing(
                () -> Optional.of(foreignKeys.read(headers, FieldBytes.takeRequired(in, in.remaining()))));
    }

    private void leave(Record<K, ?> cause, KO foreignKey, @Nullable RowHash hash) {
        var message = new Subscription(hash, Request.LEAVE, asking.keyBytes(cause.headers(), cause.key()), partition);
        topic.accept(new Record<>(foreignKey, message, cause.timestamp(), cause.headers()));
    }
}
