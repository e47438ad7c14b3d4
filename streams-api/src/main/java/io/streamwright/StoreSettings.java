package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Values;
import io.streamwright.bytes.HeapShare;
import io.streamwright.settings.CommitLimits;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.RocksDBConfigSetter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** Defines the state store settings. */
final class StoreSettings {
    private StoreSettings() {}

    /** Older name of {@code statestore.cache.max.bytes}. */
    static final String CACHE_MAX_BYTES_BUFFERING = "cache.max.bytes.buffering";

    /**
     * The deprecated choice between RocksDB and in-memory DSL stores, replaced by {@code dsl.store.suppliers.class}.
     */
    static final String DEFAULT_DSL_STORE = "default.dsl.store";

    static final String ROCKS_DB = "rocksDB";
    static final String IN_MEMORY = "in_memory";

    private static final long MEBIBYTE = 1024 * 1024;

    private static final Rule DIRECTORY =
            new Rule("the path of a directory", value -> LogAddress.problemOfPath((String) value));

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.STATE_DIR_CONFIG,
                    Values.optional(STRING, DIRECTORY, "Leave it out for the default directory."),
                    HIGH,
                    "The parent of each application's state directory. If unset: PATH-state for "
                            + "embedded:PATH, a temporary directory for memory:NAME, and ~/.streamwright/state for "
                            + "Kafka."),
            bytes(
                    StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                    10 * MEBIBYTE,
                    0,
                    MEDIUM,
                    "With 0, tables forward every update. With any other value, they forward one per key and "
                            + "transaction."),
            bytes(
                    StreamsConfig.STATE_MEMORY_MAX_BYTES_CONFIG,
                    HeapShare.CACHED_STATE.bytes(),
                    0,
                    MEDIUM,
                    "Heap for committed state, shared by all tasks in the process."),
            new Setting(
                    StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG,
                    Values.defaultsTo(
                            "",
                            new Rule(
                                    "a directory, or s3://BUCKET/PREFIX",
                                    value -> problemOfSnapshotLocation((String) value))),
                    MEDIUM,
                    "Where snapshots of the stores are kept, from which an empty disk starts. Empty for none."),
            Setting.ms(
                    StreamsConfig.STATE_SNAPSHOT_INTERVAL_MS_CONFIG,
                    TimeUnit.MINUTES.toMillis(15),
                    1,
                    LOW,
                    "The least time between two snapshots of a store. More than a day counts as a day."),
            bytes(
                    CACHE_MAX_BYTES_BUFFERING,
                    10 * MEBIBYTE,
                    0,
                    MEDIUM,
                    "Deprecated name of " + StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG + "."),
            bytes(
                    StreamsConfig.STATESTORE_UNCOMMITTED_MAX_BYTES_CONFIG,
                    HeapShare.UNCOMMITTED_STATE.bytes(),
                    CommitLimits.UNBOUNDED,
                    LOW,
                    "The amount of uncommitted state, divided among the tasks, that triggers an early commit."
                            + " -1 disables the limit."),
            Setting.flag(
                    StreamsConfig.TRANSACTIONAL_STATE_STORES_CONFIG,
                    true,
                    LOW,
                    "Has no effect: stores always take part in transactions."),
            Setting.flag(
                    StreamsConfig.ALLOW_OS_GROUP_WRITE_ACCESS_CONFIG,
                    false,
                    LOW,
                    "Whether the state directory is group-writable."),
            Setting.ms(
                    StreamsConfig.STATE_CLEANUP_DELAY_MS_CONFIG,
                    600_000,
                    0,
                    LOW,
                    "How long local state is kept after its task has moved away."),
            Setting.ms(
                    StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG,
                    StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_DISABLED,
                    StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_DISABLED,
                    LOW,
                    "The age at which unused local state is deleted at startup. -1 disables this."),
            Setting.ms(
                    StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG,
                    TimeUnit.DAYS.toMillis(1),
                    0,
                    LOW,
                    "How much longer than a window or session store its changelog retains records, in stream time."),
            new Setting(
                    StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG,
                    Values.optionalClass(RocksDBConfigSetter.class, "Leave it out for the built-in options."),
                    LOW,
                    "Customizes the RocksDB options of each store."),
            new Setting(
                    StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                    Values.optionalClass(DslStoreSuppliers.class, "Leave it out for persistent stores."),
                    LOW,
                    "Supplies the stores of DSL operators that have no supplier. If unset, they are " + "persistent."),
            new Setting(
                    DEFAULT_DSL_STORE,
                    Values.oneOf(ROCKS_DB, IN_MEMORY),
                    LOW,
                    "Deprecated. The store type of a topology that is built with a TopologyConfig, unless "
                            + "dsl.store.suppliers.class is set."),
            new Setting(
                    StreamsConfig.DSL_STORE_FORMAT_CONFIG,
                    Values.oneOfAnyCase(StreamsConfig.DSL_STORE_FORMAT_DEFAULT, StreamsConfig.DSL_STORE_FORMAT_HEADERS),
                    LOW,
                    "Whether stores of DSL operators keep headers (KIP-1285)."));

    private static @Nullable String problemOfSnapshotLocation(String location) {
        if (location.matches("[A-Za-z][A-Za-z0-9+.-]+:.*")) {
            return location.matches("s3://[\\w.-]+([/?].*)?")
                    ? null
                    : "is neither a path nor the address of an S3 bucket";
        }
        return location.isEmpty() ? null : LogAddress.problemOfPath(location);
    }

    private static Setting bytes(
            String name, long defaultBytes, long lowest, ConfigDef.Importance importance, String documentation) {
        return new Setting(name, Values.number(defaultBytes, lowest, "bytes"), importance, documentation);
    }
}
