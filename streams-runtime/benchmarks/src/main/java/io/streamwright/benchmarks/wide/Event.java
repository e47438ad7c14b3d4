package io.streamwright.benchmarks.wide;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Draws;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One input record. Its value is its position in the backlog, and there is one record in each millisecond.
 *
 * @param isRight whether it is in the second topic
 */
public record Event(long key, long value, boolean isRight) {
    private static final byte[] NOISE = noise();

    public Event(long key, long value) {
        this(key, value, false);
    }

    private static byte[] noise() {
        byte[] noise = new byte[1 << 20];
        new SplittableRandom(0).nextBytes(noise);
        return noise;
    }

    public long timeMs() {
        return Dataset.START_MS + value;
    }

    /** Returns bytes that begin with a number, and do not compress. */
    public static byte[] padded(long number, int sizeBytes) {
        return ByteBuffer.allocate(sizeBytes)
                .putLong(number)
                .put(NOISE, Draws.below(NOISE.length - sizeBytes, number), sizeBytes - Long.BYTES)
                .array();
    }

    public static long sum(List<Event> events) {
        return events.stream().mapToLong(Event::value).sum();
    }

    /** Returns the events with a timestamp in a range, including both ends. */
    public static List<Event> between(List<Event> events, long firstMs, long lastMs) {
        return events.stream()
                .filter(event -> firstMs <= event.timeMs() && event.timeMs() <= lastMs)
                .toList();
    }

    public static List<Event> lefts(List<Event> events) {
        return events.stream().filter(event -> !event.isRight).toList();
    }

    public static List<Event> rights(List<Event> events) {
        return events.stream().filter(Event::isRight).toList();
    }
}
