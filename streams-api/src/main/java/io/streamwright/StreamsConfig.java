package io.streamwright;

import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.kstream.TimeWindowedDeserializer;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.settings.ClassLoading;
import io.streamwright.settings.CommitLimits;
import io.streamwright.settings.KafkaClientSettings;
import io.streamwright.settings.RawSettings;
import io.streamwright.settings.Strictness;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The validated configuration of an application. Immutable.
 *
 * <p>All constants are declared in this class, because Scala does not see inherited static members.
 *
 * <p>The constructor rejects invalid values and warns about settings without effect, such as misspelled ones. Custom
 * settings are available through {@code ProcessingContext.appConfigs()}.
 */
public class StreamsConfig extends AbstractConfig {

    // ---- processing

    /**
     * The application's id, used as its consumer group id and in the names of its internal topics, transactional ids
     * and state directory.
     *
     * <p>Required; may contain only the characters that are legal in a topic name.
     */
    public static final String APPLICATION_ID_CONFIG = "application.id";

    /** The number of stream threads (workers) in this instance. Default 1. */
    public static final String NUM_STREAM_THREADS_CONFIG = "num.stream.threads";

    /**
     * How long a task processes records before it commits; must be less than the transaction timeout, which is {@code
     * producer.transaction.timeout.ms}. With an interval of at most 100, a stream thread that has caught up with its
     * input commits earlier. An overloaded thread may commit up to a second later. Milliseconds; default 100.
     */
    public static final String COMMIT_INTERVAL_MS_CONFIG = "commit.interval.ms";

    /**
     * Whether the tasks of an instance share transactions: {@link #TRANSACTION_SCOPE_INSTANCE}, the default, or
     * {@link #TRANSACTION_SCOPE_TASK}.
     */
    public static final String TRANSACTION_SCOPE_CONFIG = "transaction.scope";

    /**
     * Whether records bypass a repartition topic if their reader runs in the same instance. Such records have offset -1,
     * advance no query's position, and are missing for other consumers of the topic. Default false.
     *
     * <p>A downstream task that fails or lags reads from the repartition topic for a while. Handlers and dead letters thus get real offsets,
     * but that task's code may run twice for a record. A slow downstream task delays each of its instance's commits by about 250 ms. After 32
     * such commits in a row, it reads from the topic until it has kept up for a while.
     *
     * <p>Tasks with calls, {@code delay}, a sink, a join of a stream with a repartitioned table, or a custom or unlogged store always read the
     * repartition topic. With {@code transaction.scope=task}, all tasks do.
     */
    public static final String REPARTITION_HAND_OVER_CONFIG = "repartition.hand.over";

    /** Value of {@link #TRANSACTION_SCOPE_CONFIG} with which a few producers commit all tasks of an instance. */
    public static final String TRANSACTION_SCOPE_INSTANCE = "instance";

    /** Value of {@link #TRANSACTION_SCOPE_CONFIG} with which each task has a transactional id of its own. */
    public static final String TRANSACTION_SCOPE_TASK = "task";

    /**
     * The silence after which the other instances take this one's tasks; 0 leaves that to the session timeout. The default
     * is 2 seconds, or 0 if {@code group.instance.id} or {@code session.timeout.ms} is set.
     */
    public static final String FAILOVER_TIMEOUT_MS_CONFIG = "failover.timeout.ms";

    /** The default key serde class. Unset by default. */
    public static final String DEFAULT_KEY_SERDE_CLASS_CONFIG = "default.key.serde";

    /** The default value serde class. Unset by default. */
    public static final String DEFAULT_VALUE_SERDE_CLASS_CONFIG = "default.value.serde";

    /** The default timestamp extractor class. Default {@link io.streamwright.processor.FailOnInvalidTimestamp}. */
    public static final String DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG = "default.timestamp.extractor";

    /**
     * How long a task waits for empty input partitions in order to process by timestamp. With 0 it waits only to fetch
     * records already in the log; -1 never waits. Milliseconds; default 0.
     */
    public static final String MAX_TASK_IDLE_MS_CONFIG = "max.task.idle.ms";

    /** How many records are fetched ahead for each input partition. Records; default 1000. */
    public static final String BUFFERED_RECORDS_PER_PARTITION_CONFIG = "buffered.records.per.partition";

    /** How long an idle stream thread blocks in one poll for input. Milliseconds; default 100. */
    public static final String POLL_MS_CONFIG = "poll.ms";

    /**
     * The enabled optimizations: {@link #NO_OPTIMIZATION} (the default), {@link #OPTIMIZE}, or a comma-separated subset
     * of {@link #REUSE_KTABLE_SOURCE_TOPICS}, {@link #MERGE_REPARTITION_TOPICS} and {@link #SINGLE_STORE_SELF_JOIN}.
     */
    public static final String TOPOLOGY_OPTIMIZATION_CONFIG = "topology.optimization";

    /**
     * Whether {@code count} begins before its repartition topic, like a {@link
     * io.streamwright.kstream.CombinableAggregator}. Read by {@link StreamsBuilder#build(java.util.Properties)}. Default
     * false.
     */
    public static final String DSL_COMBINE_COUNTS_CONFIG = "dsl.combine.counts";

    /**
     * Whether a cached aggregate stays an object until its transaction commits, instead of passing through its serde for
     * each record. The serde must lose nothing, and the aggregate must share no mutable object with a record or another
     * aggregate. If an aggregator changes it and then throws, the change stays. Default false.
     */
    public static final String DSL_AGGREGATES_AS_OBJECTS_CONFIG = "dsl.aggregates.as.objects";

    /**
     * Whether the functions on tables always give a row the same result, also in later deployments. The value that an aggregation
     * subtracts, a row's former foreign key and a filter's former decision are then computed again, as in Kafka Streams, and the store that
     * would keep them is left out. Default false.
     */
    public static final String DSL_PURE_FUNCTIONS_CONFIG = "dsl.pure.functions";

    /** How long a task may repeat failed calls without progress before it fails. Milliseconds; default 300000. */
    public static final String TASK_TIMEOUT_MS_CONFIG = "task.timeout.ms";

    /** The processing guarantee. Processing is exactly-once with either value. */
    public static final String PROCESSING_GUARANTEE_CONFIG = "processing.guarantee";

    /**
     * The interval at which the instance logs its counts, its lag and what its tasks wait for; -1 disables this.
     * Milliseconds; default 120000.
     */
    public static final String LOG_SUMMARY_INTERVAL_MS_CONFIG = "log.summary.interval.ms";

    /**
     * The {@link TransactionErrorHandler} class or instance that chooses the response to a transaction error. Default
     * {@link io.streamwright.errors.CategoryTransactionErrorHandler}.
     */
    public static final String TRANSACTION_ERROR_HANDLER_CONFIG = "transaction.error.handler";

    /**
     * The {@link ErrorClassifier} class or instance that assigns a category, such as retriable or abortable, to a
     * transaction error. Default {@link ErrorClassifier#standard()}.
     */
    public static final String TRANSACTION_ERROR_CLASSIFIER_CONFIG = "transaction.error.classifier";

    /**
     * The {@link DeserializationExceptionHandler} class or instance for input records that cannot be deserialized.
     * Default {@link io.streamwright.errors.LogAndFailExceptionHandler}.
     */
    public static final String DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG = "deserialization.exception.handler";

