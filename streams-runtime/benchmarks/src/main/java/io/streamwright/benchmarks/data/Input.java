package io.streamwright.benchmarks.data;

/**
 * Identifies a generated input. Trials with equal inputs share their Kafka topics.
 *
 * @param keys the number of keys of a sum; the other pipelines ignore it
 */
public record Input(Pipeline pipeline, int records, int partitions, int keys) {
    public Dataset dataset() {
        return switch (pipeline) {
            case PASS_THROUGH -> new Payloads(records, partitions);
            case WORD_COUNT -> new Lines(records);
            case SUM, WIDE_SUM -> amounts();
            case JOIN -> new Events(records, partitions);
            case JSON -> new Orders(records, partitions);
        };
    }

    /** Returns the dataset of a sum. */
    public Amounts amounts() {
        return new Amounts(records, partitions, keys, pipeline == Pipeline.WIDE_SUM);
    }

    public Input withRecords(int count) {
        return new Input(pipeline, count, partitions, keys);
    }

    /** Scales the number of records. The number of keys shrinks only if the records are too few to visit them all. */
    public Input scaled(int percent) {
        int count = records / 100 * percent;
        return new Input(pipeline, count, partitions, Math.min(keys, count / 2));
    }
}
