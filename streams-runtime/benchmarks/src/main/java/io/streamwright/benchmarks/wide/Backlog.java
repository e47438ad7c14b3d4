package io.streamwright.benchmarks.wide;

import static com.google.common.base.Preconditions.checkArgument;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Draws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * The input of a row at one size. Keys are drawn at random, and each has ten records on average. Rows give their windows in multiples of
 * {@link #gapMs}, so the state grows with the size, and the results per record stay the same.
 *
 * @param records a multiple of 1,000
 */
public record Backlog(Shape shape, int records) {
    private static final int STEP = 1_000;
    private static final int RECORDS_PER_KEY = 10;
    private static final int LARGE_BYTES = 10_000;
    private static final int HEADER_COUNT = 4;
    private static final int HEADER_BYTES = 16;

    public Backlog {
        checkArgument(records > 0 && records % STEP == 0, "%s records are no multiple of %s", records, STEP);
    }

    public Backlog scaled(double factor) {
        return new Backlog(shape, STEP * (int) Math.max(1, Math.round(factor * records / STEP)));
    }

    public int partitions() {
        return shape == Shape.MANY_PARTITIONS ? records / STEP : 2;
    }

    public int keys() {
        return records / RECORDS_PER_KEY;
    }

    /** Returns the mean time between two records of a key. */
    public long gapMs() {
        return keys();
    }

    public Duration gaps(int count) {
        return Duration.ofMillis(count * gapMs());
    }

    /** Returns the first timestamp after those of the {@link #events}. */
    public long endMs() {
        return Dataset.START_MS + records;
    }

    /** Returns the records in the order of their timestamps. */
    public List<Event> events() {
        return LongStream.range(0, records).mapToObj(this::event).toList();
    }

    private Event event(long index) {
        return new Event(Draws.below(keys(), index), index, shape.topics > 1 && index % 2 == 1);
    }

    /** Returns the last timestamp in the partition of an event. */
    public long streamTimeMs(Event event) {
        long index = records - 1L;
        while (partitionOf(event(index)) != partitionOf(event)) {
            index--;
        }
        return event(index).timeMs();
    }

    /** Returns the records that follow a backlog of shape {@link Shape#CLOSED_LATER}: a much later pair in each partition. */
    public List<Event> closingEvents() {
        List<Event> closing = new ArrayList<>();
        for (long key = keys(); shape == Shape.CLOSED_LATER && closing.size() < 2 * partitions(); key++) {
            if (Draws.partitionOf(key, partitions()) == closing.size() / 2) {
                closing.add(new Event(key, 2L * records, false));
                closing.add(new Event(key, 2L * records + 1, true));
            }
        }
        return closing;
    }

    public int partitionOf(Event event) {
        return Draws.partitionOf(event.key(), partitions());
    }

    public byte[] valueOf(Event event) {
        return Event.padded(event.value(), shape == Shape.LARGE_VALUES ? LARGE_BYTES : Long.BYTES);
    }

    public Headers headersOf(Event event) {
        Headers headers = new RecordHeaders();
        for (int index = 0; shape == Shape.HEADERS && index < HEADER_COUNT; index++) {
            headers.add("header-" + index, Event.padded(event.value() + index, HEADER_BYTES));
        }
        return headers;
    }

    /** The topics and records of a backlog. Unless stated otherwise, there is one topic, and keys and values are longs. */
    public enum Shape {
        PLAIN(1),
        /** The records alternate between a left and a right topic. */
        TWO_TOPICS(2),
        /** The same, but the right topic feeds a global table, so its offsets are not committed. */
        GLOBAL_RIGHT(2),
        /**
         * Two topics that each cell has to itself. After the backlog and a pause, they get the {@link #closingEvents}. Kafka Streams emits the
         * unmatched records of a join at most once a second, and only when a record arrives, so a backlog alone leaves some of them unemitted.
         */
        CLOSED_LATER(2),
        HEADERS(1),
        LARGE_VALUES(1),
        /** A partition for each 1,000 records. */
        MANY_PARTITIONS(1);

        private final int topics;

        Shape(int topics) {
            this.topics = topics;
        }

        public int topics() {
            return topics;
        }

        public Backlog of(int records) {
            return new Backlog(this, records);
        }
    }
}
