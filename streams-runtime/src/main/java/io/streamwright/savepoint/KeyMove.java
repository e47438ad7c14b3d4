package io.streamwright.savepoint;

import static com.google.common.primitives.Bytes.concat;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.change.replay.Replay;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.dsl.operator.foreignkey.Subscription;
import io.streamwright.dsl.operator.foreignkey.SubscriptionKeys;
import io.streamwright.dsl.operator.foreignkey.SubscriptionSerde;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.rows.RowFormat;
import io.streamwright.rows.StoredSerde;
import io.streamwright.store.versioned.VersionedKeys;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;

/**
 * Gives the rows of one store or repartition topic other keys, and the partitions of those. Each partition keeps its event time.
 *
 * <p>A key is serialized as processing does it: first for the topic that places it, and then for the store. Confined to one thread.
 */
final class KeyMove<K, R> {
    private final StoreImage image;
    private final Serde<K> oldKeys;
    private final Serde<R> newKeys;
    private final Function<K, R> change;
    private final Optional<ToIntBiFunction<R, Integer>> partitioner;
    private final Partitioning rows;
    private final Map<String, SavedTopic> topics;
    private final Optional<SavedTopic> placing;

    /** The hash of each former key, by that of its new key. */
    private final Map<Long, Long> origins = new HashMap<>();

    private long count;
    private boolean hasOtherKeys;

    private record Moved(Bytes key, Headers headers, int partition) {}

    KeyMove(
            StoreImage image,
            Serde<K> oldKeys,
            Serde<R> newKeys,
            Function<K, R> change,
            Optional<ToIntBiFunction<R, Integer>> partitioner) {
        this.image = image;
        this.oldKeys = oldKeys;
        this.newKeys = newKeys;
        this.change = change;
        this.partitioner = partitioner;
        this.rows = image.description()
                .partitioning()
                .filter(Partitioning::isDeclared)
                .orElseThrow(
                        () -> refusal(
                                "its role is not recorded. Run the application with this version of the library, and create another savepoint"));
        this.topics = Maps.uniqueIndex(image.manifest().topics(), SavedTopic::name);
        this.placing = placingTopic();
    }

    /** The responses of a foreign-key join go to the partitions of its left table. */
    private Optional<SavedTopic> placingTopic() {
        if (image.kind().isTopic()) {
            return Optional.of(image.topic());
        }
        Set<String> keyedBy = (isOfLeftTable() ? leftTable().partitioning().orElseThrow() : rows).keyedBy();
        Stream<String> ofNeighbours = image.manifest().descriptions().values().stream()
                .flatMap(store -> store.partitioning().stream())
                .filter(other -> !Collections.disjoint(other.keyedBy(), keyedBy))
                .flatMap(other -> other.keyedBy().stream());
        return Stream.concat(keyedBy.stream(), ofNeighbours)
                .filter(topic -> rows.owner() == Partitioning.Owner.KEY && !isOfForeignKeys(image.kindOf(topic)))
                .findFirst()
                .map(topics::get);
    }

    private boolean isOfLeftTable() {
        return image.kind() == RowKind.SUBSCRIPTIONS && image.selected().equals(HeldData.LEFT);
    }

    private StateDescription leftTable() {
        return Optional.ofNullable(image.manifest().descriptions().get(rows.subscribers()))
                .orElseThrow(() -> refusal("its left table has no changelog"));
    }

    private static boolean isOfForeignKeys(RowKind kind) {
        return kind == RowKind.REQUESTS || kind == RowKind.RESPONSES;
    }

