package io.streamwright.log;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes records and writes them to one topic in transactions.
 *
 * <p>Read-committed readers see records only once they are committed. To copy a file into a topic exactly once, open
 * the writer with a fixed writer id, resume from {@link #committedPosition}, and pass the file position to {@link
 * #commit(String)}, which commits records and position atomically. On Kafka, where offsets expire, positions are also
 * kept in the topic {@code __streamwright-positions-<topic>}.
 *
 * <p>After a failure the writer drops the records written since the last commit and remains usable. If it was fenced,
 * or the response to a commit was lost, all later calls fail and it must be reopened.
 *
 * <p>On an embedded log that another process owns, a transaction is sent when it commits, and survives a restart of that
 * process.
 *
 * <p>Partitions added to the topic are used from the next transaction on.
 *
 * <p>On Kafka 4.3.0 and 4.4.0, a broker can skip the marker of a commit during an outage, which blocks the partition's readers. A writer with
 * a fixed id checks for that when it opens. Unless its user has READ on the topic, and on {@code __consumer_offsets} for positions, repair the
 * partition before you open the writer again, which makes the coordinator forget the outcome.
 *
 * <p>Confined to the first thread that uses it.
 *
 * @param <K> the key type; equal serialized keys go to the same partition, null keys to any
 * @param <V> the value type
 */
public final class TopicWriter<K, V> implements AutoCloseable {
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
    private static final AtomicLong GENERATED_IDS = new AtomicLong();

    private final EngineLog client;
    private final boolean ownsClient;
    private final Target<K, V> target;
    private final String writerId;
    private final TransactionalWriter writer;
    private final WriterPosition positions;
    private final Owner owner;
    private final Transaction transaction = new Transaction();

    private TopicWriter(EngineLog client, boolean ownsClient, String writerId, Target<K, V> target) {
        this.client = client;
        this.ownsClient = ownsClient;
        this.writerId = writerId;
        this.target = target;
        this.positions = new WriterPosition(client, target.topic, writerId);
        this.owner = new Owner("writer of topic " + target.topic);
        this.writer = client.openWriter(
                new WriterOptions(
                        writerId,
                        TRANSACTION_TIMEOUT,
                        REPLY_TIMEOUT,
                        WriterLoad.ofTopic(target.topic),
                        WriterOptions.Completion.VISIBLE),
                Set.of(positions.backupTopic()),
                Optional.of(writerId));
    }

    /**
     * Opens a writer with a generated, unique transactional id.
     *
     * @param address the Kafka cluster or embedded log, as in {@code bootstrap.servers}
     * @throws UnknownTopicOrPartitionException if the topic does not exist
     */
    public static <K, V> TopicWriter<K, V> open(
            String address, String topic, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
        String name = "writer-" + topic + "-" + ProcessHandle.current().pid() + "-"
                + Clock.system().nowMs() + "-" + GENERATED_IDS.incrementAndGet();
        return open(address, topic, keySerializer, valueSerializer, name);
    }

    /**
     * Opens a writer, fencing any earlier writer with the same id.
     *
     * @param address the Kafka cluster or embedded log, as in {@code bootstrap.servers}
     * @param writerId the transactional id, and the group id under which {@code commit(String)} saves the caller's
     *     position in its data source
     * @throws UnknownTopicOrPartitionException if the topic does not exist
     */
    public static <K, V> TopicWriter<K, V> open(
            String address, String topic, Serializer<K> keySerializer, Serializer<V> valueSerializer, String writerId) {
        EngineLog client = LogProviders.open(address, Map.of());
        try {
            return new TopicWriter<>(
                    client, true, writerId, new Target<>(client, topic, keySerializer, valueSerializer));
        } catch (RuntimeException failure) {
            client.close();
            throw failure;
        }
    }

    /**
     * Opens a writer on an existing client, which stays open when the writer is closed.
     *
     * @param writerId the transactional id, and the group id under which {@code commit(String)} saves the caller's
     *     position in its data source
     * @throws UnknownTopicOrPartitionException if the topic does not exist
     */
    public static <K, V> TopicWriter<K, V> open(
            LogClient client,
            String topic,
            Serializer<K> keySerializer,
            Serializer<V> valueSerializer,
            String writerId) {
        EngineLog log = EngineLog.of(client);
        return new TopicWriter<>(log, false, writerId, new Target<>(log, topic, keySerializer, valueSerializer));
    }

    /** Writes a record with the current time as its timestamp. */
    public void write(@Nullable K key, @Nullable V value) {
        write(key, value, Clock.system().nowMs());
    }

    /**
     * Writes a record without headers.
     *
     * @param timestamp milliseconds since the epoch, not negative
     */
    public void write(@Nullable K key, @Nullable V value, long timestamp) {
        write(key, value, timestamp, new RecordHeaders());
    }

    /**
     * Writes a record in the current transaction. A transaction commits automatically at 16 MiB of keys and values,
     * unless the caller tracks its progress through a data source and has called {@code commit(String)} or {@code
     * committedPosition()}.
     *
     * @param timestamp milliseconds since the epoch, not negative
     * @param headers the headers, as of this call
     * @throws KafkaException if this or an earlier uncommitted record could not be written, in which case all of them
     *     are dropped; also if a failed transaction cannot be aborted yet, or the writer must be reopened
     */
    public void write(@Nullable K key, @Nullable V value, long timestamp, Headers headers) {
        owner.check();
        if (timestamp < 0) {
            throw new IllegalArgumentException(
                    "negative timestamp " + timestamp + " of a record for topic " + target.topic);
        }
        byte[] keyBytes = target.serializeKey(headers, key);
        byte[] valueBytes = target.serializeValue(headers, value);
        beginUnlessOpen();
        try {
            writer.append(target.partitionOf(keyBytes, valueBytes), timestamp, keyBytes, valueBytes, headers.toArray());
        } catch (KafkaException failure) {
            throw abortAfter(failure);
        }
        transaction.add(keyBytes, valueBytes);
        if (transaction.isLarge()) {
            commit();
        }
    }

    private void beginUnlessOpen() {
        retryPendingAbort();
        if (!transaction.open) {
            target.refreshPartitions(client.topics());
            writer.begin();
            transaction.begun();
        }
    }

    /**
     * Commits the current transaction, making its records durable and visible.
     *
     * @throws KafkaException if the commit failed; no records were committed, unless the response was lost. In that
     *     case the outcome is unknown and the writer must be reopened
     */
    public void commit() {
        owner.check();
        retryPendingAbort();
        if (!transaction.open) {
            return;
        }
        try {
            await(writer.commit());
        } catch (KafkaException failure) {
            throw abortAfter(failure);
        }
        transaction.reset();
        target.nextKeylessPartition();
    }

    /**
     * Commits the current transaction atomically with the caller's position in its data source, such as a file offset,
     * from which it can resume after a crash.
     *
     * @param position the value that {@link #committedPosition} will return to writers with this id
     * @throws KafkaException if the commit failed; neither records nor position were committed, unless the response was
     *     lost. In that case the outcome is unknown and all later calls fail: reopen the writer with the same id and
     *     check its position
     */
    public void commit(String position) {
        owner.check();
        beginUnlessOpen();
        transaction.positionsUsed = true;
        try {
            positions.add(writer, position);
        } catch (KafkaException failure) {
            throw abortAfter(failure);
        }
        commit();
        positions.committed();
    }

    /**
     * Returns the position in the caller's data source, such as a file offset, that the last {@link #commit(String)}
     * with this writer id saved; empty if there was none. Calling it turns off automatic commits.
     *
     * @throws KafkaException if the writer must be reopened, because it was fenced or the response to a commit was lost
     */
    public Optional<String> committedPosition() {
        owner.check();
        checkUsable();
        transaction.positionsUsed = true;
        return positions.read();
    }

    /** Aborts the transaction so that the writer stays usable, and returns the failure. */
    @SuppressWarnings("ReferenceEquality") // an exception cannot suppress itself
    private KafkaException abortAfter(KafkaException failure) {
        transaction.failed(failure);
        try {
            abort(failure);
        } catch (IllegalStateException commitUnderWay) {
            transaction.lost = failure;
            failure.addSuppressed(commitUnderWay);
        } catch (KafkaException abortFailure) {
            if (abortFailure != failure) {
                failure.addSuppressed(abortFailure);
            }
        }
        return failure;
    }

    /** Retries a failed abort, which must succeed before the next transaction can begin. */
    private void retryPendingAbort() {
        checkUsable();
        KafkaException failure = transaction.abortPendingFor;
        if (failure == null) {
            return;
        }
        try {
            abort(failure);
        } catch (IllegalStateException abortUnderWay) {
            throw new KafkaException(
                    "the last transaction of writer " + writerId
                            + " failed and is still being aborted: try again later",
                    abortUnderWay);
        }
        checkUsable();
    }

    private void abort(KafkaException failure) {
        try {
            await(writer.abort());
            transaction.abortPendingFor = null;
        } catch (KafkaException abortFailure) {
            if (LogErrors.isFenced(abortFailure)) {
                transaction.lost = failure;
                throw abortFailure;
            }
            if (abortFailure.getCause() instanceof IllegalStateException) {
                // The transaction committed, although the commit's future failed or was not awaited.
                transaction.lost = failure;
            }
            throw abortFailure;
        }
    }

    private void checkUsable() {
        KafkaException failure = transaction.lost;
        if (failure != null) {
            throw new KafkaException(
                    "writer " + writerId + " of topic " + target.topic
                            + " cannot continue after a failure, and its last commit may or may not have succeeded:"
                            + " reopen the writer and check its position",
                    failure);
        }
    }

    private static <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        try {
            return future.get(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof KafkaException cause) {
                throw cause;
            }
            throw new KafkaException("the log failed", failure.getCause());
        } catch (java.util.concurrent.TimeoutException noReply) {
            throw new TimeoutException(
                    "no response from the log within " + REPLY_TIMEOUT
                            + ": the transaction's outcome is unknown; reopen the writer and check its position",
                    noReply);
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt);
        }
    }

    /**
     * Commits the current transaction and closes the writer. It aborts instead if the caller tracks its position in a
     * data source with {@code commit(String)} or {@code committedPosition()}, because the next writer would duplicate
     * records committed without their position.
     */
    @Override
    @SuppressWarnings("try") // the resources are declared only to close them all and keep the first failure
    public void close() {
        try (EngineLog ownClient = ownsClient ? client : null;
                TransactionalWriter ownWriter = writer) {
            endLastTransaction();
        }
    }

    private void endLastTransaction() {
        if (transaction.lost != null) {
            return;
        }
        try {
            retryPendingAbort();
        } catch (KafkaException failure) {
            // A producer repeats its fatal error, and try-with-resources cannot add an exception to itself.
            throw new KafkaException(
                    "writer " + writerId + " of topic " + target.topic + " could not abort its failed transaction,"
                            + " which stays open until it times out or the writer is reopened",
                    failure);
        }
        if (!transaction.positionsUsed) {
            commit();
        } else if (transaction.open) {
            await(writer.abort());
        }
    }

    /** The state of the current transaction. */
    private static final class Transaction {
        private static final long LARGE_BYTES = 16L << 20;

        private boolean open;
        /** The failure for which an abort is still needed; null if none is. */
        private @Nullable KafkaException abortPendingFor;
        /** The failure that left this writer unable to commit or abort; null while it is usable. */
        private @Nullable KafkaException lost;

        private boolean positionsUsed;
        private long bytes;

        void add(byte @Nullable [] key, byte @Nullable [] value) {
            bytes += (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        }

        /**
         * Returns whether the transaction is large enough to commit automatically. Always false if the caller saves its
         * position in a data source with each commit, because records must commit together with that position.
         */
        boolean isLarge() {
            return bytes >= LARGE_BYTES && !positionsUsed;
        }

        void begun() {
            open = true;
        }

        void failed(KafkaException failure) {
            reset();
            abortPendingFor = failure;
        }

        void reset() {
            open = false;
            bytes = 0;
        }
    }

    /** Serializes and partitions records for the topic. */
    private static final class Target<K, V> {
        /**
         * The number of bytes of null-key records written to one partition before switching to the next, so that
         * batches are full.
         */
        private static final int KEYLESS_BYTES = 64 << 10;

        private final String topic;
        private final Serializer<K> keySerializer;
        private final Serializer<V> valueSerializer;
        private TopicPartition[] partitions;
        private int keylessPartition;
        private int keylessBytes;

        Target(EngineLog client, String topic, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
            this.topic = topic;
            this.keySerializer = keySerializer;
            this.valueSerializer = valueSerializer;
            TopicSpec spec = client.topics()
                    .describe(topic)
                    .orElseThrow(
                            () -> new UnknownTopicOrPartitionException(
                                    "no topic " + topic
                                            + ": create it first, with Logs.open(address, Map.of()).topics().create(new TopicSpec(name, partitions, Map.of()))"));
            partitions = partitionsOf(topic, spec.partitions());
        }

        void refreshPartitions(LogAdmin topics) {
            Integer count = topics.partitionCounts(Set.of(topic)).get(topic);
            if (count != null && count != partitions.length) {
                partitions = partitionsOf(topic, count);
                keylessPartition %= count;
            }
        }

        private static TopicPartition[] partitionsOf(String topic, int count) {
            return IntStream.range(0, count)
                    .mapToObj(number -> new TopicPartition(topic, number))
                    .toArray(TopicPartition[]::new);
        }

        byte @Nullable [] serializeKey(Headers headers, @Nullable K key) {
            return key == null ? null : keySerializer.serialize(topic, headers, key);
        }

        byte @Nullable [] serializeValue(Headers headers, @Nullable V value) {
            return value == null ? null : valueSerializer.serialize(topic, headers, value);
        }

        TopicPartition partitionOf(byte @Nullable [] key, byte @Nullable [] value) {
            if (key != null) {
                return partitions[KeyPartitioner.partition(key, partitions.length)];
            }
            TopicPartition partition = partitions[keylessPartition];
            keylessBytes += value == null ? 1 : value.length + 1;
            if (keylessBytes >= KEYLESS_BYTES) {
                nextKeylessPartition();
            }
            return partition;
        }

        void nextKeylessPartition() {
            keylessPartition = (keylessPartition + 1) % partitions.length;
            keylessBytes = 0;
        }
    }
}