    /**
     * The {@link ProcessingExceptionHandler} class or instance that decides what happens when a processor throws.
     * Default {@link io.streamwright.errors.LogAndFailProcessingExceptionHandler}.
     */
    public static final String PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG = "processing.exception.handler";

    /**
     * The {@link ProductionExceptionHandler} class or instance for output records that cannot be serialized or are
     * rejected when sent. Default {@link io.streamwright.errors.DefaultProductionExceptionHandler}.
     */
    public static final String PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG = "production.exception.handler";

    /** The dead letter topic of the built-in exception handlers. By default no dead letters are written. */
    public static final String ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG = "errors.dead.letter.queue.topic.name";

    /**
     * How much is skipped when an exception handler resumes. By default that is {@link #ERRORS_SKIP_SCOPE_RECORD} if the handler
     * returns a dead letter, and otherwise {@link #ERRORS_SKIP_SCOPE_STEP}.
     */
    public static final String ERRORS_SKIP_SCOPE_CONFIG = "errors.skip.scope";

    /** Value of {@link #ERRORS_SKIP_SCOPE_CONFIG} that skips only the failing step, as Kafka Streams does. */
    public static final String ERRORS_SKIP_SCOPE_STEP = "step";

    /**
     * Value of {@link #ERRORS_SKIP_SCOPE_CONFIG} with which a skipped record leaves only its dead letter.
     *
     * <p>The task undoes the record's effects in one of two ways:
     *
     * <ul>
     *   <li><b>Within the transaction</b>, which costs little. That works for output, stateless operators, tables and
     *       their aggregations, joins of streams, time and sliding windows, sessions, and your
     *       processors if their {@code init} reads no store and their fields hold only the context, built-in stores,
     *       numbers, strings, instants, durations, enums or loggers. Static fields must be final, and none may be
     *       volatile. What a processor writes to a static field of another class is an external effect, which no skip
     *       undoes.
     *   <li><b>By a rewind</b>, if the record has reached anything else: joins of two tables or with a grace period for a table, counts
     *       in hopping windows, custom windows, suppression, calls, timers, a time to live, an LRU or custom store, or a processor with
     *       other fields, such as an inner class. The task recreates its processors, repeats the records since its last
     *       commit with their external effects, leaves the failed record out, and commits. Running calls continue.
     * </ul>
     *
     * <p>If a processor, timer or transformer throws before the record has had any effect, the task does not rewind. It
     * restores fields of the kinds above, and otherwise warns: validate a record before you change other fields.
     *
     * <p>This scope has these limits, besides those in docs/errors/errors.md:
     *
     * <ul>
     *   <li>A task skips only failing steps, and warns, if it has a custom store without a changelog.
     *   <li>A store that is loaded from its source topic keeps a record that fails behind it, if your own processor writes that store. So
     *       only the failing step is skipped. The task's other inputs are not affected.
     *   <li>A rewind would lose a punctuation that was scheduled outside {@code init}, so a task that has one also
     *       skips only failing steps, and warns. The exception is a processor whose {@code init} scans a store: it is
     *       expected to schedule such punctuations again, and the task warns if it schedules none of them.
     *   <li>A derived result that differs after each rewind, such as a session by the wall clock, cannot be left out.
     *       After four such rewinds, the transaction skips only the failing steps of its results, and the task warns
     *       once.
     *   <li>A record's timestamp fires timers before the record runs. Those timers are not undone if the task had to
     *       commit before it ran the record, as it does when timers have run for a second.
     *   <li>A task with several inputs takes their records in timestamp order, before it knows that a record fails.
     *       Reject wrong timestamps in the extractor or with {@code max.timestamp.ahead.ms}.
     * </ul>
     */
    public static final String ERRORS_SKIP_SCOPE_RECORD = "record";

    /**
     * The {@code host:port} advertised to other instances for queries. Streamwright does not listen on it. Default
     * empty.
     */
    public static final String APPLICATION_SERVER_CONFIG = "application.server";

    /**
     * The {@code host:port} on which the inspector serves its page, metrics and health checks. Needs the artifact {@code
     * io.streamwright:streams-inspector}. Default empty: off.
     */
    public static final String INSPECT_LISTEN_CONFIG = "inspect.listen";

    /** Whether the inspector shows the records of topics and the entries of stores. Default false. */
    public static final String INSPECT_SHOW_DATA_CONFIG = "inspect.show.data";

    /**
     * The secret that requests to the inspector must carry, except health checks. Required on an address other than
     * loopback. No default.
     */
    public static final String INSPECT_TOKEN_CONFIG = "inspect.token";

    /**
     * The secret with which instances sign the queries that they route to each other, on {@code inspect.listen}. No
     * default: an instance then neither sends nor serves such queries.
     */
    public static final String QUERY_SECRET_CONFIG = "query.secret";

    /**
     * The {@code host:port} at which other instances reach {@code inspect.listen}. By default it is that address, in which
     * the host of {@code application.server} or else the machine's address replaces a wildcard.
     */
    public static final String QUERY_ADVERTISED_ADDRESS_CONFIG = "query.advertised.address";

    /**
     * The host names under which the inspector may be addressed, such as that of a proxy. Always allowed are {@code
     * localhost}, the host of {@code inspect.listen} and, on an address other than loopback, IP addresses. Default
     * empty.
     */
    public static final String INSPECT_ALLOWED_HOSTS_CONFIG = "inspect.allowed.hosts";

    /** The default {@link IsolationLevel} of interactive queries. Other threads than the task's see only committed data at either level. */
    public static final String DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG =
            "default.interactive.query.isolation.level";

    /** Default of {@link #DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG}. */
    public static final String DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_DEFAULT = "READ_UNCOMMITTED";

    /** The list of metrics reporter classes. Defaults to the JMX reporter. */
    public static final String METRIC_REPORTER_CLASSES_CONFIG = "metric.reporters";

    /** Which sensors record: INFO, DEBUG or TRACE. Text; default INFO. */
    public static final String METRICS_RECORDING_LEVEL_CONFIG = "metrics.recording.level";

    /** Over how many samples rates, averages and maxima are taken. Number; default 2. */
    public static final String METRICS_NUM_SAMPLES_CONFIG = "metrics.num.samples";

    /**
     * The time window of one metrics sample, from which rates, averages and maxima are computed. Milliseconds; default
     * 30000.
     */
    public static final String METRICS_SAMPLE_WINDOW_MS_CONFIG = "metrics.sample.window.ms";

    /** Exactly-once processing: each record affects the results once, despite failures. */
    public static final String EXACTLY_ONCE_V2 = "exactly_once_v2";

    /** A value of {@code processing.guarantee} that is accepted for compatibility. Processing is still exactly-once. */
    public static final String AT_LEAST_ONCE = "at_least_once";

    /** Disables topology optimizations. */
    public static final String NO_OPTIMIZATION = "none";

    /** Enables all topology optimizations. */
    public static final String OPTIMIZE = "all";

    /** Lets a table's source topic serve as its changelog. */
    public static final String REUSE_KTABLE_SOURCE_TOPICS = "reuse.ktable.source.topics";

    /** Lets several uses of one stream share a repartition topic. */
    public static final String MERGE_REPARTITION_TOPICS = "merge.repartition.topics";

    /** Lets a stream that is joined with itself use one store. */
    public static final String SINGLE_STORE_SELF_JOIN = "single.store.self.join";

    /** Value of {@link #MAX_TASK_IDLE_MS_CONFIG} with which a task does not wait. */
    public static final long MAX_TASK_IDLE_MS_DISABLED = -1;

