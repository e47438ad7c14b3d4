package io.streamwright.log.client;

/**
 * Options of a {@link LogReader}.
 *
 * @param purpose the reader's role, for which a log may have separate settings
 * @param maxPollRecords approximate maximum number of records per poll; batches are not split
 * @param maxPollBytes approximate maximum number of bytes per poll, after decompression; a small heap lowers it
 */
public record ReaderOptions(Purpose purpose, int maxPollRecords, int maxPollBytes) {

    /** The defaults for reading input: 10,000 records and 8 MiB per poll. */
    public static final ReaderOptions DEFAULT = new ReaderOptions(Purpose.INPUT, 10_000, 8 << 20);

    /** What a consumer is used for, like the main, restore and global consumers of Kafka Streams. */
    public enum Purpose {
        /** Reads source and repartition topics for processing. */
        INPUT,
        /** Restores stores from their changelogs. */
        RESTORE,
        /** Updates global tables and stores. */
        GLOBAL
    }

    /** Creates options for a consumer of source and repartition topics, with the given approximate limits per poll. */
    public ReaderOptions(int maxPollRecords, int maxPollBytes) {
        this(Purpose.INPUT, maxPollRecords, maxPollBytes);
    }

    public ReaderOptions {
        if (maxPollRecords < 1 || maxPollBytes < 1) {
            throw new IllegalArgumentException("a reader needs positive limits: maxPollRecords=" + maxPollRecords
                    + " maxPollBytes=" + maxPollBytes);
        }
    }

    /** Returns a copy with the same poll limits for another consumer role: input, restore or global. */
    public ReaderOptions with(Purpose newPurpose) {
        return new ReaderOptions(newPurpose, maxPollRecords, maxPollBytes);
    }
}
