package io.streamwright;

import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.kstream.Materialized.StoreType;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.settings.RawSettings;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.topology.UnwrappedProcessors;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The application's configuration with overrides for one topology (KIP-591).
 *
 * <p>Pass it to {@link StreamsBuilder#StreamsBuilder(TopologyConfig)} or {@link Topology#Topology(TopologyConfig)} to
 * apply build-time settings such as {@code processor.wrapper.class}, {@code dsl.store.suppliers.class}, {@code
 * dsl.store.format} and {@code ensure.explicit.internal.resource.naming}. The overrides also apply at run time.
 *
 * <p>The getters cover the overridable settings; {@link #originals()} has all effective settings. Immutable except for
 * {@link #topologyOverrides}, whose modification has no effect.
 */
public final class TopologyConfig extends AbstractConfig {
    /** The topology's name, or null. It is not used in task ids or internal topic names. */
    public final @Nullable String topologyName;

    /** Whether exactly-once processing is enabled; always true. */
    public final boolean eosEnabled;

    /** The application's settings. */
    public final StreamsConfig applicationConfigs;

    /** A copy of the overrides. */
    public final Properties topologyOverrides;

    /** How many records are fetched ahead for each input partition. */
    public final int maxBufferedSize;

    /** The configured record cache size in bytes; 0 makes tables forward every update. */
    public final long cacheSize;

    /** How long a task waits for empty input partitions in order to process by timestamp, in milliseconds. */
    public final long maxTaskIdleMs;

    /** How long a task may repeat failed calls without progress before it fails, in milliseconds. */
    public final long taskTimeoutMs;

    /** Value of {@code default.dsl.store}: {@code rocksDB} or {@code in_memory}. */
    public final String storeType;

    /** The value of {@code dsl.store.suppliers.class}; null for the built-in stores. */
    public final @Nullable Class<?> dslStoreSuppliers;

    /** Makes timestamp extractors for sources that name none. */
    public final Supplier<TimestampExtractor> timestampExtractorSupplier;

    /** Supplies the deserialization exception handler. */
    public final Supplier<DeserializationExceptionHandler> deserializationExceptionHandlerSupplier;

    /** Supplies the processing exception handler. */
    public final Supplier<ProcessingExceptionHandler> processingExceptionHandlerSupplier;

    /** Whether {@code build()} refuses internal topics and stores whose names are generated (KIP-1111). */
    public final boolean ensureExplicitInternalResourceNaming;

    /** Whether store writes commit and abort with their task's transaction; always true. */
    public final boolean transactionalStateStoresEnabled;

    private final TopologyOverrides overrides;

    /** Creates a configuration with the application's settings and no topology-level overrides. */
    public TopologyConfig(StreamsConfig configs) {
        this(null, configs, new Properties());
    }

    /**
     * Creates a configuration with overrides. Settings that cannot be overridden are ignored with a warning.
     *
     * @param topologyName null for none
     * @throws ConfigException if a setting is wrong, or two do not go together
     */
    public TopologyConfig(@Nullable String topologyName, StreamsConfig globalAppConfigs, Properties topologyOverrides) {
        this(topologyName, globalAppConfigs, topologyOverrides, TopologyOverrides.in(topologyOverrides));
    }

    private TopologyConfig(
            @Nullable String topologyName, StreamsConfig application, Properties given, TopologyOverrides overrides) {
        this(topologyName, application, given, overrides, overrides.over(application));
    }

    private TopologyConfig(
            @Nullable String topologyName,
            StreamsConfig application,
            Properties given,
            TopologyOverrides overrides,
            StreamsConfig effective) {
        super(TopologyOverrides.definition(), effective.originals(), false);
        this.topologyName = topologyName;
        this.applicationConfigs = application;
        this.topologyOverrides = new Properties();
        this.topologyOverrides.putAll(RawSettings.of(given));
        this.overrides = overrides;
        this.eosEnabled = true;
        this.transactionalStateStoresEnabled = true;
        this.maxBufferedSize = effective.getInt(StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG);
        this.cacheSize = effective.cacheMaxBytes();
        this.maxTaskIdleMs = effective.getLong(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG);
        this.taskTimeoutMs = effective.getLong(StreamsConfig.TASK_TIMEOUT_MS_CONFIG);
        this.storeType = effective.getString(StoreSettings.DEFAULT_DSL_STORE);
        this.dslStoreSuppliers = effective.getClass(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG);
        this.timestampExtractorSupplier = effective::defaultTimestampExtractor;
        this.deserializationExceptionHandlerSupplier = effective::deserializationExceptionHandler;
        this.processingExceptionHandlerSupplier = effective::processingExceptionHandler;
        this.ensureExplicitInternalResourceNaming =
                effective.getBoolean(StreamsConfig.ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG);
    }

    /**
     * Returns the store suppliers set by {@code dsl.store.suppliers.class} or else {@code default.dsl.store}; empty if
     * neither is set.
     */
    public Optional<DslStoreSuppliers> resolveDslStoreSuppliers() {
        if (originals().containsKey(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG)) {
            return Optional.of(
                    getConfiguredInstance(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, DslStoreSuppliers.class));
        }
        if (!originals().containsKey(StoreSettings.DEFAULT_DSL_STORE)) {
            return Optional.empty();
        }
        return Optional.of(parseStoreType());
    }

    /**
     * Returns the store type that {@code default.dsl.store} selects.
     *
     * @deprecated use {@link #resolveDslStoreSuppliers()}
     */
    @Deprecated
    public StoreType parseStoreType() {
        return storeType.equals(StoreSettings.IN_MEMORY) ? StoreType.IN_MEMORY : StoreType.ROCKS_DB;
    }

    /** Creates and configures the processor wrapper. */
    ProcessorWrapper processorWrapper() {
        ProcessorWrapper named =
                getConfiguredInstance(StreamsConfig.PROCESSOR_WRAPPER_CLASS_CONFIG, ProcessorWrapper.class);
        return named == null ? UnwrappedProcessors.INSTANCE : named;
    }

    /** Returns whether the topology has a name. */
    public boolean isNamedTopology() {
        return topologyName != null;
    }

    /** Returns the task-level settings. */
    public TaskConfig getTaskConfig() {
        return new TaskConfig(this);
    }

    /** Returns the application's configuration with this topology's overrides applied. */
    StreamsConfig over(StreamsConfig application) {
        return overrides.over(application);
    }

    /** The task-level settings of a topology. Immutable. */
    public static class TaskConfig {
        /** How long a task waits for empty input partitions in order to process by timestamp, in milliseconds. */
        public final long maxTaskIdleMs;

        /** How long a task may repeat failed calls without progress before it fails, in milliseconds. */
        public final long taskTimeoutMs;

        /** How many records are fetched ahead for each input partition. */
        public final int maxBufferedSize;

        /** The default timestamp extractor, used by sources that do not specify one. */
        public final TimestampExtractor timestampExtractor;

        /** Decides about records that cannot be deserialized. */
        public final DeserializationExceptionHandler deserializationExceptionHandler;

        /** The handler for exceptions that a processor throws. */
        public final ProcessingExceptionHandler processingExceptionHandler;

        /** Whether exactly-once processing is enabled; always true. */
        public final boolean eosEnabled;

        /** Whether store writes commit and abort with their task's transaction; always true. */
        public final boolean transactionalStateStoresEnabled;

        private TaskConfig(TopologyConfig config) {
            this.maxTaskIdleMs = config.maxTaskIdleMs;
            this.taskTimeoutMs = config.taskTimeoutMs;
            this.maxBufferedSize = config.maxBufferedSize;
            this.timestampExtractor = config.timestampExtractorSupplier.get();
            this.deserializationExceptionHandler = config.deserializationExceptionHandlerSupplier.get();
            this.processingExceptionHandler = config.processingExceptionHandlerSupplier.get();
            this.eosEnabled = config.eosEnabled;
            this.transactionalStateStoresEnabled = config.transactionalStateStoresEnabled;
        }
    }
}
