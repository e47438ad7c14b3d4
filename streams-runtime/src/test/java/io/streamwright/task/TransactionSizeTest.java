package io.streamwright.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionSizeTest {
    private static final long TIMEOUT_MS = 1_000;

    private long nowMs;

    @Test
    void streamed_slowProcessing_holdsTheOutputOfTheLostRecords() {
        TransactionSize size = new TransactionSize.Streamed(TIMEOUT_MS, () -> nowMs);
        process(size, 3);
        nowMs += TIMEOUT_MS;
        assertThat(size.isOverdue()).isTrue();

        assertThat(size.shrink()).isTrue();
        size.rewound();

        process(size, 2);
        commit(size, 0);
        assertThat(size.holdsOutput()).isTrue();
        process(size, 1);
        commit(size, 0);
        assertThat(size.holdsOutput()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"249, 126", "250, 100", "500, 100", "501, 75"})
    void streamed_limit_followsTheDurationOfCommits(long commitMs, int nextLimit) {
        TransactionSize size = new TransactionSize.Streamed(TIMEOUT_MS, () -> nowMs);
        assertThat(timeOutInCommit(size, 800)).isTrue();
        assertThat(fill(size)).isEqualTo(100);

        commit(size, commitMs);

        assertThat(fill(size)).isEqualTo(nextLimit);
    }

    @Test
    void buffered_limit_shrinksAfterATimeout_andGrowsWithEachFullCommit() {
        TransactionSize size = new TransactionSize.Buffered();
        assertThat(timeOutInCommit(size, 800)).isTrue();
        assertThat(size.holdsOutput()).isFalse();
        assertThat(fill(size)).isEqualTo(100);

        commit(size, TIMEOUT_MS);

        assertThat(fill(size)).isEqualTo(126);
    }

    @Test
    void repeatedTimeouts_endAtOneRecord() {
        TransactionSize size = new TransactionSize.Buffered();

        assertThat(timeOutInCommit(size, 80_000)).isTrue();
        assertThat(timeOutInCommit(size, 10_000)).isTrue();
        assertThat(fill(size)).isEqualTo(16);
        size.rewound();

        assertThat(timeOutInCommit(size, 1)).as("nothing is left to shrink").isFalse();
    }

    private static void process(TransactionSize size, int records) {
        size.begun();
        for (int record = 0; record < records; record++) {
            size.taken();
        }
    }

    /** Begins a transaction, and returns how many records it takes. */
    private static int fill(TransactionSize size) {
        size.begun();
        int records = 0;
        for (; !size.isFull() && records < 100_000; records++) {
            size.taken();
        }
        return records;
    }

    private void commit(TransactionSize size, long durationMs) {
        size.commitStarted();
        size.sealed();
        nowMs += durationMs;
        size.committed();
    }

    private static boolean timeOutInCommit(TransactionSize size, int records) {
        process(size, records);
        size.commitStarted();
        size.sealed();
        boolean differs = size.shrink();
        size.rewound();
        return differs;
    }
}