    /**
     * Whether {@code build()} refuses internal topics and stores whose names are generated (KIP-1111). Boolean; default
     * false.
     */
    public static final String ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG =
            "ensure.explicit.internal.resource.naming";

    /**
     * Whether checks that Kafka Streams lacks are errors rather than warnings. The default is the system property of
     * this name, and without it false in the replacement jars and true elsewhere.
     *
     * <p>Without strict checks, each of these cases logs a warning, and then:
     *
     * <ul>
     *   <li>A serde is missing, or a default serde cannot be created or lacks one direction: the first record that needs it fails the task.
     *   <li>A topic for output, dead letters or late records is missing: its first record waits for it, up to {@code max.block.ms} or a
     *       minute. Only that task waits, and it repeats its uncommitted records.
     *   <li>A source pattern matches no topic: the application runs. If an internal topic takes its partition count from that source, the
     *       instance waits in {@code REBALANCING}.
     *   <li>No broker responds at the start within {@code task.timeout.ms}: the start waits until {@code close()}.
     *   <li>An aggregation merges topics with different partition counts: the application starts, and stops when it finds that they share a key.
     *   <li>A setting is null, or outside a range that Kafka Streams does not check: the default applies. An unsuitable class fails when it is
     *       used.
     *   <li>{@code transaction.timeout.ms} does not exceed the commit interval: tasks commit after half the timeout. With an explicit
     *       {@code exactly_once_v2}, a shorter timeout is always an error.
     *   <li>A serializer fails in a sink behind a processor: the processing handler is asked after the production handler.
     *   <li>A processor forwards through the context of another: the record goes to its own children.
     *   <li>{@code state.dir} is unusable, and all stores are in memory: the instance runs as a dynamic member of its group.
     *   <li>{@code state.dir} is unset, and the home directory is not writable: the state goes to {@code streamwright-<user>/state} in
     *       {@code java.io.tmpdir}.
     *   <li>{@code ensure.explicit.internal.resource.naming} without a {@code TopologyConfig} finds generated names: the application runs.
     *   <li>{@code application.id} has characters that topics cannot have: the application runs if it has no internal topics.
     *   <li>An argument is dubious, such as an empty name or a negative limit: it is accepted, or replaced by zero or the default. A window
     *       before the epoch is not stored. These checks see no settings, so only the system property applies to them.
     *   <li>The test driver gets several threads in turn, oversized records, or invalid names or settings: it accepts them. It skips a record
     *       of a global topic that cannot be deserialized.
     * </ul>
     *
     * <p>{@code store()} with a wrong partition or store type then logs no warning, and each read throws.
     *
     * <p>These cases are always errors, although Kafka Streams continues:
     *
     * <ul>
     *   <li>Committed offsets have expired or were deleted, although the application has run.
     *   <li>Unread input was deleted, and there is no reset policy.
     *   <li>A deployment changes a store incompatibly or abandons waiting records, unless {@link #DEPLOYMENT_ACCEPTED_CHANGES_CONFIG} lists that.
     *   <li>A {@code transformValues} without a store gives another old value than it had forwarded.
     *   <li>A store contradicts its changelog, a custom store cannot be restored, or a handler would skip a {@code ProcessorStateException}.
     *   <li>Another thread uses a store of a processor's context, forwards or schedules. A processor or transformer calls {@code register}.
     *   <li>A caught exception of {@code forward} has passed a stateful DSL operator, comes from a handler, or has dead letters.
     *   <li>An output topic is still missing after the wait, and the production handler has retried five times.
     *   <li>The instances of an application differ in the inputs or stores of a sub-topology.
     *   <li>An input topic is deleted and recreated while it is read, or a committed offset is from the deleted topic.
     *   <li>A global store's topic gets more partitions. A restart reads them.
     *   <li>A store's key deserializer returns null.
     *   <li>A global store's source or processor has other children.
     *   <li>{@code application.id} is null, has a slash or has over 200 characters.
     * </ul>
     */
    public static final String STRICT_CONFIG = "streamwright.strict";

    /**
     * The changes with which the application may start although they are incompatible with its existing state. Results
     * may be incomplete. List of the names that refusals give, such as {@code values:totals}; default: none.
     */
    public static final String DEPLOYMENT_ACCEPTED_CHANGES_CONFIG = "deployment.accepted.changes";

    /**
     * The id of an application that this one follows as a shadow. A shadow writes copies of its outputs, writes no database, and
     * reads only the input that the original has committed. Unset by default.
     */
    public static final String SHADOW_OF_CONFIG = "shadow.of";

    /** Whether a topology with asynchronous calls may run as a shadow, which makes each call a second time. Default: false. */
    public static final String SHADOW_CALLS_ENABLED_CONFIG = "shadow.calls.enabled";

    /**
     * The {@link io.streamwright.processor.api.ProcessorWrapper} class applied to every processor supplier (KIP-1112).
     * Used only for topologies with a {@link TopologyConfig}. Unset by default.
     */
    public static final String PROCESSOR_WRAPPER_CLASS_CONFIG = "processor.wrapper.class";

    /** The version of the built-in metrics. Only the default, {@link #METRICS_LATEST}, is supported. */
    public static final String BUILT_IN_METRICS_VERSION_CONFIG = "built.in.metrics.version";

    /** The only supported value of {@link #BUILT_IN_METRICS_VERSION_CONFIG}. */
    public static final String METRICS_LATEST = "latest";

    // ---- state stores

    /** Where stores are kept, in a directory for each application. Path; default: see {@link #stateDirectory()}. */
    public static final String STATE_DIR_CONFIG = "state.dir";

    /**
     * Heap for the committed state of persistent stores, shared by all tasks in the process; the rest is read from RocksDB. If
     * applications in one process differ, the smallest positive value applies. Bytes; default a quarter of the maximum heap.
     */
    public static final String STATE_MEMORY_MAX_BYTES_CONFIG = "state.memory.max.bytes";

    /**
     * Where tasks keep snapshots of their stores, from which an empty disk starts: a directory that the instances share, or
     * {@code s3://BUCKET/PREFIX}. Default: empty, for no snapshots.
     */
    public static final String STATE_SNAPSHOT_LOCATION_CONFIG = "state.snapshot.location";

    /** The least time between two snapshots of a store. Milliseconds; default 15 minutes, and at most a day. */
    public static final String STATE_SNAPSHOT_INTERVAL_MS_CONFIG = "state.snapshot.interval.ms";

    /**
     * Turns record caching on or off. With 0, tables forward every update; with any other value, one update per key and
     * transaction. Memory use is set by {@link #STATE_MEMORY_MAX_BYTES_CONFIG} instead. Bytes; default 10 MiB.
     */
    public static final String STATESTORE_CACHE_MAX_BYTES_CONFIG = "statestore.cache.max.bytes";

    /**
     * The limit on this instance's uncommitted store writes, divided among its tasks. A task that reaches its share
     * commits early; -1 disables the limit. Bytes; default 64 MiB, or a tenth of the maximum heap if that is less.
     */
    public static final String STATESTORE_UNCOMMITTED_MAX_BYTES_CONFIG = "statestore.uncommitted.max.bytes";

    /**
     * Whether the OS group gets write as well as read access to the state directory. Other users get neither. Default
     * false.
     */
    public static final String ALLOW_OS_GROUP_WRITE_ACCESS_CONFIG = "allow.os.group.write.access";

