package io.streamwright;

/** The names of the state store settings, inherited by {@link StreamsConfig}. */
interface StoreSettingNames {

    /** Where stores are kept, in a directory for each application. Path; default: see {@link StreamsConfig#stateDirectory()}. */
    String STATE_DIR_CONFIG = "state.dir";

    /**
     * Heap for the committed state of persistent stores, shared by all tasks in the process; the rest is read from RocksDB. If
     * applications in one process differ, the smallest positive value applies. Bytes; default a quarter of the maximum heap.
     */
    String STATE_MEMORY_MAX_BYTES_CONFIG = "state.memory.max.bytes";

    /**
     * With 0, tables forward every update. With any other value they forward one update per key and transaction. Memory is set by
     * {@link #STATE_MEMORY_MAX_BYTES_CONFIG}. Bytes; default 10 MiB.
     */
    String STATESTORE_CACHE_MAX_BYTES_CONFIG = "statestore.cache.max.bytes";

    /**
     * Uncommitted state of all workers at which a task commits early; -1 sets no bound. Bytes; default 64 MiB, or a tenth of the
     * maximum heap if that is less.
     */
    String STATESTORE_UNCOMMITTED_MAX_BYTES_CONFIG = "statestore.uncommitted.max.bytes";

    /**
     * Whether the OS group gets write as well as read access to the state directory. Other users get neither. Default
     * false.
     */
    String ALLOW_OS_GROUP_WRITE_ACCESS_CONFIG = "allow.os.group.write.access";

    /**
     * How long a migrated task's state is kept, so that it restores quickly if it returns. Milliseconds; default
     * 600000.
     */
    String STATE_CLEANUP_DELAY_MS_CONFIG = "state.cleanup.delay.ms";

    /**
     * The idle age at which a task's state is deleted at startup (KIP-1259). Useful if an application may be stopped
     * for longer than its changelogs retain tombstones ({@code delete.retention.ms}). Milliseconds; default -1,
     * disabled.
     */
    String STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG = "state.cleanup.dir.max.age.ms";

    /** Value of {@link #STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG} with which no state is too old. */
    long STATE_CLEANUP_DIR_MAX_AGE_MS_DISABLED = -1;

    /**
     * Extra retention for window and session changelogs, to allow for clock drift. Applied when the changelog is
     * created. Milliseconds; default one day.
     */
    String WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG = "windowstore.changelog.additional.retention.ms";

    /** Whether stores take part in the transactions of their tasks; here they always do. Boolean; default true. */
    String TRANSACTIONAL_STATE_STORES_CONFIG = "enable.transactional.statestores";

    /**
     * Changes the settings that RocksDB has for each store: a class of {@link io.streamwright.state.RocksDBConfigSetter}. Class; default:
     * none.
     */
    String ROCKSDB_CONFIG_SETTER_CLASS_CONFIG = "rocksdb.config.setter";

    /** The default {@link io.streamwright.state.DslStoreSuppliers} class (KIP-954). Defaults to persistent stores. */
    String DSL_STORE_SUPPLIERS_CLASS_CONFIG = "dsl.store.suppliers.class";

    /**
     * The format of DSL stores without an explicit supplier (KIP-1285): {@link #DSL_STORE_FORMAT_DEFAULT} (the default)
     * or {@link #DSL_STORE_FORMAT_HEADERS}, ignoring case.
     */
    String DSL_STORE_FORMAT_CONFIG = "dsl.store.format";

    /** Value of {@link #DSL_STORE_FORMAT_CONFIG}: rows without headers. */
    String DSL_STORE_FORMAT_DEFAULT = "DEFAULT";

    /**
     * Value of {@link #DSL_STORE_FORMAT_CONFIG}: with headers. Rows of tables have those that their serializers add; records that wait to
     * be joined have their own.
     */
    String DSL_STORE_FORMAT_HEADERS = "HEADERS";
}
