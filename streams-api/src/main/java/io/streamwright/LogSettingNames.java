package io.streamwright;

/** The names of the log and client settings, inherited by {@link StreamsConfig}. */
interface LogSettingNames {

    /**
     * Where the log is: {@code embedded:PATH} for a directory of this machine, {@code memory:NAME} for a log that ends with the
     * process, or a list of {@code host:port} for the brokers of Apache Kafka.
     *
     * <p>Text or list; required.
     */
    String BOOTSTRAP_SERVERS_CONFIG = "bootstrap.servers";

    /** The prefix of thread and metric names. Defaults to the application id. */
    String CLIENT_ID_CONFIG = "client.id";

    /** Replicas of internal topics; -1 takes the log's default. Number; default -1. */
    String REPLICATION_FACTOR_CONFIG = "replication.factor";

    /** How long to wait before a failed call is repeated. Milliseconds; default 100. */
    String RETRY_BACKOFF_MS_CONFIG = "retry.backoff.ms";

    /** How long to wait for the response to a request. Milliseconds; default 40000. */
    String REQUEST_TIMEOUT_MS_CONFIG = "request.timeout.ms";

    /**
     * When a commit to the embedded log counts as durable: {@link #EMBEDDED_FLUSH_SYNC} or {@link #EMBEDDED_FLUSH_OS}. Text; default
     * sync.
     */
    String EMBEDDED_FLUSH_CONFIG = "embedded.flush";

    /** Whether the embedded log creates missing topics that the topology uses. Default true. */
    String EMBEDDED_AUTO_CREATE_TOPICS_CONFIG = "embedded.auto.create.topics";

    /** The partition count of automatically created topics. Default 1. */
    String EMBEDDED_DEFAULT_PARTITIONS_CONFIG = "embedded.default.partitions";

    /** A commit is on the disk before it is acknowledged. */
    String EMBEDDED_FLUSH_SYNC = "sync";

    /** A commit is with the operating system before it is acknowledged: it outlives the process, not a loss of power. */
    String EMBEDDED_FLUSH_OS = "os";

    /** How often the records of repartition topics that nobody needs any more are deleted. Milliseconds; default 30000. */
    String REPARTITION_PURGE_INTERVAL_MS_CONFIG = "repartition.purge.interval.ms";

    /** The security protocol of broker connections. Ignored by the embedded log. Default PLAINTEXT. */
    String SECURITY_PROTOCOL_CONFIG = "security.protocol";

    /** The idle time after which a connection is closed. Ignored by the embedded log. Milliseconds; default 540000. */
    String CONNECTIONS_MAX_IDLE_MS_CONFIG = "connections.max.idle.ms";

    /** The maximum time between metadata refreshes. Ignored by the embedded log. Milliseconds; default 300000. */
    String METADATA_MAX_AGE_CONFIG = "metadata.max.age.ms";

    /** The initial backoff before reconnecting to a broker. Ignored by the embedded log. Milliseconds; default 50. */
    String RECONNECT_BACKOFF_MS_CONFIG = "reconnect.backoff.ms";

    /** The maximum backoff before reconnecting to a broker. Ignored by the embedded log. Milliseconds; default 1000. */
    String RECONNECT_BACKOFF_MAX_MS_CONFIG = "reconnect.backoff.max.ms";

    /** The socket receive buffer size; -1 for the OS default. Ignored by the embedded log. Bytes; default 32768. */
    String RECEIVE_BUFFER_CONFIG = "receive.buffer.bytes";

    /** The socket send buffer size; -1 for the OS default. Ignored by the embedded log. Bytes; default 131072. */
    String SEND_BUFFER_CONFIG = "send.buffer.bytes";

    /**
     * Whether clients push metrics to brokers that request them (KIP-1076). Ignored by the embedded log. Default true.
     */
    String ENABLE_METRICS_PUSH_CONFIG = "enable.metrics.push";

    /** Whether to push the topology description to brokers (KIP-1331). Accepted but has no effect. Default true. */
    String TOPOLOGY_DESCRIPTION_PUSH_ENABLED_CONFIG = "topology.description.push.enabled";

    /** Passes a setting to all consumers. */
    String CONSUMER_PREFIX = "consumer.";

    /** The prefix of input consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    String MAIN_CONSUMER_PREFIX = "main.consumer.";

    /** The prefix of restore consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    String RESTORE_CONSUMER_PREFIX = "restore.consumer.";

    /** The prefix of global consumer settings; overrides {@link #CONSUMER_PREFIX}. */
    String GLOBAL_CONSUMER_PREFIX = "global.consumer.";

    /** Passes a setting to producers. */
    String PRODUCER_PREFIX = "producer.";

    /** Passes a setting to admin clients. */
    String ADMIN_CLIENT_PREFIX = "admin.";

    /** Passes a setting to the internal topics that the application creates. */
    String TOPIC_PREFIX = "topic.";

    /** Starts the name of a tag of this instance (KIP-708). */
    String CLIENT_TAG_PREFIX = "client.tag.";
}
