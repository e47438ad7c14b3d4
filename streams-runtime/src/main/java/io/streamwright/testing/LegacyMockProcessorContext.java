package io.streamwright.testing;

import io.streamwright.KeyValue;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.TaskId;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A context for unit testing a transformer: Kafka Streams' {@code processor.MockProcessorContext}. Not thread-safe.
 *
 * @deprecated use {@link MockProcessorContext}
 */
@Deprecated
public class LegacyMockProcessorContext extends MockContext {

    private final List<CapturedForward> forwarded = new ArrayList<>();
    private final List<CapturedPunctuator> punctuators = new ArrayList<>();

    /** Creates a context for task {@code 0_0} with the default configuration. */
    public LegacyMockProcessorContext() {
        this(new Properties());
    }

    /** Creates a context for task {@code 0_0}. */
    public LegacyMockProcessorContext(Properties config) {
        this(config, new TaskId(0, 0), null);
    }

    /** Creates a context for a task; the state directory may be null. */
    public LegacyMockProcessorContext(Properties config, TaskId taskId, @Nullable File stateDir) {
        super(config, taskId, stateDir);
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        return schedule(null, interval, type, callback);
    }

    @Override
    public Cancellable schedule(
            @Nullable Instant startTime, Duration interval, PunctuationType type, Punctuator callback) {
        if (interval.toMillis() < 1) {
            throw new IllegalArgumentException("the punctuation interval must be at least 1 ms, got " + interval);
        }
        var captured = new CapturedPunctuator(startTime, interval, type, callback);
        punctuators.add(captured);
        return captured::cancel;
    }

    /** Returns the scheduled punctuators, which never fire automatically. */
    public List<CapturedPunctuator> scheduledPunctuators() {
        return new ArrayList<>(punctuators);
    }

    @Override
    protected void capture(@Nullable Object key, @Nullable Object value, long timestampMs, @Nullable String childName) {
        forwarded.add(new CapturedForward(
                new KeyValue<@Nullable Object, @Nullable Object>(key, value), childName, timestampMs, headers()));
    }

    /** Returns the records forwarded since the last {@link #resetForwards}, in order. */
    public List<CapturedForward> forwarded() {
        return new ArrayList<>(forwarded);
    }

    /** Returns the records forwarded to the named child, including those forwarded to all children. */
    public List<CapturedForward> forwarded(String childName) {
        List<CapturedForward> received = forwarded();
        received.removeIf(capture -> capture.childName() != null && !childName.equals(capture.childName()));
        return received;
    }

    /** Clears the captured records. */
    public void resetForwards() {
        forwarded.clear();
    }

    /** A forwarded record; the child name is null if it went to all children. */
    @SuppressWarnings("rawtypes") // ported tests assign the raw KeyValue to typed variables
    public record CapturedForward(
            KeyValue keyValue, @Nullable String childName, long timestamp, Headers headers) {}

    /** A punctuator and its schedule. */
    public static final class CapturedPunctuator extends MockProcessorContext.CapturedPunctuator {
        private CapturedPunctuator(
                @Nullable Instant startTime, Duration interval, PunctuationType type, Punctuator punctuator) {
            super(startTime, interval, type, punctuator);
        }
    }
}
