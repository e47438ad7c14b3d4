package io.streamwright.benchmarks.trial;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.Amounts;
import io.streamwright.log.TopicReader;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Follows the committed output of a running sum. Owned by the thread that opens it. */
public final class LiveSum implements AutoCloseable {
    private static final Duration TIME_LIMIT = Duration.ofMinutes(2);

    private final Amounts amounts;
    private final TopicReader<byte[], byte[]> output;

    private final long[] sums;
    private long visibleTotal;
    private long expectedTotal;
    private long expectedRecords;

    public LiveSum(Trial trial) {
        amounts = trial.input().amounts();
        sums = new long[amounts.keys()];
        output = trial.openOutput();
    }

    /** Reads output until it accounts for the first {@code records} input records. */
    public void awaitResults(long records, Consumer<ConsumerRecord<byte[], byte[]>> observer) {
        for (; expectedRecords < records; expectedRecords++) {
            expectedTotal += Amounts.amount(expectedRecords);
        }
        long startNanos = System.nanoTime();
        while (visibleTotal < expectedTotal) {
            for (ConsumerRecord<byte[], byte[]> record : output.poll(Duration.ofSeconds(1))) {
                int key = amounts.decode(record.key());
                long sum = Longs.fromByteArray(record.value());
                visibleTotal += sum - sums[key];
                sums[key] = sum;
                observer.accept(record);
                startNanos = System.nanoTime();
            }
            if (System.nanoTime() - startNanos > TIME_LIMIT.toNanos()) {
                throw new IllegalStateException("no output for " + TIME_LIMIT.toSeconds() + " s");
            }
        }
    }

    @Override
    public void close() {
        output.close();
    }
}