    /**
     * How long a migrated task's state is kept, so that it restores quickly if it returns. Milliseconds; default
     * 600000.
     */
    public static final String STATE_CLEANUP_DELAY_MS_CONFIG = "state.cleanup.delay.ms";

    /**
     * The idle age at which a task's state is deleted at startup (KIP-1259). Useful if an application may be stopped
     * for longer than its changelogs retain tombstones ({@code delete.retention.ms}). Milliseconds; default -1,
     * disabled.
     */
    public static final String STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG = "state.cleanup.dir.max.age.ms";

    /**
     * Value of {@link #STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG} that disables the deletion of old local state at startup.
     */
    public static final long STATE_CLEANUP_DIR_MAX_AGE_MS_DISABLED = -1;

    /**
     * How much longer than a window or session store its changelog keeps records. Milliseconds of stream time; default
     * one day.
     */
    public static final String WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG =
            "windowstore.changelog.additional.retention.ms";

    /** Whether stores take part in the transactions of their tasks; here they always do. Boolean; default true. */
    public static final String TRANSACTIONAL_STATE_STORES_CONFIG = "enable.transactional.statestores";

    /**
     * Changes the settings that RocksDB has for each store: a class of {@link io.streamwright.state.RocksDBConfigSetter}. Class; default:
     * none.
     */
    public static final String ROCKSDB_CONFIG_SETTER_CLASS_CONFIG = "rocksdb.config.setter";

    /** The default {@link io.streamwright.state.DslStoreSuppliers} class (KIP-954). Defaults to persistent stores. */
    public static final String DSL_STORE_SUPPLIERS_CLASS_CONFIG = "dsl.store.suppliers.class";

    /**
     * The format of DSL stores without an explicit supplier (KIP-1285): {@link #DSL_STORE_FORMAT_DEFAULT} (the default)
     * or {@link #DSL_STORE_FORMAT_HEADERS}, ignoring case.
     */
    public static final String DSL_STORE_FORMAT_CONFIG = "dsl.store.format";

    /** Value of {@link #DSL_STORE_FORMAT_CONFIG} with which DSL stores keep no record headers. */
    public static final String DSL_STORE_FORMAT_DEFAULT = "DEFAULT";

    /**
     * Value of {@link #DSL_STORE_FORMAT_CONFIG} with which DSL stores keep headers. Table stores keep the headers that
     * their serializers add; records buffered for a join keep their own headers.
     */
    public static final String DSL_STORE_FORMAT_HEADERS = "HEADERS";

    // ---- event time

    /**
     * Whether stream time downstream of a repartition topic advances only as fast as the slowest task that writes the
     * topic. Default true; false behaves as Kafka Streams.
     */
    public static final String WATERMARKS_ENABLED_CONFIG = "watermarks.enabled";

    /**
     * How long stream time downstream of a repartition topic waits for an idle upstream task, one without unread input
     * or output. Milliseconds; default 1,000.
     */
    public static final String WATERMARK_IDLE_MS_CONFIG = "watermark.idle.ms";

    /**
     * How long a fully consumed source partition must be without new records before its event time starts to advance at
     * the pace of the wall clock. Milliseconds; default -1, never.
     */
    public static final String SOURCE_IDLE_ADVANCE_MS_CONFIG = "source.idle.advance.ms";

    /**
     * How far a record may be ahead of the wall clock and still advance stream time. A record that is further ahead counts in its own
     * window, and advances time only if its partition's recent records are all ahead. Milliseconds; default 1000. With -1, every record
     * advances time, as in Kafka Streams and in the test driver.
     */
    public static final String STREAM_TIME_MAX_AHEAD_MS_CONFIG = "stream.time.max.ahead.ms";

    /**
     * How far a timestamp may be ahead of the wall clock before its record goes to the processing exception handler.
     * Milliseconds; default -1, no limit.
     */
    public static final String MAX_TIMESTAMP_AHEAD_MS_CONFIG = "max.timestamp.ahead.ms";

    /** The topic to which late records are written, in the transaction that drops them. Default: none. */
    public static final String LATE_RECORDS_TOPIC_CONFIG = "late.records.topic";

    // ---- the log and its clients

    /**
     * Where the application's topics are: a list of {@code host:port} for Kafka brokers, {@code embedded:PATH} for an
     * in-process log in a local directory, or {@code memory:NAME} for one that is lost when the process ends.
     *
     * <p>String or list; required.
     */
    public static final String BOOTSTRAP_SERVERS_CONFIG = "bootstrap.servers";

    /** The prefix of thread and metric names. Defaults to the application id. */
    public static final String CLIENT_ID_CONFIG = "client.id";

    /** The replication factor of internal topics; -1 uses the broker's default, or that of the inputs if it is higher. Default -1. */
    public static final String REPLICATION_FACTOR_CONFIG = "replication.factor";

    /** How long to wait before a failed call is repeated. Milliseconds; default 100. */
    public static final String RETRY_BACKOFF_MS_CONFIG = "retry.backoff.ms";

    /**
     * How long a task waits for a commit or abort. Milliseconds; default 40000. If set, it also replaces the Kafka
     * clients' own request timeout of 5 seconds.
     */
    public static final String REQUEST_TIMEOUT_MS_CONFIG = "request.timeout.ms";

    /**
     * When a commit to the embedded log counts as durable: {@link #EMBEDDED_FLUSH_SYNC} or {@link #EMBEDDED_FLUSH_OS}. Text; default
     * sync.
     */
    public static final String EMBEDDED_FLUSH_CONFIG = "embedded.flush";

    /** Whether the embedded log creates missing output topics. Default true. */
    public static final String EMBEDDED_AUTO_CREATE_TOPICS_CONFIG = "embedded.auto.create.topics";

    /** The partition count of automatically created topics. Default 1. */
    public static final String EMBEDDED_DEFAULT_PARTITIONS_CONFIG = "embedded.default.partitions";

    /** Value of {@code embedded.flush} with which the embedded log syncs a commit to disk before acknowledging it. */
    public static final String EMBEDDED_FLUSH_SYNC = "sync";

    /**
     * Value of {@code embedded.flush} with which the embedded log acknowledges a commit once it is written to the
     * operating system's cache. The commit survives a process crash, but not a power loss.
     */
    public static final String EMBEDDED_FLUSH_OS = "os";

    /**
     * How often consumed records are deleted from repartition topics, and expired windows from changelogs. Milliseconds;
     * default 30000.
     */
    public static final String REPARTITION_PURGE_INTERVAL_MS_CONFIG = "repartition.purge.interval.ms";

    /**
     * How long a sink's topic keeps written records, to write them again if the database loses its last commits.
     * Milliseconds; default 3600000. This is a Streamwright extension.
     */
    public static final String SINK_RETENTION_MS_CONFIG = "sink.retention.ms";

    /** The security protocol of broker connections. Ignored by the embedded log. Default PLAINTEXT. */
    public static final String SECURITY_PROTOCOL_CONFIG = "security.protocol";

    /** The idle time after which a connection is closed. Ignored by the embedded log. Milliseconds; default 540000. */
    public static final String CONNECTIONS_MAX_IDLE_MS_CONFIG = "connections.max.idle.ms";

    /** The maximum time between metadata refreshes. Ignored by the embedded log. Milliseconds; default 300000. */
    public static final String METADATA_MAX_AGE_CONFIG = "metadata.max.age.ms";

    /** The initial backoff before reconnecting to a broker. Ignored by the embedded log. Milliseconds; default 50. */
    public static final String RECONNECT_BACKOFF_MS_CONFIG = "reconnect.backoff.ms";

