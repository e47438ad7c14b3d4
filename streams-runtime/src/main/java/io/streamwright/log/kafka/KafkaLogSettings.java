package io.streamwright.log.kafka;

import static io.streamwright.StreamsConfig.GLOBAL_CONSUMER_PREFIX;
import static io.streamwright.StreamsConfig.MAIN_CONSUMER_PREFIX;
import static io.streamwright.StreamsConfig.RESTORE_CONSUMER_PREFIX;

import com.google.common.math.LongMath;
import com.google.common.primitives.Ints;
import io.streamwright.StreamsConfig;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.settings.KafkaClientSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * Derives each Kafka client's configuration from {@link KafkaClientSettings} and the client's role.
 *
 * @param address the bootstrap servers
 * @param config the application's settings
 */
record KafkaLogSettings(String address, Map<String, ?> config) {
    private static final int DEFAULT_MAX_REQUEST_BYTES = 1024 * 1024;

    private static final long DEFAULT_MAX_BLOCK_MS = 60_000;
    private static final long DEFAULT_MAX_POLL_INTERVAL_MS = 300_000;

    /**
     * The default {@code request.timeout.ms}. A broker that hangs keeps its connections open, and a client looks for
     * the new leaders and coordinators only when a request has timed out. The clients repeat such requests.
     */
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    /** Kafka's own default. */
    private static final int SLOW_LINK_REQUEST_TIMEOUT_MS = 30_000;

    /**
     * The default {@code metadata.max.age.ms} of the admin client, whose metadata is only the list of brokers. A call
     * that waits for a connection to a frozen broker looks for another only once that broker has left the list.
     */
    private static final long BROKER_LIST_MAX_AGE_MS = 2_000;

    /** A rebootstrap closes an admin client's connections, so one frozen broker must not cause it. See {@link AdminRebootstrap}. */
    private static final long REBOOTSTRAP_MARGIN_MS = 10_000;

    /**
     * The default {@code metadata.max.age.ms} of producers. Otherwise each one that was idle would wait for a frozen
     * broker in its turn, long after the cluster has replaced it. With many producers it grows, so that together they
     * send one request in {@link #METADATA_REQUEST_INTERVAL_MS}.
     */
    private static final long PRODUCER_METADATA_MAX_AGE_MS = 5_000;

    private static final long METADATA_REQUEST_INTERVAL_MS = 1_000;

    /** The default {@code session.timeout.ms}: how long the tasks of a crashed instance have no owner. */
    private static final long SESSION_TIMEOUT_MS = 10_000;

    /** The default {@code heartbeat.interval.ms}: how late a member learns of a rebalance. */
    private static final long HEARTBEAT_INTERVAL_MS = 1_000;

    private static final int MIN_HEARTBEATS_PER_SESSION = 3;
    private static final int MIN_SESSIONS_PER_REBALANCE = 3;

    /**
     * The default {@code retry.backoff.ms} of producers: the delay before a request is retried because the previous
     * transaction was still completing.
     */
    private static final int RETRY_BACKOFF_MS = 20;

    /** Room beside the records, without which a response would take one more region of G1. */
    private static final int RESPONSE_FIELD_BYTES = 8 << 10;

    /** A little more than a committer appends in twice the {@code linger.ms}, so that its window does not wait for a batch that lingers. */
    private static final int RECORDS_PER_LINGER_MS = 2_400;

    /** The {@code fetch.max.wait.ms} of a consumer whose fetch in flight may lack partitions; see {@link ReaderConsumers}. */
    private static final int BUSY_FETCH_WAIT_MS = 20;

    /** Lets the operating system size a socket buffer; the clients' fixed sizes are smaller than a batch. */
    private static final int AUTOMATIC_SOCKET_BUFFER = -1;

    KafkaLogSettings {
        config = new HashMap<>(config); // may hold nulls
    }

    Map<String, Object> admin() {
        Map<String, Object> settings = backgroundAdmin();
        settings.putIfAbsent(AdminClientConfig.METADATA_MAX_AGE_CONFIG, BROKER_LIST_MAX_AGE_MS);
        return settings;
    }

