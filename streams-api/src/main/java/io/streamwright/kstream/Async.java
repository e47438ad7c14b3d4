package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The options of an asynchronous operator, such as {@link KStream#mapValuesAsync(AsyncMapper, Async)}. Immutable. This is a
 * Streamwright extension.
 *
 * <p>When a task rewinds to skip a record, the other records keep their running calls, results, attempts and backoffs.
 * A call is repeated in two cases, together with the later calls of its key:
 *
 * <ul>
 *   <li>Its record was not committed, and has another key or value after the rewind.
 *   <li>Its result was forwarded but not committed, and is neither a string nor a boxed primitive. Your code may have
 *       changed that object.
 * </ul>
 *
 * @param <K> the key of the operator's input
 * @param <V> the value of the operator's input
 */
public final class Async<K extends @Nullable Object, V extends @Nullable Object>
        implements NamedOperation<Async<K, V>> {
    /** Longer durations would overflow as nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    // Assigned only before an instance is returned.
    private @Nullable String name;
    private final @Nullable Serde<K> keySerde;
    private final @Nullable Serde<V> valueSerde;
    private int concurrency = 100;
    private double callsPerSecond = Double.POSITIVE_INFINITY;
    private int maxPending = 100_000;
    private Duration timeout = Duration.ofMinutes(2);
    private int maxAttempts = Integer.MAX_VALUE;
    private Duration firstBackoff = Duration.ofMillis(100);
    private Duration maxBackoff = Duration.ofSeconds(10);
    private boolean hasIdempotencyKey = true;

    private Async(@Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
    }

    /**
     * Returns the default options, with the serdes in which records are stored until their call has ended. A null serde
     * selects that of the stream, or else the configured default.
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Async<K, V> with(
            @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Async<>(keySerde, valueSerde);
    }

    /** Returns the default options with a name; see {@link #withName}. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Async<K, V> as(String name) {
        return new Async<K, V>(null, null).withName(name);
    }

    /** Names the operator, and its store {@code <name>-pending}, so that changes of the topology do not rename them. */
    @Override
    public Async<K, V> withName(String newName) {
        Named.as(requireNonNull(newName, "name cannot be null"));
        return changed(copy -> copy.name = newName);
    }

    /** Sets how many calls the operator has in flight at most, over all tasks of an instance. The default is 100. */
    public Async<K, V> withConcurrency(int calls) {
        require(calls >= 1, "the concurrency must be at least 1", calls);
        return changed(copy -> copy.concurrency = calls);
    }

    /** Sets how many calls the operator starts per second at most, retries included, over all tasks of an instance. */
    public Async<K, V> withRate(double perSecond) {
        require(perSecond >= 1e-6, "the rate must be at least 0.000001 calls per second", perSecond);
        return changed(copy -> copy.callsPerSecond = perSecond);
    }

    /**
     * Sets how many records may wait for a result, divided among the tasks of an instance. A task that has its share takes
     * no more input. The default is 100,000.
     *
     * <p>All records of one {@code flatMap}, punctuation or closing of windows are accepted, even beyond the limit. Of
     * a record that is still pending at a commit, only the key stays on the heap.
     */
    public Async<K, V> withMaxPending(int records) {
        require(records >= 1, "the number of pending records must be at least 1", records);
        return changed(copy -> copy.maxPending = records);
    }

    /**
     * Sets the time after which an attempt is cancelled and repeated. The default is 2 minutes. An attempt that cannot be
     * cancelled counts towards the concurrency until it ends. A future that several calls have returned is not cancelled.
     */
    public Async<K, V> withTimeout(Duration attempt) {
        requireDuration("the timeout", attempt);
        return changed(copy -> copy.timeout = attempt);
    }

    /**
     * Sets after how many attempts a timeout or a retriable error goes to the processing exception handler. By default
     * there is no limit, so that an outage costs no record. A failure of the network also goes there once it has lasted for 30 s while
     * other calls succeed.
     */
    public Async<K, V> withMaxAttempts(int attempts) {
        require(attempts >= 1, "the number of attempts must be at least 1", attempts);
        return changed(copy -> copy.maxAttempts = attempts);
    }

    /** Sets the wait before a call is repeated, which doubles with each attempt. The default is from 100 ms to 10 s. */
    public Async<K, V> withBackoff(Duration first, Duration longest) {
        requireDuration("the first backoff", first);
        requireDuration("the longest backoff", longest);
        require(first.compareTo(longest) <= 0, "the first backoff must not exceed " + longest, first);
        return changed(copy -> {
            copy.firstBackoff = first;
            copy.maxBackoff = longest;
        });
    }

    /**
     * Declares that a function that gets an {@link AsyncCall} does not read its idempotency key. Its calls then start at
     * once, like those of a function with two parameters, instead of after the commit of their records.
     */
    public Async<K, V> withoutIdempotencyKey() {
        return changed(copy -> copy.hasIdempotencyKey = false);
    }

    /** Returns false after {@link #withoutIdempotencyKey}. */
    public boolean hasIdempotencyKey() {
        return hasIdempotencyKey;
    }

    /** Returns the operator's name; null if one is generated. */
    public @Nullable String name() {
        return name;
    }

    /** Returns the key serde; null if none was given. */
    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    /** Returns the value serde; null if none was given. */
    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    /** Returns the value of {@link #withConcurrency}. */
    public int concurrency() {
        return concurrency;
    }

    /** Returns the value of {@link #withRate}; infinite by default. */
    public double rate() {
        return callsPerSecond;
    }

    /** Returns the value of {@link #withMaxPending}. */
    public int maxPending() {
        return maxPending;
    }

    /** Returns the value of {@link #withTimeout}. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns the value of {@link #withMaxAttempts}. */
    public int maxAttempts() {
        return maxAttempts;
    }

    /** Returns the wait after the given number of failed attempts, from 1. */
    public Duration backoff(int attempts) {
        double nanos = Math.scalb((double) firstBackoff.toNanos(), Math.min(attempts - 1, Long.SIZE));
        return nanos < (double) maxBackoff.toNanos() ? Duration.ofNanos((long) nanos) : maxBackoff;
    }

    private Async<K, V> changed(Consumer<Async<K, V>> change) {
        Async<K, V> copy = new Async<>(keySerde, valueSerde);
        copy.name = name;
        copy.concurrency = concurrency;
        copy.callsPerSecond = callsPerSecond;
        copy.maxPending = maxPending;
        copy.timeout = timeout;
        copy.maxAttempts = maxAttempts;
        copy.firstBackoff = firstBackoff;
        copy.maxBackoff = maxBackoff;
        copy.hasIdempotencyKey = hasIdempotencyKey;
        change.accept(copy);
        return copy;
    }

    private static void requireDuration(String what, Duration value) {
        requireNonNull(value, what + " cannot be null");
        require(
                value.compareTo(LONGEST) <= 0 && value.toMillis() >= 1,
                what + " must be from 1 ms to 100 years",
                value);
    }

    private static void require(boolean holds, String rule, Object given) {
        if (!holds) {
            throw new IllegalArgumentException(rule + ", but is " + given);
        }
    }
}
