package io.streamwright.testing;

import io.streamwright.processor.api.Record;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an implementation of {@link TransactionalSink} keeps the promises on which exactly-once rests. It works
 * with any test framework. It does not check durability, which needs a crash of the external system.
 *
 * <pre>{@code
 * new SinkContract<>(sink, number -> new Record<>("key-" + number, number, 0L), () -> numbersInTheSystem())
 *         .rejecting(new Record<>("key", null, 0L))
 *         .verify();
 * }</pre>
 */
public final class SinkContract<K extends @Nullable Object, V extends @Nullable Object> {
    private final TransactionalSink<K, V> sink;
    private final IntFunction<Record<K, V>> records;
    private final Supplier<List<Integer>> committed;
    private final List<Record<K, V>> rejected = new ArrayList<>();
    private final List<Integer> expected = new ArrayList<>();

    /**
     * Creates the check for a sink that holds no records and no positions yet.
     *
     * @param records makes a valid record for a number; different numbers must not overwrite each other
     * @param committed reads the numbers that the external system holds, in any order and with their duplicates
     */
    public SinkContract(
            TransactionalSink<K, V> sink, IntFunction<Record<K, V>> records, Supplier<List<Integer>> committed) {
        this.sink = sink;
        this.records = records;
        this.committed = committed;
    }

    /** Adds a record that the sink must reject, and returns this check. */
    public SinkContract<K, V> rejecting(Record<K, V> record) {
        rejected.add(record);
        return this;
    }

    /**
     * Runs the check, once.
     *
     * @throws AssertionError naming the first promise that is broken
     */
    public void verify() {
        String topic = "sink-contract";
        var partition = new TopicPartition(topic, 0);
        try (SinkWriter<K, V> first = open(partition, Optional.empty(), "a new partition has no position")) {
            write(first, at(2), 1, 2);
            write(first, at(3), 3);
            open(new TopicPartition(topic, 1), Optional.empty(), "each partition has its own position")
                    .close();
            open(new TopicPartition(topic + "-other", 0), Optional.empty(), "each topic has its own positions")
                    .close();
            write(first, at(1L << 40));
            try (SinkWriter<K, V> second =
                    open(partition, Optional.of(at(1L << 40)), "a batch without records moves the position")) {
                refusedWrite(first, List.of(records.apply(4)), "opening a partition fences its earlier writers");
                write(second, at(5), 5);
                rejected.forEach(record -> rejectedWrite(second, record));
            }
        }
        try (SinkWriter<K, V> third =
                open(partition, Optional.of(at(5)), "only a successful write moves the position")) {
            rejected.forEach(record -> rejectedWrite(third, record));
            write(third, at(8), 6, 7);
        }
    }

    private static SinkPosition at(long offset) {
        return new SinkPosition(offset, ("'\"-_/" + offset + "x".repeat(100)).substring(0, 100));
    }

    private SinkWriter<K, V> open(TopicPartition partition, Optional<SinkPosition> position, String promise) {
        SinkWriter<K, V> writer = sink.open(partition);
        require(promise, position, writer.position());
        return writer;
    }

    private void write(SinkWriter<K, V> writer, SinkPosition next, int... numbers) {
        writer.write(Arrays.stream(numbers).mapToObj(records).toList(), next);
        Arrays.stream(numbers).forEach(expected::add);
        requireRecords("a write commits each of its records once");
    }

    private void rejectedWrite(SinkWriter<K, V> writer, Record<K, V> record) {
        String promise = "a batch with an invalid record is rejected as a whole";
        RuntimeException refusal = refusedWrite(writer, List.of(records.apply(6), record, records.apply(7)), promise);
        if (!(refusal instanceof RecordRejectedBySinkException)) {
            throw new AssertionError(promise + ", with a RecordRejectedBySinkException", refusal);
        }
    }

    private RuntimeException refusedWrite(SinkWriter<K, V> writer, List<Record<K, V>> batch, String promise) {
        try {
            writer.write(batch, at(99));
        } catch (RuntimeException refusal) {
            requireRecords(promise);
            return refusal;
        }
        throw new AssertionError(promise + ", but the write succeeded");
    }

    private void requireRecords(String promise) {
        require(promise, expected, committed.get().stream().sorted().toList());
    }

    private static void require(String promise, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(promise + ": expected " + expected + ", but found " + actual);
        }
    }
}
