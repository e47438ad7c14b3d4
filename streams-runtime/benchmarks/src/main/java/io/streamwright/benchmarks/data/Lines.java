package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Lines of 5 to 15 words, drawn from 50,000 words with a Zipf distribution. A step is one word. */
public record Lines(int records) implements Dataset {
    private static final int VOCABULARY = 50_000;
    private static final int RADIX = 36;
    private static final int FIRST_WORD = Integer.parseInt("aaaaa", RADIX);
    private static final double[] CUMULATIVE_WEIGHTS = cumulativeWeights();

    private static double[] cumulativeWeights() {
        double[] weights = new double[VOCABULARY];
        double total = 0;
        for (int rank = 0; rank < VOCABULARY; rank++) {
            total += 1.0 / (rank + 1);
            weights[rank] = total;
        }
        return weights;
    }

    public static List<String> split(String line) {
        Probe.input();
        return Arrays.asList(line.split(" ", -1));
    }

    @Override
    public void generate(Sink first, Sink second) {
        for (long index = 0; index < records; index++) {
            String line = ranks(index)
                    .mapToObj(rank -> Integer.toString(FIRST_WORD + rank, RADIX))
                    .collect(Collectors.joining(" "));
            first.write(Longs.toByteArray(index), line.getBytes(UTF_8), START_MS + index);
        }
    }

    private static IntStream ranks(long index) {
        return new SplittableRandom(~index)
                .doubles(length(index), 0, CUMULATIVE_WEIGHTS[VOCABULARY - 1])
                .mapToInt(weight -> {
                    int found = Arrays.binarySearch(CUMULATIVE_WEIGHTS, weight);
                    return found < 0 ? -found - 1 : found;
                });
    }

    private static int length(long index) {
        return 5 + Draws.below(11, index);
    }

    @Override
    public long steps() {
        return LongStream.range(0, records).map(Lines::length).sum();
    }

    /** Accepts only the result of the whole input: behind a repartition topic, a partial result belongs to no prefix. */
    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        long[] counts = new long[VOCABULARY];
        for (ConsumerRecord<byte[], byte[]> record : output) {
            int rank = Integer.parseInt(new String(record.key(), UTF_8), RADIX) - FIRST_WORD;
            long count = Longs.fromByteArray(record.value());
            verify(count > counts[rank], "the count of word %s did not grow", rank);
            counts[rank] = count;
        }
        for (long index = 0; index < records; index++) {
            ranks(index).forEach(rank -> counts[rank]--);
        }
        for (int rank = 0; rank < VOCABULARY; rank++) {
            verify(counts[rank] == 0, "the count of word %s is off by %s", rank, counts[rank]);
        }
        return steps();
    }
}
