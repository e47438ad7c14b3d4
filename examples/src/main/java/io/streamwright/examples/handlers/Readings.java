package io.streamwright.examples.handlers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** The application's input and committed output, with one sensor in each partition. Confined to the job's thread. */
final class Readings implements AutoCloseable {
    private final LogClient log;
    private final TopicWriter<String, Long> writer;
    private final TopicReader<String, Long> output;
    private final long[] written = new long[CountTopology.TASKS];
    private final long[] lastCounts = new long[CountTopology.TASKS];
    private long emitted;
    private long inOrder;

    Readings(LogClient log) {
        this.log = log;
        this.writer =
                TopicWriter.open(log, CountTopology.READINGS, new StringSerializer(), new LongSerializer(), "sensors");
        this.output = TopicReader.open(log, CountTopology.COUNTS, new StringDeserializer(), new LongDeserializer());
    }

    static String sensor(int partition) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "sensor-" + number)
                .filter(key -> Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % CountTopology.TASKS == partition)
                .findFirst()
                .orElseThrow();
    }

    /** Writes and commits one reading. */
    void write(int partition) {
        writer.write(sensor(partition), ++written[partition]);
        writer.commit();
    }

    /** Waits until a partition's committed output accounts for all its readings, and returns its last count. */
    long awaitCount(int partition, Duration timeout) {
        long startNanos = System.nanoTime();
        while (lastCounts[partition] < written[partition]) {
            Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
            if (left.isNegative()) {
                throw new StreamsException("task " + CountTopology.task(partition) + " has not committed in "
                        + timeout.toSeconds() + " s");
            }
            output.poll(left).forEach(this::tally);
        }
        return lastCounts[partition];
    }

    private void tally(ConsumerRecord<String, Long> count) {
        emitted++;
        inOrder += count.value() == lastCounts[count.partition()] + 1 ? 1 : 0;
        lastCounts[count.partition()] = count.value();
    }

    long committedOffset(int partition) {
        var input = new TopicPartition(CountTopology.READINGS, partition);
        return Objects.requireNonNull(log.topics()
                        .committedOffsets(CountTopology.APPLICATION_ID, List.of(input))
                        .get(input))
                .offset();
    }

    /** Reads the rest of the output. */
    Audit audit() {
        output.readAll().forEach(this::tally);
        return new Audit(Arrays.stream(written).sum(), emitted, inOrder);
    }

    @Override
    public void close() {
        try (writer) {
            output.close();
        }
    }

    /**
     * Compares the output with the input.
     *
     * @param inOrder the number of counts that are exactly one more than their sensor's previous count
     */
    record Audit(long written, long emitted, long inOrder) {
        boolean isExact() {
            return emitted == written && inOrder == written;
        }
    }
}