    /** The maximum backoff before reconnecting to a broker. Ignored by the embedded log. Milliseconds; default 1000. */
    public static final String RECONNECT_BACKOFF_MAX_MS_CONFIG = "reconnect.backoff.max.ms";

    /** The socket receive buffer size; -1 for the OS default. Ignored by the embedded log. Bytes; default 32768. */
    public static final String RECEIVE_BUFFER_CONFIG = "receive.buffer.bytes";

    /** The socket send buffer size; -1 for the OS default. Ignored by the embedded log. Bytes; default 131072. */
    public static final String SEND_BUFFER_CONFIG = "send.buffer.bytes";

    /**
     * Whether clients push metrics to brokers that request them (KIP-1076). Ignored by the embedded log. Default true.
     */
    public static final String ENABLE_METRICS_PUSH_CONFIG = "enable.metrics.push";

    /** Whether to push the topology description to brokers (KIP-1331). Accepted but has no effect. Default true. */
    public static final String TOPOLOGY_DESCRIPTION_PUSH_ENABLED_CONFIG = "topology.description.push.enabled";

    /** Passes a setting to all consumers. */
    public static final String CONSUMER_PREFIX = "consumer.";

    /** The prefix of input consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    public static final String MAIN_CONSUMER_PREFIX = "main.consumer.";

    /** The prefix of restore consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    public static final String RESTORE_CONSUMER_PREFIX = "restore.consumer.";

    /** The prefix of global consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    public static final String GLOBAL_CONSUMER_PREFIX = "global.consumer.";

    /** Passes a setting to producers. */
    public static final String PRODUCER_PREFIX = "producer.";

    /** Passes a setting to admin clients. */
    public static final String ADMIN_CLIENT_PREFIX = "admin.";

    /** Passes a setting to the internal topics that the application creates. */
    public static final String TOPIC_PREFIX = "topic.";

    /**
     * The prefix of settings that tag this instance for rack-aware standby assignment, such as {@code client.tag.zone}
     * (KIP-708).
     */
    public static final String CLIENT_TAG_PREFIX = "client.tag.";

    // ---- task assignment

    /** The {@link GroupProtocol} (KIP-1071). Accepted but has no effect. Default classic. */
    public static final String GROUP_PROTOCOL_CONFIG = "group.protocol";

    /** Default of {@link #GROUP_PROTOCOL_CONFIG}. */
    public static final String DEFAULT_GROUP_PROTOCOL = "classic";

    /**
     * The class name of the {@link io.streamwright.processor.assignment.TaskAssignor} (KIP-924), also used for the
     * embedded log's single instance. Default {@link
     * io.streamwright.processor.assignment.assignors.HighAvailabilityTaskAssignor}.
     */
    public static final String TASK_ASSIGNOR_CLASS_CONFIG = "task.assignor.class";

    /**
     * The number of standby replicas, which can take over a task without a full restore (KIP-441). Ignored by the
     * embedded log. Default 0.
     */
    public static final String NUM_STANDBY_REPLICAS_CONFIG = "num.standby.replicas";

    /** The maximum number of concurrent warm-up replicas across all instances (KIP-441). Default 2. */
    public static final String MAX_WARMUP_REPLICAS_CONFIG = "max.warmup.replicas";

    /** The maximum lag at which a replica may take over the active task (KIP-441). Records; default 10000. */
    public static final String ACCEPTABLE_RECOVERY_LAG_CONFIG = "acceptable.recovery.lag";

    /**
     * The time until the next rebalance while tasks wait to move (KIP-441). A warm-up replica that catches up triggers
     * it sooner. Milliseconds; default 600000.
     */
    public static final String PROBING_REBALANCE_INTERVAL_MS_CONFIG = "probing.rebalance.interval.ms";

    /**
     * The client tag keys across whose values standbys are spread (KIP-708); see {@link
     * #CLIENT_TAG_PREFIX}. Default empty.
     */
    public static final String RACK_AWARE_ASSIGNMENT_TAGS_CONFIG = "rack.aware.assignment.tags";

    /**
     * How racks count when tasks are assigned (KIP-925): {@link #RACK_AWARE_ASSIGNMENT_STRATEGY_NONE}, {@link
     * #RACK_AWARE_ASSIGNMENT_STRATEGY_MIN_TRAFFIC} or {@link #RACK_AWARE_ASSIGNMENT_STRATEGY_BALANCE_SUBTOPOLOGY}.
     * An instance's rack is {@code client.rack}. Text; default none.
     */
    public static final String RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG = "rack.aware.assignment.strategy";

    /**
     * The cost that rack-aware assignment gives to reading a partition across racks (KIP-925). The default depends on
     * the assignor.
     */
    public static final String RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_CONFIG = "rack.aware.assignment.traffic_cost";

    /** The cost that rack-aware assignment gives to moving a task (KIP-925). The default depends on the assignor. */
    public static final String RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_CONFIG = "rack.aware.assignment.non_overlap_cost";

    /** Disables rack-aware assignment. */
    public static final String RACK_AWARE_ASSIGNMENT_STRATEGY_NONE = "none";

    /** Minimizes cross-rack traffic. */
    public static final String RACK_AWARE_ASSIGNMENT_STRATEGY_MIN_TRAFFIC = "min_traffic";

    /** Minimizes cross-rack traffic while balancing the tasks of each sub-topology. */
    public static final String RACK_AWARE_ASSIGNMENT_STRATEGY_BALANCE_SUBTOPOLOGY = "balance_subtopology";

    /** How many tags {@link #RACK_AWARE_ASSIGNMENT_TAGS_CONFIG} may name. */
    public static final int MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE = 5;

    /** How many characters the key of a tag may have. */
    public static final int MAX_RACK_AWARE_ASSIGNMENT_TAG_KEY_LENGTH = 20;

    /** How many characters the value of a tag may have. */
    public static final int MAX_RACK_AWARE_ASSIGNMENT_TAG_VALUE_LENGTH = 30;

    // ---- accepted for source compatibility with Kafka Streams

    /** The {@link KafkaClientSupplier} class. */
    public static final String DEFAULT_CLIENT_SUPPLIER_CONFIG = "default.client.supplier";

    /** The Kafka Streams version before a rolling upgrade, one of the constants that follow. Has no effect. */
    public static final String UPGRADE_FROM_CONFIG = "upgrade.from";

    public static final String UPGRADE_FROM_24 = "2.4";
    public static final String UPGRADE_FROM_25 = "2.5";
    public static final String UPGRADE_FROM_26 = "2.6";
    public static final String UPGRADE_FROM_27 = "2.7";
    public static final String UPGRADE_FROM_28 = "2.8";
    public static final String UPGRADE_FROM_30 = "3.0";
    public static final String UPGRADE_FROM_31 = "3.1";
    public static final String UPGRADE_FROM_32 = "3.2";
    public static final String UPGRADE_FROM_33 = "3.3";
    public static final String UPGRADE_FROM_34 = "3.4";
    public static final String UPGRADE_FROM_35 = "3.5";
    public static final String UPGRADE_FROM_36 = "3.6";
    public static final String UPGRADE_FROM_37 = "3.7";
    public static final String UPGRADE_FROM_38 = "3.8";
    public static final String UPGRADE_FROM_39 = "3.9";
    public static final String UPGRADE_FROM_40 = "4.0";
    public static final String UPGRADE_FROM_41 = "4.1";
    public static final String UPGRADE_FROM_42 = "4.2";
    public static final String UPGRADE_FROM_43 = "4.3";

