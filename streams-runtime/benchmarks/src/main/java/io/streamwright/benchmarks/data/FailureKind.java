package io.streamwright.benchmarks.data;

import java.util.Locale;

/** The failures that user code causes in {@link Pipeline#COPY_AND_COUNT}. */
public enum FailureKind {
    NONE("no failure"),
    TASK("one of four tasks fails, at most every " + FailingStep.TASK_INTERVAL_SECONDS + " s"),
    STEP("1 % of the records are skipped, scope step"),
    RECORD("1 % of the records are skipped, scope record");

    private final String description;

    FailureKind(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    public boolean skipsRecords() {
        return this == STEP || this == RECORD;
    }

    /** Returns whether a record of {@link Amounts} fails each time that it is processed. */
    boolean rejects(long amount) {
        return skipsRecords() && amount % 100 == 0;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