    /** Returns the number of rewritten rows. */
    long copyTo(List<RecordFile.Writer> targets) {
        ObjIntConsumer<LogRecord> out =
                (row, partition) -> targets.get(partition).add(row);
        if (image.kind() == RowKind.SINKS) {
            image.requireOneType(oldKeys);
        }
        switch (image.kind()) {
            case CALLS ->
                RowMove.copyCalls(
                        image.directory(),
                        image.topic().files(),
                        targets,
                        image.manifest().createdMs(),
                        this::send);
            case WINDOWS, SESSIONS -> windows(out);
            case TIMERS, DELAYED -> forEach((row, former) -> timer(row, former, out));
            case SUBSCRIPTIONS -> forEach((row, former) -> subscription(row, former, out));
            case SUPPRESSED, JOIN_BUFFER, UNMATCHED ->
                forEach((row, former) -> {
                    if (row.value() != null) {
                        send(RowMove.withoutStreamTime(row), former, out);
                    }
                });
            case REQUESTS, RESPONSES ->
                forEach((_, _) -> {
                    throw refusal(
                            "it has unread records of a foreign-key join. Run streamwright drain, and take another savepoint");
                });
            case TABLE, VERSIONS, RECORDS, COMBINED, SINKS, CHANGES -> forEach((row, former) -> send(row, former, out));
        }
        return count;
    }

    /** Moves a queued record of the topic; empty if it is a foreign-key join's, which has two keys. */
    Optional<Replay> moved(Replay queued) {
        List<Replay> moved = new ArrayList<>();
        if (!isOfForeignKeys(image.kind())) {
            send(
                    queued.record(),
                    queued.target(),
                    (record, next) -> moved.add(queued.with(record).movedTo(next)));
        }
        return moved.stream().findFirst();
    }

    /** Returns whether keys were seen, and only their serialized form has changed. */
    boolean keepsKeys() {
        return count > 0 && !hasOtherKeys;
    }

    private void forEach(ObjIntConsumer<LogRecord> visitor) {
        RecordFile.interleave(
                image.topic().files(),
                image.directory(),
                image.kind() == RowKind.VERSIONS ? VersionedKeys::storeTimeOf : LogRecord::timestamp,
                visitor);
    }

    private int partitions() {
        return image.topic().partitions().size();
    }

    private void windows(ObjIntConsumer<LogRecord> out) {
        StateDescription store = image.description();
        var staying = new RowPlacement(
                image.name(), rows, new Growth(partitions(), partitions()), key -> key, KeyPartitioner::partition);
        WindowMove windows = new WindowMove(
                        staying,
                        image.topic().files(),
                        image.directory(),
                        former -> store.inputs().keySet().stream()
                                .map(input -> Redistribution.timeOf(topics, input, former))
                                .toList(),
                        partitions())
                .amongAll();
        forEach((row, former) -> {
            if (windows.isLive(row, former)) {
                send(row, former, (moved, next) -> {
                    if (!windows.isEmittedAlike(row, store, former, next)) {
                        throw refusal(
                                "a window would move from partition " + former + " to " + next
                                        + ", of which only one has emitted the results of its time. Run the application until both have closed the same windows");
                    }
                    out.accept(windows.moved(moved, next), next);
                });
            }
        });
        for (int partition = 0; partition < partitions() && !store.isOfStreamJoin(); partition++) {
            out.accept(windows.lastRecord(partition), partition);
        }
    }

    /** The lower bounds of the indexes are left out, since they hold only for the former rows. */
    private void timer(LogRecord row, int former, ObjIntConsumer<LogRecord> out) {
        byte[] key = requireNonNull(row.key());
        if (StoredTimers.isTraceMark(key)) {
            IntStream.range(0, partitions()).forEach(next -> out.accept(row, next));
        } else if (key.length > 1) {
            send(row, former, out);
        }
    }

    /** A subscription is where its right row is, and names the partition of its left row. */
    private void subscription(LogRecord row, int former, ObjIntConsumer<LogRecord> out) {
        if (image.selected().isEmpty()) {
            throw refusal("it has the keys of two tables. Add /left or /right to its name");
        }
        Partitioning table = isOfLeftTable() ? leftTable().partitioning().orElseThrow() : rows;
        if (table.windowBytes() + table.kind().windowBytes() > 0) {
            throw refusal("its foreign-key join has windowed keys");
        }
        Subscription value = RowFormat.subscriptionIn(row);
        byte[] foreignKey = requireNonNull(FieldBytes.readBytes(ByteBuffer.wrap(requireNonNull(row.key()))));
        int next = former;
        if (isOfLeftTable()) {
            Moved left = move(
                    row, value.primaryKey().get(), Bytes.EMPTY, Objects.requireNonNullElse(value.partition(), former));
            value = value.withPrimaryKey(left.key).moved(_ -> left.partition);
        } else {
            Moved right = move(row, foreignKey, Bytes.EMPTY, former);
            foreignKey = right.key.get();
            next = right.partition;
        }
        out.accept(
                new LogRecord(
                        row.offset(),
                        row.timestamp(),
                        SubscriptionKeys.of(foreignKey, value.primaryKey()).get(),
                        new SubscriptionSerde().serializer().serialize(image.name(), value),
                        row.headers()),
                next);
    }

