package io.streamwright.log;

/**
 * Options of a {@link LogReader}.
 *
 * @param purpose the reader's role, for which a log may have separate settings
 * @param maxPollRecords approximate maximum number of records per poll; batches are not split
 * @param maxPollBytes approximate maximum number of bytes per poll
 */
public record ReaderOptions(Purpose purpose, int maxPollRecords, int maxPollBytes) {

    /** The defaults for reading input: 10,000 records and 8 MiB per poll. */
    public static final ReaderOptions DEFAULT = new ReaderOptions(Purpose.INPUT, 10_000, 8 << 20);

    /** The role of a reader. */
    public enum Purpose {
        /** Reads source and repartition topics for processing. */
        INPUT,
        /** Restores stores from their changelogs. */
        RESTORE,
        /** Updates global tables and stores. */
        GLOBAL
    }

    /** Creates options for an input reader. */
    public ReaderOptions(int maxPollRecords, int maxPollBytes) {
        this(Purpose.INPUT, maxPollRecords, maxPollBytes);
    }

    public ReaderOptions {
        if (maxPollRecords < 1 || maxPollBytes < 1) {
            throw new IllegalArgumentException("a reader needs positive limits: maxPollRecords=" + maxPollRecords
                    + " maxPollBytes=" + maxPollBytes);
        }
    }

    /** Returns the same limits for another purpose. */
    public ReaderOptions with(Purpose newPurpose) {
        return new ReaderOptions(newPurpose, maxPollRecords, maxPollBytes);
    }
}
