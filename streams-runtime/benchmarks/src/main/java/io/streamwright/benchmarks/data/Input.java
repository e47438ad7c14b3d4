package io.streamwright.benchmarks.data;

/**
 * Identifies a generated input. Trials with equal {@link #content} share their Kafka topics.
 *
 * @param keys the number of keys of a sum or the ledger; the other pipelines ignore it
 * @param rate the ledger's records per second; the other pipelines ignore it
 */
public record Input(Pipeline pipeline, int records, int partitions, int keys, int rate) {
    public Input(Pipeline pipeline, int records, int partitions, int keys) {
        this(pipeline, records, partitions, keys, 0);
    }

    public Dataset dataset() {
        return switch (pipeline) {
            case PASS_THROUGH, SLOW_CALLS, FAST_CALLS -> new Payloads(records, partitions);
            case GLOBAL_TABLE -> new LookedUpPayloads(new Payloads(records, partitions));
            case WORD_COUNT -> new Lines(records);
            case SUM, WIDE_SUM, SCATTERED, LARGE_ROWS, COPY_AND_COUNT -> amounts();
            case CDC -> new Shop(records);
            case JOIN -> new Events(records, partitions);
            case JSON -> new Orders(records, partitions);
            case Q5, Q7, Q8, Q11, Q17, Q19, UNIQUE_KEYS, LARGE_JOIN, LARGE_SESSIONS -> nexmark();
            case LEDGER -> payments();
            case ROWS -> throw new IllegalStateException("rows are written to a changelog, and are no input");
        };
    }

    /** Returns the dataset of a query of Nexmark. */
    public Nexmark nexmark() {
        return new Nexmark(pipeline, records);
    }

    /** Returns the same value for all inputs that consist of the same records. */
    public Input content() {
        return switch (pipeline) {
            case Q7, Q11, Q17, Q19, UNIQUE_KEYS, LARGE_SESSIONS -> new Input(Pipeline.Q5, records, partitions, keys);
            case LARGE_JOIN -> new Input(Pipeline.Q8, records, partitions, keys);
            default -> this;
        };
    }

    /** Returns the dataset of the ledger. */
    public Payments payments() {
        return new Payments(records, keys, rate);
    }

    /** Returns the dataset of a sum. */
    public Amounts amounts() {
        return new Amounts(records, partitions, keys, pipeline);
    }

    public Input withRecords(int count) {
        return new Input(pipeline, count, partitions, keys, rate);
    }

    /** Scales the number of records. The number of keys shrinks only if the records are too few to visit them all. */
    public Input scaled(int percent) {
        int count = records / 100 * percent;
        return new Input(pipeline, count, partitions, Math.min(keys, count / 2), rate);
    }
}
