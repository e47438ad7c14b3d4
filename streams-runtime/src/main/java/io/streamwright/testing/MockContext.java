package io.streamwright.testing;

import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetrics;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.processor.CommitCallback;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.To;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.settings.RawSettings;
import io.streamwright.settings.Strictness;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The base class of {@code MockProcessorContext} and {@code LegacyMockProcessorContext}, which holds the configuration,
 * the stores and the current record's metadata. Not thread-safe.
 */
public abstract class MockContext implements ProcessorContext {

    private final StreamsConfig config;
    private final TaskId taskId;
    private final StreamsMetrics metrics;
    private final StoreContext storeContext = new StoreContext();
    private final Map<String, StateStore> stores = new HashMap<>();

    private @Nullable File stateDir;
    private @Nullable String topic;
    private @Nullable Integer partition;
    private @Nullable Long offset;
    private @Nullable Long timestamp;
    private Headers headers = new RecordHeaders();
    private @Nullable Long systemTimeMs;
    private @Nullable Long streamTimeMs;
    private boolean committed;

    /** Not for other subclasses; the replacement jar has the two mock contexts in different packages. */
    @SuppressWarnings("this-escape") // applicationId() reads only the config, which is set
    protected MockContext(Properties config, TaskId taskId, @Nullable File stateDir) {
        Properties completed = new Properties();
        completed.put(StreamsConfig.APPLICATION_ID_CONFIG, "mock-processor-context");
        completed.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "memory:mock-processor-context");
        RawSettings.of(config).forEach(completed::put);
        this.config = new StreamsConfig(completed);
        this.taskId = taskId;
        this.stateDir = stateDir;
        this.metrics = new AppMetrics(applicationId(), this.config.metricConfig(), List.of(), false);
    }

    @Override
    public String applicationId() {
        return config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
    }

    @Override
    public TaskId taskId() {
        return taskId;
    }

    @Override
    public StreamsMetrics metrics() {
        return metrics;
    }

    /** Returns the topic, partition and offset of the current record; empty until the test has set all three. */
    public Optional<RecordMetadata> recordMetadata() {
        return topic == null || partition == null || offset == null
                ? Optional.empty()
                : Optional.of(new Source(topic, partition, offset));
    }

    @Override
    public String topic() {
        return required(topic, "The topic must be set before use via setRecordMetadata().");
    }

    @Override
    public int partition() {
        return required(partition, "The partition must be set before use via setRecordMetadata().");
    }

    @Override
    public long offset() {
        return required(offset, "The offset must be set before use via setRecordMetadata().");
    }

    @Override
    public long timestamp() {
        return required(timestamp, "The timestamp must be set before use via setRecordMetadata().");
    }

    @Override
    public Headers headers() {
        return headers;
    }

    @Override
    public void register(StateStore store, StateRestoreCallback restoreCallback) {
        addStateStore(store);
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value) {
        forward(key, value, To.all());
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to) {
        var target = new Target(to);
        capture(key, value, target.timestampOr(timestamp == null ? -1 : timestamp), target.childName());
    }

    /** Records a forwarded key and value; the timestamp is -1 if none is known. */
    protected abstract void capture(
            @Nullable Object key, @Nullable Object value, long timestampMs, @Nullable String childName);

    @Override
    public Serde<?> keySerde() {
        return given(config.defaultKeySerde(), StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG);
    }

    @Override
    public Serde<?> valueSerde() {
        return given(config.defaultValueSerde(), StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG);
    }

    private static Serde<?> given(@Nullable Serde<?> serde, String setting) {
        if (serde == null) {
            throw new ConfigException("there is no default serde: name one, or set " + setting);
        }
        return serde;
    }

    /**
     * Returns the directory for persistent stores.
     *
     * @throws NullPointerException if none was given
     */
    @Override
    @SuppressWarnings("NullAway") // null in the older mock context of Kafka Streams
    public File stateDir() {
        if (stateDir == null) {
            Strictness strictness =
                    this instanceof ProcessingContext ? Strictness.STRICT : Strictness.of(config.originals());
            strictness.reject(new NullPointerException(
                    "The stateDir constructor argument was needed (probably for a state store) but not supplied."));
        }
        return stateDir;
    }

    /** Returns a store that was {@linkplain #addStateStore added}; null if there is none of that name. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"
    }) // the signature is Kafka Streams', which gives null
    public <S extends StateStore> S getStateStore(String name) {
        return (S) stores.get(name);
    }

    @Override
    public void commit() {
        committed = true;
    }

    @Override
    public Map<String, Object> appConfigs() {
        Map<String, Object> all = new HashMap<>(config.values());
        all.putAll(config.originals());
        return all;
    }

    @Override
    public Map<String, Object> appConfigsWithPrefix(String prefix) {
        return config.originalsWithPrefix(prefix);
    }

    /** Returns the time given to {@link #setCurrentSystemTimeMs}, which must be called first. */
    @Override
    public long currentSystemTimeMs() {
        return required(systemTimeMs, "System time must be set before use via setCurrentSystemTimeMs().");
    }

    /** Returns the time given to {@link #setCurrentStreamTimeMs}, which must be called first. */
    @Override
    public long currentStreamTimeMs() {
        return required(streamTimeMs, "Stream time must be set before use via setCurrentStreamTimeMs().");
    }

    private static <T> T required(@Nullable T value, String message) {
        if (value == null) {
            throw new IllegalStateException(message);
        }
        return value;
    }

    /** Sets the topic, partition and offset of the current record. */
    public void setRecordMetadata(String topic, int partition, long offset) {
        this.topic = topic;
        this.partition = partition;
        this.offset = offset;
    }

    /** Sets all metadata of the current record. */
    public void setRecordMetadata(String topic, int partition, long offset, Headers headers, long timestamp) {
        setRecordMetadata(topic, partition, offset);
        this.headers = headers;
        this.timestamp = timestamp;
    }

    /** Sets the topic of the current record. */
    public void setTopic(String topic) {
        this.topic = topic;
    }

    /** Sets the partition of the current record. */
    public void setPartition(int partition) {
        this.partition = partition;
    }

    /** Sets the offset of the current record. */
    public void setOffset(long offset) {
        this.offset = offset;
    }

    /** Sets the headers of the current record. */
    public void setHeaders(Headers headers) {
        this.headers = headers;
    }

    /** Sets the timestamp of the current record. */
    public void setRecordTimestamp(long timestamp) {
        this.timestamp = timestamp;
    }

    /** Sets the wall clock, in milliseconds since the epoch. */
    public void setCurrentSystemTimeMs(long currentSystemTimeMs) {
        systemTimeMs = currentSystemTimeMs;
    }

    /** Sets stream time, in milliseconds since the epoch. */
    public void setCurrentStreamTimeMs(long currentStreamTimeMs) {
        streamTimeMs = currentStreamTimeMs;
    }

    /** Makes an initialized store available to the processor. */
    public <S extends StateStore> void addStateStore(S store) {
        stores.put(store.name(), store);
    }

    /** Returns the context to pass to a store's {@code init} method. */
    public StateStoreContext getStateStoreContext() {
        return storeContext;
    }

    /** Returns whether the processor has requested a commit since the last {@link #resetCommit}. */
    public boolean committed() {
        return committed;
    }

    /** Resets {@link #committed()} to false. */
    public void resetCommit() {
        committed = false;
    }

    private record Source(String topic, int partition, long offset) implements RecordMetadata {}

    private final class StoreContext implements StateStoreContext {
        @Override
        public String applicationId() {
            return MockContext.this.applicationId();
        }

        @Override
        public TaskId taskId() {
            return taskId;
        }

        @Override
        public Optional<RecordMetadata> recordMetadata() {
            return MockContext.this.recordMetadata();
        }

        @Override
        public Serde<?> keySerde() {
            return MockContext.this.keySerde();
        }

        @Override
        public Serde<?> valueSerde() {
            return MockContext.this.valueSerde();
        }

        @Override
        public StreamsMetrics metrics() {
            return metrics;
        }

        /**
         * Returns the mock context's state directory. If none was given, creates a temporary one, which is deleted at
         * JVM exit if it is still empty.
         */
        @Override
        public File stateDir() {
            File directory = stateDir;
            if (directory == null) {
                try {
                    directory =
                            Files.createTempDirectory("mock-processor-context-").toFile();
                } catch (IOException e) {
                    throw new UncheckedIOException("no directory for a store", e);
                }
                directory.deleteOnExit();
                stateDir = directory;
            }
            return directory;
        }

        @Override
        public void register(StateStore store, StateRestoreCallback restoreCallback) {
            addStateStore(store);
        }

        @Override
        public void register(StateStore store, StateRestoreCallback restoreCallback, CommitCallback commitCallback) {
            addStateStore(store);
        }

        @Override
        public void logChange(byte[] key, byte @Nullable [] value) {
            // A mock has no changelog.
        }

        @Override
        public Map<String, Object> appConfigs() {
            return MockContext.this.appConfigs();
        }

        @Override
        public Map<String, Object> appConfigsWithPrefix(String prefix) {
            return MockContext.this.appConfigsWithPrefix(prefix);
        }
    }
    /** Exposes the protected fields of {@link To}. */
    private static final class Target extends To {
        Target(To to) {
            super(to);
        }

        @Nullable
        String childName() {
            return childName;
        }

        long timestampOr(long fallback) {
            return timestamp == -1 ? fallback : timestamp;
        }
    }
}
