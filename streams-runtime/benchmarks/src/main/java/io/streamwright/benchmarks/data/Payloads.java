package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Records with 100 random bytes, keyed by their index. */
public record Payloads(int records, int partitions) implements Dataset {
    private static final int VALUE_BYTES = 100;

    /** The user function: copies the value and inverts its first byte. */
    public static byte[] transform(byte[] value) {
        Probe.step();
        byte[] result = value.clone();
        result[0] = (byte) ~result[0];
        return result;
    }

    @Override
    public void generate(Sink first, Sink second) {
        for (long index = 0; index < records; index++) {
            first.write(Longs.toByteArray(index), value(index), START_MS + index);
        }
    }

    private static byte[] value(long index) {
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES);
        while (value.remaining() >= Long.BYTES) {
            value.putLong(Draws.at(index * VALUE_BYTES + value.position()));
        }
        return value.putInt((int) index).array();
    }

    @Override
    public long steps() {
        return records;
    }

    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        long[] next = new long[partitions];
        long count = 0;
        for (ConsumerRecord<byte[], byte[]> record : output) {
            long index = next[record.partition()];
            while (Draws.partitionOf(index, partitions) != record.partition()) {
                index++;
            }
            byte[] expected = value(index);
            expected[0] = (byte) ~expected[0];
            verify(
                    Longs.fromByteArray(record.key()) == index && Arrays.equals(record.value(), expected),
                    "expected record %s at offset %s",
                    index,
                    record.offset());
            next[record.partition()] = index + 1;
            count++;
        }
        return count;
    }
}