    /**
     * The deserialization exception handler, unless the newer setting is present.
     *
     * @deprecated use {@link #DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG}
     */
    @Deprecated
    public static final String DEFAULT_DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG =
            ErrorSettings.DEFAULT_DESERIALIZATION_HANDLER;

    /**
     * The production exception handler, unless the newer setting is present.
     *
     * @deprecated use {@link #PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG}
     */
    @Deprecated
    public static final String DEFAULT_PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG =
            ErrorSettings.DEFAULT_PRODUCTION_HANDLER;

    /**
     * The record cache size, unless the newer setting is present.
     *
     * @deprecated use {@link #STATESTORE_CACHE_MAX_BYTES_CONFIG}
     */
    @Deprecated
    public static final String CACHE_MAX_BYTES_BUFFERING_CONFIG = StoreSettings.CACHE_MAX_BYTES_BUFFERING;

    /**
     * The store type of DSL operators in a topology with a {@link TopologyConfig}.
     *
     * @deprecated use {@link #DSL_STORE_SUPPLIERS_CLASS_CONFIG}
     */
    @Deprecated
    public static final String DEFAULT_DSL_STORE_CONFIG = StoreSettings.DEFAULT_DSL_STORE;

    /**
     * Selects persistent stores.
     *
     * @deprecated use {@link #DSL_STORE_SUPPLIERS_CLASS_CONFIG}
     */
    @Deprecated
    public static final String ROCKS_DB = StoreSettings.ROCKS_DB;

    /**
     * Selects in-memory stores.
     *
     * @deprecated use {@link #DSL_STORE_SUPPLIERS_CLASS_CONFIG}
     */
    @Deprecated
    public static final String IN_MEMORY = StoreSettings.IN_MEMORY;

    /**
     * The default store type.
     *
     * @deprecated use {@link #DSL_STORE_SUPPLIERS_CLASS_CONFIG}
     */
    @Deprecated
    public static final String DEFAULT_DSL_STORE = ROCKS_DB;

    /**
     * The key serde class inside a windowed serde.
     *
     * @deprecated use {@code windowed.inner.serializer.class} and {@code windowed.inner.deserializer.class}
     */
    @Deprecated
    public static final String WINDOWED_INNER_CLASS_SERDE = StreamsConfigDef.WINDOWED_INNER_SERDE;

    /**
     * The window size of a time-windowed deserializer.
     *
     * @deprecated use {@link TimeWindowedDeserializer#WINDOW_SIZE_MS_CONFIG}
     */
    @Deprecated
    public static final String WINDOW_SIZE_MS_CONFIG = TimeWindowedDeserializer.WINDOW_SIZE_MS_CONFIG;

    /**
     * Whether the processing exception handler covers global stores in the replacement jars. Otherwise it always does.
     *
     * @deprecated Kafka Streams 5.0 removes it
     */
    @Deprecated
    public static final String PROCESSING_EXCEPTION_HANDLER_GLOBAL_ENABLED_CONFIG =
            ErrorSettings.PROCESSING_EXCEPTION_HANDLER_GLOBAL_ENABLED;

    /**
     * A thread index for {@link #getMainConsumerConfigs}.
     *
     * @deprecated pass any number
     */
    @Deprecated
    public static final int DUMMY_THREAD_INDEX = 1;

    @Deprecated
    public static final String BUFFERED_RECORDS_PER_PARTITION_DOC =
            StreamsConfigDef.documentation(BUFFERED_RECORDS_PER_PARTITION_CONFIG);

    @Deprecated
    public static final String CACHE_MAX_BYTES_BUFFERING_DOC =
            StreamsConfigDef.documentation(CACHE_MAX_BYTES_BUFFERING_CONFIG);

    @Deprecated
    public static final String DEFAULT_CLIENT_SUPPLIER_DOC = "Creates the Kafka clients.";

    @Deprecated
    public static final String DEFAULT_DESERIALIZATION_EXCEPTION_HANDLER_CLASS_DOC =
            StreamsConfigDef.documentation(DEFAULT_DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG);

    @Deprecated
    public static final String DEFAULT_DSL_STORE_DOC = StreamsConfigDef.documentation(DEFAULT_DSL_STORE_CONFIG);

    @Deprecated
    public static final String DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_DOC =
            StreamsConfigDef.documentation(DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG);

    @Deprecated
    public static final String ENABLE_METRICS_PUSH_DOC = StreamsConfigDef.documentation(ENABLE_METRICS_PUSH_CONFIG);

    @Deprecated
    public static final String MAX_TASK_IDLE_MS_DOC = StreamsConfigDef.documentation(MAX_TASK_IDLE_MS_CONFIG);

    @Deprecated
    public static final String PROCESSING_EXCEPTION_HANDLER_CLASS_DOC =
            StreamsConfigDef.documentation(PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG);

    @Deprecated
    public static final String RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_DOC =
            StreamsConfigDef.documentation(RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_CONFIG);

    @Deprecated
    public static final String RACK_AWARE_ASSIGNMENT_STRATEGY_DOC =
            StreamsConfigDef.documentation(RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG);

    @Deprecated
    public static final String RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_DOC =
            StreamsConfigDef.documentation(RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_CONFIG);

    @Deprecated
    public static final String STATESTORE_CACHE_MAX_BYTES_DOC =
            StreamsConfigDef.documentation(STATESTORE_CACHE_MAX_BYTES_CONFIG);

    @Deprecated
    public static final String TASK_TIMEOUT_MS_DOC = StreamsConfigDef.documentation(TASK_TIMEOUT_MS_CONFIG);

    private static final Logger log = LoggerFactory.getLogger(StreamsConfig.class);
    private static final ConfigDef DEFINITION = StreamsConfigDef.definition();

    /**
     * The ids of the applications for which the warning about {@code processing.guarantee} has been logged, so that an
     * application that builds several configurations is warned once.
     */
    private static final Set<String> GUARANTEE_LOGGED = ConcurrentHashMap.newKeySet();

    private final ClassLoader classLoader = ClassLoading.currentLoader();
    private final CommitLimits commitLimits;
    private final AutoOffsetReset defaultOffsetReset;

    /**
     * Validates the settings.
     *
     * @param props settings by name; the defaults of a {@link java.util.Properties} count too
     * @throws ConfigException if a setting is missing or invalid, or conflicts with another
     */
    public StreamsConfig(Map<?, ?> props) {
        this(props, false);
    }

    /**
     * Validates the settings.
     *
     * @param props settings by name
     * @param doLog whether to write all settings to the log
     * @throws ConfigException if a setting is missing or invalid, or conflicts with another
     */
    @SuppressWarnings("this-escape") // it only reads settings, which are complete by then
    protected StreamsConfig(Map<?, ?> props, boolean doLog) {
        this(RawSettings.of(props), doLog, Set.of());
        var unknown = new UnknownSettings(StreamsConfigDef.names());
        unknown.describe(originals()).ifPresent(log::info);
        unknown.misspellings(originals()).forEach(log::warn);
        new IgnoredSettings().warnings(originals()).forEach(log::warn);
        if (AT_LEAST_ONCE.equals(getString(PROCESSING_GUARANTEE_CONFIG)) && GUARANTEE_LOGGED.add(applicationId())) {
            log.warn(
                    "application {} sets processing.guarantee=at_least_once but runs exactly-once;"
                            + " its output is transactional, so read it with isolation.level=read_committed",
                    applicationId());
        }
    }

