package io.streamwright.runtime;

import io.streamwright.AutoOffsetReset;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.loop.Jitter;
import io.streamwright.processor.FailOnInvalidTimestamp;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.status.ErrorTimeline;
import io.streamwright.settings.Dialect;
import io.streamwright.settings.RawSettings;
import io.streamwright.settings.Strictness;
import io.streamwright.task.TaskSettings;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.fault.SkipScope;
import io.streamwright.task.graph.MissingSerde;
import io.streamwright.task.time.TimeSettings;
import io.streamwright.transaction.ErrorListener;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The runtime's settings, derived from the application's configuration.
 *
 * @param configs the settings as processors see them
 * @param offsetReset the default reset policy of sources; null if none is configured
 * @param keySerde supplies the default key serde, or null if none is configured
 * @param valueSerde supplies the default value serde, or null if none is configured
 * @param extraRetentionMs for how much stream time changelogs keep the records of expired windows
 * @param task the settings of tasks, in which byte limits are totals for all tasks and other limits are per task
 */
record RuntimeSettings(
        String applicationId,
        InstanceIdentity identity,
        String logAddress,
        Map<String, Object> configs,
        Path stateDirectory,
        WorkerSettings workers,
        @Nullable AutoOffsetReset offsetReset,
        Supplier<@Nullable Serde<?>> keySerde,
        Supplier<@Nullable Serde<?>> valueSerde,
        long extraRetentionMs,
        SnapshotSettings snapshots,
        TaskSettings task) {
    private static final long DEFAULT_MAX_POLL_INTERVAL_MS = 300_000;

    private static ErrorRules errorRules(StreamsConfig config, ErrorListener listener) {
        return new ErrorRules(
                config.errorClassifier(),
                config.transactionErrorHandler(),
                config.getLong(StreamsConfig.TASK_TIMEOUT_MS_CONFIG),
                config.getInt(StreamsConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(StreamsConfig.RETRY_BACKOFF_MS_CONFIG),
                Jitter.twentyPercent(),
                listener);
    }

    /** Returns the level of the queries that name none. */
    IsolationLevel queryLevel() {
        Object given = configs.get(StreamsConfig.DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG);
        return IsolationLevel.READ_COMMITTED
                        .name()
                        .equalsIgnoreCase(String.valueOf(given).strip())
                ? IsolationLevel.READ_COMMITTED
                : IsolationLevel.READ_UNCOMMITTED;
    }

    /** Returns whether the user has given a setting to the consumers that read the input. */
    static boolean hasConsumerSetting(StreamsConfig config, String name) {
        return consumerSetting(config.originals(), name).isPresent();
    }

    /** Returns a setting of the main consumer, under the most specific prefix that it is given with. */
    static Optional<String> consumerSetting(Map<String, Object> configs, String name) {
        return Stream.of(StreamsConfig.MAIN_CONSUMER_PREFIX, StreamsConfig.CONSUMER_PREFIX, "")
                .flatMap(prefix -> Stream.ofNullable(configs.get(prefix + name)))
                .map(Object::toString)
                .findFirst();
    }

    /** Returns the time between two polls after which a worker counts as hung. */
    long maxPollIntervalMs() {
        String name = ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG;
        return consumerSetting(configs, name)
                .map(value -> (Long) ConfigDef.parseType(name, value, ConfigDef.Type.LONG))
                .orElse(DEFAULT_MAX_POLL_INTERVAL_MS);
    }

    /** Returns the settings for the global stores. */
    TaskSettings globalTask() {
        return new TaskSettings(
                task.commitIntervalMs(),
                task.transactionTimeoutMs(),
                task.uncommittedMaxBytes(),
                task.maxIdleMs(),
                task.maxBufferedRecords(),
                task.stateMemoryMaxBytes(),
                Dialect.CURRENT.extractsGlobalTimestampsByDefault() ? task.newExtractor() : FailOnInvalidTimestamp::new,
                this::globalHandlers,
                task.skipScope(),
                task.time());
    }

    @SuppressWarnings("deprecation") // the setting is deprecated in Kafka Streams, but applies
    private RecordHandlers globalHandlers() {
        RecordHandlers all = task.newHandlers().get();
        Object enabled = configs.get(StreamsConfig.PROCESSING_EXCEPTION_HANDLER_GLOBAL_ENABLED_CONFIG);
        if (!Dialect.CURRENT.failsWithGlobalStores() || Boolean.TRUE.equals(enabled)) {
            return all;
        }
        return new RecordHandlers(
                all.deserialization(),
                new DisabledForGlobalStores(),
                all.production(),
                all.classifier(),
                all.listener());
    }

    Strictness strictness() {
        return Strictness.of(configs);
    }

    RuntimeSettings with(TransactionErrorHandler handler) {
        return with(stateDirectory, workers.with(handler), task);
    }

    RuntimeSettings with(Path newStateDirectory, WorkerSettings newWorkers, TaskSettings newTask) {
        return new RuntimeSettings(
                applicationId,
                identity,
                logAddress,
                configs,
                newStateDirectory,
                newWorkers,
                offsetReset,
                keySerde,
                valueSerde,
                extraRetentionMs,
                snapshots,
                newTask);
    }

    /** Kafka Streams creates a default serde only for a node that needs it. */
    private static @Nullable Serde<?> serdeOrStandIn(StreamsConfig config, Supplier<@Nullable Serde<?>> configured) {
        try {
            return configured.get();
        } catch (KafkaException failure) {
            Strictness.of(config.originals()).reject(failure);
            return new MissingSerde(failure);
        }
    }

    /** Calls a factory once, so that a class which cannot be created or configured fails before the start. */
    private static <T> Supplier<T> tried(Supplier<T> factory) {
        var _ = factory.get();
        return factory;
    }

    static RuntimeSettings of(StreamsConfig config, ErrorTimeline errors) {
        String applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        String clientId = config.getString(StreamsConfig.CLIENT_ID_CONFIG);
        int workers = config.getInt(StreamsConfig.NUM_STREAM_THREADS_CONFIG);
        ErrorClassifier classifier = config.errorClassifier();
        return new RuntimeSettings(
                applicationId,
                InstanceIdentity.create(config),
                config.bootstrapServers(),
                RawSettings.appConfigs(config),
                config.stateDirectory().resolve(applicationId),
                new WorkerSettings(
                        clientId.isEmpty() ? applicationId : clientId,
                        workers,
                        config.getLong(StreamsConfig.POLL_MS_CONFIG),
                        config.getLong(StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG),
                        errorRules(config, errors)),
                hasConsumerSetting(config, "auto.offset.reset") ? config.defaultOffsetReset() : null,
                () -> serdeOrStandIn(config, config::defaultKeySerde),
                () -> serdeOrStandIn(config, config::defaultValueSerde),
                config.getLong(StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG),
                new SnapshotSettings(
                        Optional.of(config.getString(StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG))
                                .filter(location -> !location.isEmpty()),
                        config.getLong(StreamsConfig.STATE_SNAPSHOT_INTERVAL_MS_CONFIG)),
                new TaskSettings(
                        config.commitLimits().commitIntervalMs(),
                        config.commitLimits().transactionTimeoutMs(),
                        config.commitLimits().uncommittedMaxBytes(),
                        config.getLong(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG),
                        config.getInt(StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG),
                        config.stateMemoryMaxBytes(),
                        tried(config::defaultTimestampExtractor),
                        tried(() -> new RecordHandlers(
                                config.deserializationExceptionHandler(),
                                config.processingExceptionHandler(),
                                config.productionExceptionHandler(),
                                classifier,
                                errors)),
                        SkipScope.of(config),
                        TimeSettings.of(config)));
    }

    /** Where and how often snapshots are taken. Without a location they are off. */
    record SnapshotSettings(Optional<String> location, long intervalMs) {}

    /** Stands in for the processing exception handler. Error messages show its name. */
    private static final class DisabledForGlobalStores implements ProcessingExceptionHandler {
        @Override
        public Response handleError(ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
            return Response.fail();
        }
    }
}
