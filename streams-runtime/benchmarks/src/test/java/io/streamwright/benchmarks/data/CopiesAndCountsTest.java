package io.streamwright.benchmarks.data;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CopiesAndCountsTest {
    private static final Amounts INPUT = new Amounts(2_000, 2, 20, Pipeline.COPY_AND_COUNT);
    private static final List<Long> END_INDEXES = List.of(1_000L, 1_500L);

    private final List<ConsumerRecord<byte[], byte[]>> copies = new ArrayList<>();
    private final List<ConsumerRecord<byte[], byte[]>> counts = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void outputOfTheCommittedInput_isAccepted(FailureKind kind) {
        process(kind);
        assertThatCode(() -> check(kind)).doesNotThrowAnyException();
    }

    @Test
    void lostCopy_isRefused() {
        process(FailureKind.TASK);
        copies.remove(0);
        assertThatThrownBy(() -> check(FailureKind.TASK)).hasMessageContaining("missing");
    }

    @Test
    void repeatedCopy_isRefused() {
        process(FailureKind.TASK);
        copies.set(1, copies.get(0));
        assertThatThrownBy(() -> check(FailureKind.TASK)).hasMessageContaining("repeated");
    }

    @Test
    void copyOfARecordThatIsSkippedWhole_isRefused() {
        process(FailureKind.STEP);
        assertThatThrownBy(() -> check(FailureKind.RECORD)).hasMessageContaining("is skipped");
    }

    @Test
    void countThatIncludesASkippedRecord_isRefused() {
        process(FailureKind.NONE);
        assertThatThrownBy(() -> check(FailureKind.STEP)).hasMessageContaining("is off by");
    }

    private void process(FailureKind kind) {
        long[] totals = new long[INPUT.keys()];
        for (long index = 0; index < INPUT.records(); index++) {
            int key = INPUT.key(index);
            if (index >= END_INDEXES.get(Draws.partitionOf(key, INPUT.partitions()))) {
                continue;
            }
            boolean fails = kind.rejects(Amounts.amount(index));
            if (!fails || kind == FailureKind.STEP) {
                copies.add(output(index, key, Amounts.amount(index)));
            }
            if (!fails) {
                counts.add(output(index, key, ++totals[key]));
            }
        }
    }

    private static ConsumerRecord<byte[], byte[]> output(long index, int key, long value) {
        return new ConsumerRecord<>(
                "output",
                0,
                index,
                Dataset.START_MS + index,
                TimestampType.CREATE_TIME,
                Long.BYTES,
                Long.BYTES,
                Longs.toByteArray(key),
                Longs.toByteArray(value),
                new RecordHeaders(),
                Optional.empty());
    }

    private void check(FailureKind kind) {
        var model = new CopiesAndCounts(INPUT, kind, END_INDEXES);
        model.checkCopies(copies);
        model.checkCounts(counts);
    }
}