    /**
     * Creates the configuration of a topology that overrides some settings of {@code application}. Warnings are not
     * repeated, and handler instances taken over from {@code application} are not configured again.
     *
     * @param merged the application's settings with the overrides applied
     * @param replaced the names of the overridden settings
     */
    StreamsConfig(StreamsConfig application, Map<String, ?> merged, Set<String> replaced) {
        this(RawSettings.of(merged), false, application.instancesExcept(replaced));
    }

    private StreamsConfig(Map<?, ?> settings, boolean doLog, Set<?> configured) {
        super(DEFINITION, settings, doLog);
        var clients = new ClientSettings(originals());
        this.commitLimits = clients.commitLimits(
                getLong(COMMIT_INTERVAL_MS_CONFIG), getLong(STATESTORE_UNCOMMITTED_MAX_BYTES_CONFIG));
        this.defaultOffsetReset = clients.offsetReset();
        ClusterSettings.checkTags(originalsWithPrefix(CLIENT_TAG_PREFIX), getList(RACK_AWARE_ASSIGNMENT_TAGS_CONFIG));
        configureObjects(configured);
    }

    private Set<Object> instancesExcept(Set<String> names) {
        Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
        values().forEach((name, value) -> {
            if (value instanceof Configurable && !names.contains(name)) {
                objects.add(value);
            }
        });
        return objects;
    }

    /**
     * Calls {@code configure(Map)} on each setting value that is a {@code Configurable} instance and is not already in
     * {@code configured}. Values given as classes are configured by their getters.
     */
    private void configureObjects(Set<?> configured) {
        values().values().forEach(value -> {
            if (value instanceof Configurable object && !configured.contains(object)) {
                object.configure(originals());
            }
        });
    }

    /**
     * Returns the settings that were given, as text for logs and pages. Passwords, tokens, URLs and the values of all
     * custom settings read {@code [hidden]}.
     */
    public SortedMap<String, String> displayedSettings() {
        return DisplayedSettings.of(originals());
    }