    /** Returns the settings of an admin client for which nothing waits, and which therefore need not poll the list of brokers. */
    Map<String, Object> backgroundAdmin() {
        Map<String, Object> settings = clients().admin(clientName() + "-admin");
        settings.putIfAbsent(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        settings.putIfAbsent(AdminRebootstrap.TRIGGER_MS, defaultTriggerMs(settings));
        return settings;
    }

    private static long defaultTriggerMs(Map<String, Object> admin) {
        return number(admin, AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS) + REBOOTSTRAP_MARGIN_MS;
    }

    /** Returns whether an admin client without metadata returns to the bootstrap servers as soon as by default. */
    static boolean rebootstrapsSoon(Map<String, Object> admin) {
        return number(admin, AdminRebootstrap.TRIGGER_MS, Long.MAX_VALUE) <= defaultTriggerMs(admin);
    }

    int adminTimeoutMs() {
        return Ints.saturatedCast(number(admin(), AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS));
    }

    private KafkaClientSettings clients() {
        return new KafkaClientSettings(address, config);
    }

    /**
     * Returns the settings of a manually assigned consumer: no group, no commits and no offset reset.
     *
     * @param number the suffix that makes its client id unique
     */
    Map<String, Object> reader(ReaderOptions options, boolean isBounded, int number) {
        return reader(options, isBounded, number, REQUEST_TIMEOUT_MS);
    }

    private Map<String, Object> reader(ReaderOptions options, boolean isBounded, int number, int requestTimeoutMs) {

        // Code that reads the metrics of Kafka Streams tells the consumers apart by these endings.
        String ending = switch (options.purpose()) {
            case INPUT -> "";
            case RESTORE -> "-restore-consumer";
            case GLOBAL -> "-global-consumer";
        };
        Map<String, Object> settings =
                clients().loneConsumer(clientName() + "-consumer-" + number + ending, prefixOf(options));
        PollLimits limits = pollLimits(options);
        settings.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, limits.stepRecords());
        long partitionBytes = HeapShare.FETCH_OF_A_PARTITION.bytes();
        long fetchBytes = limits.bytes();
        if (options.purpose() == ReaderOptions.Purpose.INPUT) {
            long wanted = number(settings, ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, inputFetchBytes());
            fetchBytes = Math.min(fetchBytes, Math.max(wanted, inputFetchBytes()));
        }
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, (int) fetchBytes);
        settings.putIfAbsent(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, (int) partitionBytes);
        settings.putIfAbsent(ConsumerConfig.RECEIVE_BUFFER_CONFIG, AUTOMATIC_SOCKET_BUFFER);
        if (isBounded) {
            settings.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, BUSY_FETCH_WAIT_MS);
        }
        long fetchWaitMs =
                number(settings, ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, ReaderConsumers.MAIN_FETCH_WAIT_MS);
        settings.putIfAbsent(
                ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, Ints.saturatedCast(requestTimeoutMs + fetchWaitMs));
        return settings;
    }

    /**
     * A response is one array, which lives until its slowest partition is processed. After so long, G1 frees it only when it marks
     * the whole heap, and grows the heap until then. So a response is kept small enough to have the records of few partitions.
     */
    private static long inputFetchBytes() {
        return Math.max(1 << 20, HeapShare.FETCH_OF_INPUT.bytes()) - RESPONSE_FIELD_BYTES;
    }

    private static String prefixOf(ReaderOptions options) {
        return switch (options.purpose()) {
            case INPUT -> MAIN_CONSUMER_PREFIX;
            case RESTORE -> RESTORE_CONSUMER_PREFIX;
            case GLOBAL -> GLOBAL_CONSUMER_PREFIX;
        };
    }

    PollLimits pollLimits(ReaderOptions options) {
        Map<String, Object> configured = clients().loneConsumer(clientName(), prefixOf(options));
        String records = ConsumerConfig.MAX_POLL_RECORDS_CONFIG;
        return PollLimits.of(
                options,
                HeapShare.plannedHeapBytes(),
                configured.get(records) == null
                        ? OptionalInt.empty()
                        : OptionalInt.of(Ints.saturatedCast(number(configured, records, 0))),
                !BuiltInClients.areReplacedIn(config)
                        && !configured.containsKey(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG));
    }

    /** Returns the settings of a reader whose responses take too long for the usual request timeout. */
    Map<String, Object> slowLinkReader(ReaderOptions options, boolean isBounded, int number) {
        return reader(options, isBounded, number, SLOW_LINK_REQUEST_TIMEOUT_MS);
    }

    /** Derives the settings of a reader's busy consumer from those of its main one; empty if the user has set the wait. */
    static Optional<Map<String, Object>> busyReader(Map<String, Object> main) {
        if (main.containsKey(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG)) {
            return Optional.empty();
        }
        Map<String, Object> settings = new HashMap<>(main);
        settings.put(ConsumerConfig.CLIENT_ID_CONFIG, main.get(ConsumerConfig.CLIENT_ID_CONFIG) + "-busy");
        settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, BUSY_FETCH_WAIT_MS);
        return Optional.of(settings);
    }

    /** Returns the settings of a consumer that is a member of a group, and reads nothing. */
    Map<String, Object> member(String groupId, Optional<String> instanceId) {
        Map<String, Object> settings = clients().consumer(memberClientId(), MAIN_CONSUMER_PREFIX);
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, groupId);
        instanceId.ifPresent(id -> settings.putIfAbsent(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG, id));
        settings.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        settings.putIfAbsent(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);

        long sessionMs = sessionTimeout().toMillis();
        settings.putIfAbsent(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, Ints.saturatedCast(sessionMs));
        settings.putIfAbsent(
                ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG,
                Ints.saturatedCast(Math.min(HEARTBEAT_INTERVAL_MS, sessionMs / MIN_HEARTBEATS_PER_SESSION)));
        // This is also the rebalance timeout. A rebalance that times out before a silent static member's session does
        // keeps that member, and assigns tasks by its stale subscription.
        long pollIntervalMs =
                number(settings, ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, DEFAULT_MAX_POLL_INTERVAL_MS);
        settings.put(
                ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG,
                Ints.saturatedCast(Math.max(pollIntervalMs, MIN_SESSIONS_PER_REBALANCE * sessionMs)));
        return settings;
    }

    String memberClientId() {
        return clientName() + "-member";
    }

    /** Returns the member's session timeout. The default grows to fit a configured heartbeat interval. */
    Duration sessionTimeout() {
        Map<String, Object> configured = clients().consumer(clientName(), MAIN_CONSUMER_PREFIX);
        long heartbeatMs = number(configured, ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, HEARTBEAT_INTERVAL_MS);
        long defaultMs = Math.max(SESSION_TIMEOUT_MS, MIN_HEARTBEATS_PER_SESSION * heartbeatMs);
        return Duration.ofMillis(number(configured, ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, defaultMs));
    }

    /** Returns the settings of the producer of a transactional id. */
    Map<String, Object> producer(WriterOptions options, ProducerSizing sizing) {
        Map<String, Object> settings = clients().producer(clientName() + "-" + options.transactionalId() + "-producer");
        settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, options.transactionalId());
        settings.put(
                ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
                Math.toIntExact(options.transactionTimeout().toMillis()));

        settings.put(
                ProducerConfig.MAX_BLOCK_MS_CONFIG,
                Math.min(maxBlockMs(settings), Math.max(1, options.openTimeout().toMillis())));
        settings.putIfAbsent(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        settings.putIfAbsent(
                ProducerConfig.METADATA_MAX_AGE_CONFIG,
                Math.max(PRODUCER_METADATA_MAX_AGE_MS, options.load().writers() * METADATA_REQUEST_INTERVAL_MS));
        settings.putIfAbsent(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, RETRY_BACKOFF_MS);
        settings.putIfAbsent(ProducerConfig.SEND_BUFFER_CONFIG, AUTOMATIC_SOCKET_BUFFER);
        // A send window must not wait for a lingering batch, and the client refuses a delivery timeout without room for
        // it.
        if (sendWindowBytes(sizing) == SendWindow.UNLIMITED
                && !settings.containsKey(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)) {
            settings.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, sizing.lingerMs());
        }
        sizeBuffers(settings, sizing);
        return settings;
    }

    /** Returns the settings of a producer that only asks for a topic's metadata. */
    Map<String, Object> metadataProducer(Duration maxWait) {
        Map<String, Object> settings = clients().producer(clientName() + "-metadata-producer");
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
        settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, Math.min(maxBlockMs(settings), maxWait.toMillis()));
        settings.putIfAbsent(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, RETRY_BACKOFF_MS);
        return settings;
    }

    /** Returns the settings of a producer that sends small messages at once, and gives them up soon. */
    Map<String, Object> heartbeatProducer() {
        Map<String, Object> settings = clients().producer(clientName());
        settings.put(ProducerConfig.CLIENT_ID_CONFIG, clientName() + "-heartbeat-producer");
        settings.remove(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG);
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
        settings.put(ProducerConfig.ACKS_CONFIG, "1");
        settings.put(ProducerConfig.RETRIES_CONFIG, 0);
        settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        settings.put(ProducerConfig.BATCH_SIZE_CONFIG, 0);
        settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
        settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0);
        settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        return settings;
    }

    /** Returns the settings of a consumer that gets each new message at once, from the partition's leader. */
    Map<String, Object> heartbeatConsumer() {
        Map<String, Object> settings = clients().loneConsumer(clientName(), RESTORE_CONSUMER_PREFIX);
        settings.put(ConsumerConfig.CLIENT_ID_CONFIG, clientName() + "-heartbeat-consumer");
        settings.keySet()
                .removeAll(Set.of(
                        ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG,
                        ConsumerConfig.CLIENT_RACK_CONFIG,
                        ConsumerConfig.FETCH_MIN_BYTES_CONFIG,
                        ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                        ConsumerConfig.FETCH_MAX_BYTES_CONFIG,
                        ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG,
                        ConsumerConfig.MAX_POLL_RECORDS_CONFIG));
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "latest");
        settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        return settings;
    }

    /** Returns the producer settings as the application has configured them. */
    Map<String, Object> configuredProducer() {
        return clients().producer(clientName());
    }

    private void sizeBuffers(Map<String, Object> producer, ProducerSizing sizing) {
        long bufferBytes = number(producer, ProducerConfig.BUFFER_MEMORY_CONFIG, sizing.shareBytes());
        int defaultBatchBytes = Math.min(sizing.batchBytes(bufferBytes), maxRequestBytes(producer));
        producer.putIfAbsent(ProducerConfig.BATCH_SIZE_CONFIG, defaultBatchBytes);
        long batchBytes = number(producer, ProducerConfig.BATCH_SIZE_CONFIG, defaultBatchBytes);
        if (compresses(producer) && sizing.maxMessageBytes() < batchBytes) {
            // The producer splits a refused batch by batch.size, and might otherwise build the same batch for ever.
            producer.put(ProducerConfig.BATCH_SIZE_CONFIG, sizing.maxMessageBytes());
        }
        producer.putIfAbsent(
                ProducerConfig.BUFFER_MEMORY_CONFIG,
                Math.max(bufferBytes, Math.max(batchBytes, maxRequestBytes(producer))));
    }

    /**
     * Returns about how many unacknowledged bytes a producer may have; {@link SendWindow#UNLIMITED} if {@code
     * buffer.memory} bounds them.
     */
    long sendWindowBytes(ProducerSizing sizing) {
        Map<String, Object> configured = configuredProducer();
        boolean bufferIsTheBound = configured.containsKey(ProducerConfig.BUFFER_MEMORY_CONFIG)
                || sizing.shareBytes() >= maxRequestBytes(configured);
        return bufferIsTheBound ? SendWindow.UNLIMITED : sizing.shareBytes();
    }

    /** Returns how many records a writer may get ahead of the acknowledgements. */
    static long windowRecords(Map<String, Object> producer) {
        long lingerMs = number(producer, ProducerConfig.LINGER_MS_CONFIG, 0);
        return LongMath.saturatedMultiply(RECORDS_PER_LINGER_MS, Math.max(ProducerSizing.MIN_LINGER_MS, lingerMs));
    }

    /** Returns how long a call of a producer with these settings may block. */
    static long maxBlockMs(Map<String, Object> producer) {
        return number(producer, ProducerConfig.MAX_BLOCK_MS_CONFIG, DEFAULT_MAX_BLOCK_MS);
    }

    /** Returns how large a request of a producer with these settings may be, in bytes. */
    static int maxRequestBytes(Map<String, Object> producer) {
        return (int) number(producer, ProducerConfig.MAX_REQUEST_SIZE_CONFIG, DEFAULT_MAX_REQUEST_BYTES);
    }

    static boolean compresses(Map<String, Object> producer) {
        return !compression(producer).equals("none");
    }

    static String compression(Map<String, Object> producer) {
        return String.valueOf(producer.getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none"))
                .trim();
    }

    /** Returns how many replicas new topics get; empty if that is left to the broker. */
    Optional<Short> replicationFactor() {
        Object value = config.get(StreamsConfig.REPLICATION_FACTOR_CONFIG);
        if (value == null || "-1".equals(String.valueOf(value).trim())) {
            return Optional.empty();
        }
        return Optional.of((short) number(config, StreamsConfig.REPLICATION_FACTOR_CONFIG, -1));
    }

    /** Returns the prefix of this application's client ids and thread names. */
    String clientName() {
        for (String setting : new String[] {StreamsConfig.CLIENT_ID_CONFIG, StreamsConfig.APPLICATION_ID_CONFIG}) {
            Object value = config.get(setting);
            if (value != null && !String.valueOf(value).isEmpty()) {
                return String.valueOf(value);
            }
        }
        return "streamwright";
    }

    private static long number(Map<String, ?> settings, String name, long otherwise) {
        @Nullable Object value = settings.get(name);
        if (value == null) {
            return otherwise;
        }
        try {
            return Long.parseLong(String.valueOf(value).trim());
        } catch (NumberFormatException notANumber) {
            throw new InvalidConfigurationException(name + "=" + value + " is not a number", notANumber);
        }
    }
}
