package io.streamwright.runtime.topics;

import com.google.common.math.LongMath;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for changes of topics and partitions: at an interval, and when a topic turns out to be missing.
 *
 * <p>Confined to its thread, except for {@link #errorOccurred} and {@link #close}.
 */
public final class TopicWatcher implements SteppedLoop, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicWatcher.class);

    /**
     * The shortest interval between checks for new topics and partitions. Used for the embedded log, whose metadata is
     * in this process.
     */
    public static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /** The least time between two checks that errors cause, since every retry repeats its error. */
    private static final long ERROR_INTERVAL_MS = 1_000;

    private final long intervalMs;
    private final Clock clock;
    private final Runnable check;
    private final Consumer<RuntimeException> onFailure;
    private final Signal signal = new Signal();
    private long checkedMs;

    // Volatile: set by other threads.
    private volatile boolean hasMissingTopic;
    private volatile boolean isClosed;

    /**
     * Creates a loop that runs {@code check} once per {@code interval}.
     *
     * @param check looks for topic changes; if it throws a Kafka {@code ApiException}, it runs again at the next
     *     interval
     * @param onFailure receives any other failure, which ends the loop
     */
    public TopicWatcher(Duration interval, Clock clock, Runnable check, Consumer<RuntimeException> onFailure) {
        this.intervalMs = interval.toMillis();
        this.clock = clock;
        this.check = check;
        this.onFailure = onFailure;
        this.checkedMs = clock.monotonicMs();
    }

    /** Returns the lowest {@code metadata.max.age.ms} of the application's clients, but at least {@link #MIN_INTERVAL}. */
    public static Duration metadataMaxAge(StreamsConfig config) {
        String name = StreamsConfig.METADATA_MAX_AGE_CONFIG;
        long ageMs = Stream.of(
                        StreamsConfig.CONSUMER_PREFIX,
                        StreamsConfig.MAIN_CONSUMER_PREFIX,
                        StreamsConfig.GLOBAL_CONSUMER_PREFIX,
                        StreamsConfig.PRODUCER_PREFIX,
                        StreamsConfig.ADMIN_CLIENT_PREFIX)
                .flatMap(prefix -> Stream.ofNullable(config.originals().get(prefix + name)))
                .mapToLong(value -> (Long) ConfigDef.parseType(name, value, ConfigDef.Type.LONG))
                .reduce(config.getLong(name), Math::min);
        return Duration.ofMillis(Math.max(MIN_INTERVAL.toMillis(), ageMs));
    }

    public void start(Loops loops) {
        loops.start("topics", this, signal);
    }

    /** Brings the next check forward if the error is about a missing topic. */
    public void errorOccurred(Throwable error) {
        if (error instanceof UnknownTopicOrPartitionException) {
            hasMissingTopic = true;
            signal.raise();
        }
    }

    @Override
    public long step(long nowMs) {
        if (nowMs < dueMs()) {
            return dueMs();
        }
        hasMissingTopic = false;
        try {
            check.run();
        } catch (ApiException failure) {
            LOG.warn("cannot check for new topics and partitions, will retry: {}", failure.toString());
        } catch (Throwable failure) {
            if (isClosed) {
                LOG.debug("the last topic check failed during shutdown", failure);
            } else {
                onFailure.accept(new StreamsException("cannot follow changes of topics: " + failure, failure));
            }
            return ENDED;
        }
        checkedMs = clock.monotonicMs();
        return dueMs();
    }

    private long dueMs() {
        return LongMath.saturatedAdd(checkedMs, hasMissingTopic ? Math.min(ERROR_INTERVAL_MS, intervalMs) : intervalMs);
    }

    /** Reports no further failure. A lookup that is still blocked ends when the log client is closed. */
    @Override
    public void close() {
        isClosed = true;
    }
}
