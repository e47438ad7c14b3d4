package io.streamwright.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransactionSizeTest {

    @Test
    void limit_shrinksAfterATimeout_andGrowsWithEachFullCommit() {
        TransactionSize size = new TransactionSize();
        assertThat(timeOutInCommit(size, 800)).isTrue();

        assertThat(fill(size)).isEqualTo(100);

        size.sealed();
        size.committed();

        assertThat(fill(size)).isEqualTo(126);
    }

    @Test
    void timeoutBeforeTheCommit_limitsNothing() {
        TransactionSize size = new TransactionSize();
        process(size, 800);

        assertThat(size.shrink()).isFalse();
        assertThat(size.isFull()).isFalse();
    }

    @Test
    void repeatedTimeouts_endAtOneRecord() {
        TransactionSize size = new TransactionSize();

        assertThat(timeOutInCommit(size, 80_000)).isTrue();
        assertThat(timeOutInCommit(size, 10_000)).isTrue();
        assertThat(fill(size)).isEqualTo(16);
        size.rewound();

        assertThat(timeOutInCommit(size, 1)).as("nothing is left to shrink").isFalse();
    }

    private static void process(TransactionSize size, int records) {

        for (int record = 0; record < records; record++) {
            size.taken();
        }
    }

    /** Fills a transaction, and returns how many records it takes. */
    private static int fill(TransactionSize size) {

        int records = 0;
        for (; !size.isFull() && records < 100_000; records++) {
            size.taken();
        }
        return records;
    }

    private static boolean timeOutInCommit(TransactionSize size, int records) {
        process(size, records);

        size.sealed();
        boolean differs = size.shrink();
        size.rewound();
        return differs;
    }
}
