package io.streamwright.runtime.topics;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.LoopThread;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for new topics and partitions at an interval, on a thread of its own.
 *
 * <p>Thread-safe: the only shared state is a latch.
 */
public final class TopicWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicWatcher.class);

    /**
     * The shortest interval between checks for new topics and partitions. Used for the embedded log, whose metadata is
     * in this process.
     */
    public static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /**
     * How long {@link #close} waits for the thread. A lookup that is still blocked ends when the log client is closed
     * afterwards.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final CountDownLatch closing = new CountDownLatch(1);
    private final LoopThread thread;

    /**
     * Starts a thread that runs {@code check} once per {@code interval}.
     *
     * @param check looks for topic changes; if it throws a Kafka {@code ApiException}, it runs again at the next
     *     interval
     * @param onFailure receives any other failure, which ends the thread
     */
    public TopicWatcher(String threadName, Duration interval, Runnable check, Consumer<RuntimeException> onFailure) {
        thread = LoopThread.start(threadName, () -> run(interval, check, onFailure));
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

    private void run(Duration interval, Runnable check, Consumer<RuntimeException> onFailure) {
        try {
            while (!closing.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
                attempt(check);
            }
        } catch (Throwable failure) {
            if (closing.getCount() == 0) {
                LOG.debug("the last topic check failed during shutdown", failure);
            } else {
                onFailure.accept(new StreamsException("cannot follow changes of topics: " + failure, failure));
            }
        }
    }

    private static void attempt(Runnable check) {
        try {
            check.run();
        } catch (ApiException failure) {
            LOG.warn("cannot check for new topics and partitions, will retry: {}", failure.toString());
        }
    }

    @Override
    public void close() {
        closing.countDown();
        if (!thread.join(CLOSE_TIMEOUT)) {
            LOG.debug("a topic check is still waiting for the log");
        }
    }
}