    private void send(LogRecord row, int former, ObjIntConsumer<LogRecord> out) {
        byte[] whole = image.format().keyOf(row);
        if (whole == null || !image.isSelected(row)) {
            out.accept(row, former);
            return;
        }
        byte[] key = requireNonNull(image.recordKeyOf(row));
        Moved moved = move(row, key, Arrays.copyOfRange(whole, key.length, whole.length), former);
        LogRecord changed = image.format().withKey(row, moved.key.get(), moved.headers.toArray());
        (rows.owner() == Partitioning.Owner.PARTITION
                        ? IntStream.range(0, partitions())
                        : IntStream.of(moved.partition))
                .forEach(next -> out.accept(changed, next));
    }

    private Moved move(LogRecord row, byte[] key, byte[] window, int former) {
        Header[] stored = image.format().keyHeadersOf(row);
        K before =
                image.reading(row, () -> requireNonNull(image.keys(oldKeys, row).read(key, stored)));
        R changed = requireNonNull(change.apply(before), "a key cannot become null");
        hasOtherKeys |= !changed.equals(before);
        int next = partitionOf(changed, row, key, rows.windowBytes() == 0 ? window : Bytes.EMPTY, former);
        Headers headers = new RecordHeaders(stored);
        byte[] bytes = serialize(image.keys(newKeys, row), changed, headers);
        long origin = hash(key, former);
        if (!image.kind().isTopic()
                && image.kind() != RowKind.CALLS
                && origins.computeIfAbsent(hash(bytes, next), _ -> origin) != origin) {
            throw refusal("two of its keys would become " + changed + ". Merge or delete their rows first");
        }
        count++;
        return new Moved(Bytes.wrap(concat(bytes, window)), headers, next);
    }

    private int partitionOf(R changed, LogRecord row, byte[] key, byte[] window, int former) {
        // A sink knows its records by their partitions and offsets.
        if (image.topic().isOfSink() || rows.owner() == Partitioning.Owner.PARTITION) {
            return former;
        }
        int partitions = placing.map(topic -> topic.partitions().size()).orElse(partitions());
        if (partitioner.isPresent()) {
            return Objects.checkIndex(partitioner.get().applyAsInt(changed, former), partitions);
        }
        boolean isInternal = placing.filter(topic -> topic.role() == SavedTopic.Role.REPARTITION)
                .isPresent();
        StoredSerde<R> serde =
                isInternal ? new StoredSerde<>(newKeys, placing.orElseThrow().name(), true) : image.keys(newKeys, row);
        byte[] bytes = serialize(serde, changed, new RecordHeaders());
        // The id of a schema can differ between a store and its input, where only the producer knows it.
        boolean isExplained = KeyPartitioner.partition(concat(key, window), partitions) == former
                || (isInternal && !image.kind().isTopic() && image.mayHaveSchemaId(row));
        if (partitions > 1
                && (placing.isEmpty()
                        || !isExplained
                        || (!isInternal && serde.mayNeedServer(bytes, LogRecord.NO_HEADERS)))) {
            throw refusal(
                    "a producer, partitioner or processor of yours places its rows. Pass a partitioner that does the same");
        }
        return KeyPartitioner.partition(concat(bytes, window), partitions);
    }

    private byte[] serialize(StoredSerde<R> serde, R key, Headers headers) {
        return requireNonNull(serde.write(key, headers), "the key serializer returned null");
    }

    private static long hash(byte[] key, int partition) {
        return Hashing.murmur3_128()
                .newHasher()
                .putInt(partition)
                .putBytes(key)
                .hash()
                .asLong();
    }

    private SavepointException refusal(String reason) {
        return new SavepointException("the keys of " + image.name() + " cannot be rewritten: " + reason);
    }
}