    /** Returns the tags of this instance (KIP-708): the values of its {@code client.tag.} settings, by the names behind that prefix. */
    public Map<String, String> getClientTags() {
        return originalsWithPrefix(CLIENT_TAG_PREFIX).entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, tag -> String.valueOf(tag.getValue())));
    }

    /**
     * Returns the class loader for classes named in settings, such as serdes. It is chosen when this configuration is
     * created.
     */
    public ClassLoader classLoader() {
        return classLoader;
    }

    @Override
    public <T> List<T> getConfiguredInstances(List<String> classNames, Class<T> type, Map<String, Object> overrides) {
        return ClassLoading.call(classLoader, () -> super.getConfiguredInstances(classNames, type, overrides));
    }

    /** Returns the definition of all settings. */
    public static ConfigDef configDef() {
        return StreamsConfigDef.definition();
    }

    /** Returns the name under which a setting is passed to all consumers. */
    public static String consumerPrefix(String consumerProp) {
        return CONSUMER_PREFIX + consumerProp;
    }

    /** Returns the name under which a setting is passed to the consumers of input topics. */
    public static String mainConsumerPrefix(String consumerProp) {
        return MAIN_CONSUMER_PREFIX + consumerProp;
    }

    /** Returns the name under which a setting is passed to the consumers that restore stores. */
    public static String restoreConsumerPrefix(String consumerProp) {
        return RESTORE_CONSUMER_PREFIX + consumerProp;
    }

    /** Returns the name under which a setting is passed to the consumers of global tables and stores. */
    public static String globalConsumerPrefix(String consumerProp) {
        return GLOBAL_CONSUMER_PREFIX + consumerProp;
    }

    /** Returns the name under which a setting is passed to producers. */
    public static String producerPrefix(String producerProp) {
        return PRODUCER_PREFIX + producerProp;
    }

    /** Returns the name under which a setting is passed to admin clients. */
    public static String adminClientPrefix(String adminClientProp) {
        return ADMIN_CLIENT_PREFIX + adminClientProp;
    }

    /** Returns the name of the setting that gives this instance a tag (KIP-708). */
    public static String clientTagPrefix(String clientTagKey) {
        return CLIENT_TAG_PREFIX + clientTagKey;
    }

    /** Returns the name under which a setting is passed to internal topics. */
    public static String topicPrefix(String topicProp) {
        return TOPIC_PREFIX + topicProp;
    }

    /**
     * Parses a value of {@link #TOPOLOGY_OPTIMIZATION_CONFIG} into the names of the enabled optimizations.
     *
     * @throws ConfigException if the value is invalid
     */
    public static Set<String> verifyTopologyOptimizationConfigs(String config) {
        String problem = Optimizations.problem(config);
        if (problem != null) {
            throw new ConfigException(TOPOLOGY_OPTIMIZATION_CONFIG + " = " + config + " is refused: it " + problem
                    + ". Allowed: " + Optimizations.ALLOWED + ".");
        }
        return Optimizations.read(config);
    }

    /** Returns the application's id. */
    public String applicationId() {
        return getString(APPLICATION_ID_CONFIG);
    }

    /** Returns a supplier of the class in {@code default.client.supplier}, or the default one. */
    public KafkaClientSupplier getKafkaClientSupplier() {
        return DefaultKafkaClientSupplier.configuredIn(originals());
    }

    /**
     * Checks that the application id can prefix topic names. The constructor does not, because tests use placeholders.
     *
     * @throws ConfigException if it cannot
     */
    public void checkApplicationId() {
        if (!Rule.TOPIC_CHARACTERS.matcher(applicationId()).matches()) {
            Strictness.of(originals())
                    .reject(new ConfigException(
                            APPLICATION_ID_CONFIG,
                            applicationId(),
                            "it prefixes topic names, so use a-z, A-Z, 0-9, '.', '_' and '-'"));
        }
    }

    /** Returns false: instances always use the classic group protocol. */
    protected boolean isStreamsProtocolEnabled() {
        return false;
    }

    /**
     * Returns {@code bootstrap.servers} as one string: comma-separated brokers, {@code embedded:PATH} or {@code
     * memory:NAME}.
     */
    public String bootstrapServers() {
        return address().text();
    }

    /**
     * Returns the parent of each application's local state directory: {@link #STATE_DIR_CONFIG}, if that is set.
     *
     * <p>The default depends on {@code bootstrap.servers}. For {@code embedded:PATH} it is {@code PATH-state}; for
     * {@code memory:NAME} a temporary directory unique to this process; for Kafka brokers {@code .streamwright/state}
     * in the user's home.
     */
    public Path stateDirectory() {
        String configured = getString(STATE_DIR_CONFIG);
        return configured == null ? address().defaultStateDirectory(Strictness.of(originals())) : Path.of(configured);
    }

    /** Returns the sampling configuration and recording level of metrics. */
    public MetricConfig metricConfig() {
        return MetricSettings.config(this);
    }

    /**
     * Returns new reporters of metrics.
     *
     * @throws org.apache.kafka.common.KafkaException if one of the classes is not found, or is no reporter
     */
    public List<MetricsReporter> metricsReporters() {
        return getConfiguredInstances(METRIC_REPORTER_CLASSES_CONFIG, MetricsReporter.class);
    }

    /** Returns the commit interval, the transaction timeout and the limit on uncommitted state. */
    public CommitLimits commitLimits() {
        return commitLimits;
    }

    /**
     * Returns how many bytes of heap persistent stores may use to keep committed entries in memory, shared by all tasks
     * in the process.
     */
    public long stateMemoryMaxBytes() {
        return getLong(STATE_MEMORY_MAX_BYTES_CONFIG);
    }

    /** Returns the configured size of the record cache in bytes; 0 makes tables forward every update. */
    public long cacheMaxBytes() {
        return getLong(nameInUse(STATESTORE_CACHE_MAX_BYTES_CONFIG, StoreSettings.CACHE_MAX_BYTES_BUFFERING));
    }

    /** Returns the default offset reset policy, which is earliest unless configured. */
    public AutoOffsetReset defaultOffsetReset() {
        return defaultOffsetReset;
    }

    /** Returns the default isolation level of interactive queries. */
    public IsolationLevel defaultInteractiveQueryIsolationLevel() {
        return QuerySettings.isolationLevel(getString(DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG));
    }

    /** Returns the configuration for an admin client that connects like the application's own. */
    public Map<String, Object> getAdminConfigs(String clientId) {
        return kafkaClients().admin(clientId);
    }

    /**
     * Returns the configuration of the tasks' byte-array producers, without a transactional id, which cannot be shared.
     */
    public Map<String, Object> getProducerConfigs(String clientId) {
        return kafkaClients().producer(clientId);
    }

    /**
     * Returns the configuration of a byte-array input consumer in the given group.
     *
     * @param threadIdx appended to {@code group.instance.id}, if set, to make it unique
     */
    public Map<String, Object> getMainConsumerConfigs(String groupId, String clientId, int threadIdx) {
        Map<String, Object> settings = kafkaClients().consumer(clientId, MAIN_CONSUMER_PREFIX);
        settings.put(CommonClientConfigs.GROUP_ID_CONFIG, groupId);
        settings.computeIfPresent(CommonClientConfigs.GROUP_INSTANCE_ID_CONFIG, (_, id) -> id + "-" + threadIdx);
        return settings;
    }

    /** Returns the configuration of a byte-array restore consumer, which has no group. */
    public Map<String, Object> getRestoreConsumerConfigs(String clientId) {
        return kafkaClients().loneConsumer(clientId, RESTORE_CONSUMER_PREFIX);
    }

    /** Returns the configuration of a byte-array global consumer, which has no group. */
    public Map<String, Object> getGlobalConsumerConfigs(String clientId) {
        return kafkaClients().loneConsumer(clientId, GLOBAL_CONSUMER_PREFIX);
    }

    private KafkaClientSettings kafkaClients() {
        return new KafkaClientSettings(bootstrapServers(), originals());
    }

    /** Returns the settings for internal topics, without their prefix. */
    public Map<String, String> topicSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        originalsWithPrefix(TOPIC_PREFIX).forEach((name, value) -> settings.put(name, String.valueOf(value)));
        return settings;
    }

    /** Returns a new, configured instance of the default key serde, or null if none is set. */
    public @Nullable Serde<?> defaultKeySerde() {
        return serde(DEFAULT_KEY_SERDE_CLASS_CONFIG, true);
    }

    /** Returns a new, configured instance of the default value serde, or null if none is set. */
    public @Nullable Serde<?> defaultValueSerde() {
        return serde(DEFAULT_VALUE_SERDE_CLASS_CONFIG, false);
    }

    /** Returns a new instance of the default timestamp extractor. */
    public TimestampExtractor defaultTimestampExtractor() {
        return getConfiguredInstance(DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG, TimestampExtractor.class);
    }

    /** Returns the configured transaction error handler. If it was set as a class, each call creates a new instance. */
    public TransactionErrorHandler transactionErrorHandler() {
        return instance(TRANSACTION_ERROR_HANDLER_CONFIG, TransactionErrorHandler.class);
    }

    /** Returns the configured error classifier. If it was set as a class, each call creates a new instance. */
    public ErrorClassifier errorClassifier() {
        return get(TRANSACTION_ERROR_CLASSIFIER_CONFIG) == null
                ? ErrorClassifier.standard()
                : instance(TRANSACTION_ERROR_CLASSIFIER_CONFIG, ErrorClassifier.class);
    }

    /**
     * Returns the configured deserialization exception handler. If it was set as a class, each call creates a new
     * instance.
     */
    public DeserializationExceptionHandler deserializationExceptionHandler() {
        return instance(
                nameInUse(
                        DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG, ErrorSettings.DEFAULT_DESERIALIZATION_HANDLER),
                DeserializationExceptionHandler.class);
    }

    /**
     * Returns the configured processing exception handler. If it was set as a class, each call creates a new instance.
     */
    public ProcessingExceptionHandler processingExceptionHandler() {
        return instance(PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG, ProcessingExceptionHandler.class);
    }

    /**
     * Returns the configured production exception handler. If it was set as a class, each call creates a new instance.
     */
    public ProductionExceptionHandler productionExceptionHandler() {
        return instance(
                nameInUse(PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG, ErrorSettings.DEFAULT_PRODUCTION_HANDLER),
                ProductionExceptionHandler.class);
    }

    /**
     * Returns the configured deserialization exception handler.
     *
     * @deprecated use {@link #deserializationExceptionHandler()}
     */
    @Deprecated
    public DeserializationExceptionHandler defaultDeserializationExceptionHandler() {
        return deserializationExceptionHandler();
    }

    /**
     * Returns the configured production exception handler.
     *
     * @deprecated use {@link #productionExceptionHandler()}
     */
    @Deprecated
    public ProductionExceptionHandler defaultProductionExceptionHandler() {
        return productionExceptionHandler();
    }

    /** Returns whether {@link #ERRORS_SKIP_SCOPE_CONFIG} is set to {@link #ERRORS_SKIP_SCOPE_RECORD}. */
    public boolean skipsWholeRecords() {
        return ERRORS_SKIP_SCOPE_RECORD.equalsIgnoreCase(getString(ERRORS_SKIP_SCOPE_CONFIG));
    }

    /** Returns the dead letter topic of the built-in handlers, or null if none is set. */
    public @Nullable String deadLetterQueueTopic() {
        return getString(ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
    }

    private String nameInUse(String name, String olderName) {
        return originals().containsKey(name) ? name : olderName;
    }

    private <T> T instance(String name, Class<T> type) {
        Object value = get(name);
        return value instanceof Class<?> ? getConfiguredInstance(name, type) : type.cast(value);
    }

    private @Nullable Serde<?> serde(String name, boolean isKey) {
        if (getClass(name) == null) {
            return null;
        }
        Serde<?> serde = getConfiguredInstance(name, Serde.class);
        try {
            ClassLoading.run(classLoader, () -> serde.configure(originals(), isKey));
        } catch (RuntimeException e) {
            throw new StreamsException(
                    "cannot configure " + name + " " + serde.getClass().getName() + ": "
                            + Objects.toString(e.getMessage(), e.toString()),
                    e);
        }
        return serde;
    }

    private LogAddress address() {
        return LogAddress.of(getList(BOOTSTRAP_SERVERS_CONFIG));
    }

    /** Internal Kafka Streams settings that tests often set. They have no effect, because emission is not throttled. */
    public static class InternalConfig {
        public static final String EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX =
                "__emit.interval.ms.kstreams.outer.join.spurious.results.fix__";
        public static final String EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION =
                "__emit.interval.ms.kstreams.windowed.aggregation__";

        private InternalConfig() {}
    }
}
