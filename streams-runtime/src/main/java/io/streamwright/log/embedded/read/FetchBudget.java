package io.streamwright.log.embedded.read;

/** The records and bytes that one poll may still return. Confined to the reader. */
final class FetchBudget {
    private int records;
    private long bytes;

    FetchBudget(int records, long bytes) {
        this.records = records;
        this.bytes = bytes;
    }

    /** Deducts a whole batch, even if it exceeds the budget. */
    void spend(int batchRecords, int batchBytes) {
        records -= batchRecords;
        bytes -= batchBytes;
    }

    boolean isSpent() {
        return records <= 0 || bytes <= 0;
    }
}
