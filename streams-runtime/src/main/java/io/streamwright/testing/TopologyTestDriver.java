package io.streamwright.testing;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Interrupts;
import io.streamwright.loop.Owner;
import io.streamwright.processor.StateStore;
import io.streamwright.settings.RawSettings;
import io.streamwright.settings.Strictness;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import java.io.Closeable;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a topology without a broker, so that a test can pipe input, read output, inspect stores and control time.
 *
 * <pre>{@code
 * try (TopologyTestDriver driver = new TopologyTestDriver(topology, settings)) {
 *     driver.createInputTopic("in", new StringSerializer(), new StringSerializer()).pipeInput("key", "value");
 *     driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer()).readValue();
 * }
 * }</pre>
 *
 * <p>The driver runs real tasks and transactions on the calling thread, against an in-memory log. By default each
 * record is committed before {@link TestInputTopic#pipeInput} returns. To test failed transactions, call {@link
 * #commitByHand} and then use {@link #commit}, {@link #abort} and {@link #crash}.
 *
 * <p>It differs from the driver of Kafka Streams 4.4.0 in these cases:
 *
 * <ul>
 *   <li>Each sub-topology has a task of its own, with its own id and stream time, as in production.
 *   <li>A record that throws is rolled back, and the processors are recreated, as after any abort. The next input skips it. {@code commit()}
 *       and {@code restart()} retry it, as does any call after {@code commitByHand()} or {@code faults()}.
 *   <li>The default timestamp of an input is the driver's wall clock, and not the system's time.
 *   <li>{@code state.dir} holds a directory for each driver, which {@code close()} deletes.
 *   <li>A {@code put} through {@code getKeyValueStore} gives a row of a timestamped store the timestamp 0, because a changelog cannot hold -1.
 *   <li>If the test writes to a cached table's store, only the store changes, and the table emits no update.
 *   <li>If a cached table deletes an absent key, its changelog gets a tombstone.
 * </ul>
 *
 * <p>Use a driver only on the thread that created it.
 */
public class TopologyTestDriver implements Closeable {
    private static final String NAME = "topology-test-driver";

    private final DriverClock clock;
    private final DriverLog log;
    private final DriverApp app;
    private final DriverTopics topics;
    private final DriverStores stores;

    /** Creates a driver with the default configuration, whose wall clock starts at the current time. */
    public TopologyTestDriver(Topology topology) {
        this(topology, new Properties());
    }

    /** Creates a driver whose wall clock starts at the current time. */
    public TopologyTestDriver(Topology topology, Properties config) {
        this(topology, config, null);
    }

    /** Creates a driver with the default configuration, whose wall clock starts at the given time. */
    public TopologyTestDriver(Topology topology, @Nullable Instant initialWallClockTime) {
        this(topology, new Properties(), initialWallClockTime);
    }

    /**
     * Creates a driver whose topics have one partition each.
     *
     * @param config the application configuration; {@code application.id} and {@code bootstrap.servers} are optional
     * @param initialWallClockTime the wall-clock time until {@link #advanceWallClockTime} is called
     */
    public TopologyTestDriver(Topology topology, Properties config, @Nullable Instant initialWallClockTime) {
        this(topology, config, initialWallClockTime, Map.of(), true, false);
    }

    /**
     * Creates a driver whose topics may have several partitions.
     *
     * @param config the application configuration; {@code application.id} and {@code bootstrap.servers} are optional.
     *     Each driver has its own state directory, under {@code state.dir} if that is set
     * @param initialWallClockTime the wall-clock time until {@link #advanceWallClockTime} is called
     * @param partitions partition counts by topic; the default is one
     * @throws io.streamwright.errors.TopologyException if the topology is invalid
     * @throws io.streamwright.errors.StreamsException if a task fails to initialize
     */
    public TopologyTestDriver(
            Topology topology, Properties config, Instant initialWallClockTime, Map<String, Integer> partitions) {
        this(topology, config, initialWallClockTime, partitions, false, false);
    }

    /**
     * Creates a driver in which event time advances as in a running application, and not as in the driver of Kafka
     * Streams. Watermarks also apply with one partition, and a partition without records holds time back until {@link
     * #advanceWallClockTime} has let {@code watermark.idle.ms} elapse.
     *
     * @see #TopologyTestDriver(Topology, Properties, Instant, Map)
     */
    public static TopologyTestDriver asInProduction(
            Topology topology, Properties config, Instant initialWallClockTime, Map<String, Integer> partitions) {
        return new TopologyTestDriver(topology, config, initialWallClockTime, partitions, false, true);
    }

    private TopologyTestDriver(
            Topology topology,
            Properties config,
            @Nullable Instant initialWallClockTime,
            Map<String, Integer> partitions,
            boolean singlePartition,
            boolean asInProduction) {
        StreamsConfig settings = new StreamsConfig(completed(config));
        boolean isLenient = Strictness.of(settings.originals()) == Strictness.LENIENT;
        var adaptation = new DriverTopology(Set.copyOf(partitions.keySet()), singlePartition, isLenient);
        var driverClock = new DriverClock(
                initialWallClockTime == null ? Clock.system().nowMs() : initialWallClockTime.toEpochMilli());
        var known = new DriverTopics(
                adaptation.apply(topology.blueprint()), settings.getString(StreamsConfig.APPLICATION_ID_CONFIG));
        clock = driverClock;
        topics = known;
        log = Owner.waiving(isLenient, () -> new DriverLog(driverClock, known, isLenient));
        try {
            partitions.forEach(log::create);
            topics.named().stream().filter(topic -> !log.hasTopic(topic)).forEach(topic -> log.create(topic, 1));
            app = new DriverApp(topology, adaptation, settings, topics, log, clock, asInProduction);
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
        stores = new DriverStores(app::tasks, app::globalStores);
    }

    private static Properties completed(Properties config) {
        Properties completed = new Properties();
        completed.put(StreamsConfig.APPLICATION_ID_CONFIG, NAME);
        completed.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "memory:" + NAME);
        RawSettings.of(config).forEach(completed::put);
        return completed;
    }

    // ---- topics

    /** Creates an input topic. Records without a timestamp get the driver's wall-clock time as of this call. */
    public final <K, V> TestInputTopic<K, V> createInputTopic(
            String topicName, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
        return createInputTopic(
                topicName, keySerializer, valueSerializer, Instant.ofEpochMilli(clock.nowMs()), Duration.ZERO);
    }

    /**
     * Creates an input topic that generates timestamps for records without one.
     *
     * @param startTimestamp the first generated timestamp
     * @param autoAdvance the step between generated timestamps
     */
    public final <K, V> TestInputTopic<K, V> createInputTopic(
            String topicName,
            Serializer<K> keySerializer,
            Serializer<V> valueSerializer,
            Instant startTimestamp,
            Duration autoAdvance) {
        return new TestInputTopic<>(this, topicName, keySerializer, valueSerializer, startTimestamp, autoAdvance);
    }

    /** Creates a reader for the committed records of a topic. */
    public final <K, V> TestOutputTopic<K, V> createOutputTopic(
            String topicName, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        return new TestOutputTopic<>(this, topicName, keyDeserializer, valueDeserializer);
    }

    /** Returns the topics to which the application has committed records, internal ones included. */
    public final Set<String> producedTopicNames() {
        return log.producedTopics();
    }

    <K, V> void pipe(
            String topic,
            @Nullable Integer partition,
            TestRecord<K, V> record,
            Instant time,
            Serializer<K> keySerializer,
            Serializer<V> valueSerializer) {
        byte[] key = bytes(keySerializer, topic, record, record.key());
        byte[] value = bytes(valueSerializer, topic, record, record.value());
        if (!topics.isRead(topic)) {
            throw new IllegalArgumentException("Unknown topic: " + topic);
        }
        app.skipFailedRecords();
        if (!log.hasTopic(topic)) {
            app.addTopic(topic);
        }
        int target = partition == null ? log.partitionOf(topic, key) : partition;
        if (target < 0 || target >= log.partitions(topic)) {
            throw new IllegalArgumentException(
                    "topic " + topic + " has " + log.partitions(topic) + " partitions and no partition " + target);
        }
        log.append(new TopicPartition(topic, target), time.toEpochMilli(), key, value, record.headers());
        app.settle();
    }

    @SuppressWarnings("NullAway") // serializers accept null but do not declare it
    private static <T> byte @Nullable [] bytes(
            Serializer<T> serializer, String topic, TestRecord<?, ?> record, @Nullable T data) {
        return serializer.serialize(topic, record.headers(), data);
    }

    <K, V> TestRecord<K, V> read(String topic, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        app.takeCompletedCalls();
        Deque<ProducerRecord<byte[], byte[]>> queue = log.produced(topic);
        if (queue == null) {
            throw new NoSuchElementException("Uninitialized topic: " + topic);
        }
        ProducerRecord<byte[], byte[]> record = queue.poll();
        if (record == null) {
            throw new NoSuchElementException("Empty topic: " + topic);
        }
        K key = keyDeserializer.deserialize(topic, record.headers(), record.key());
        V value = valueDeserializer.deserialize(topic, record.headers(), record.value());
        return new TestRecord<>(key, value, record.headers(), record.timestamp());
    }

    long queueSize(String topic) {
        app.takeCompletedCalls();
        Deque<ProducerRecord<byte[], byte[]>> queue = log.produced(topic);
        return queue == null ? 0 : queue.size();
    }

    // ---- time

    /**
     * Advances the wall clock and runs the work that becomes due, such as wall-clock punctuations.
     *
     * @throws IllegalArgumentException if {@code advance} is negative
     */
    public void advanceWallClockTime(Duration advance) {
        Objects.requireNonNull(advance, "advance cannot be null");
        if (advance.isNegative()) {
            throw new IllegalArgumentException("the wall clock cannot go back: " + advance);
        }
        app.skipFailedRecords();
        app.advanceClock(advance.toMillis());
    }

    // ---- transactions

    /** Switches to manual commits: piped records are processed, but stay uncommitted until {@link #commit}. */
    public void commitByHand() {
        app.commitByHand();
    }

    /** Commits the open transactions and returns to the default of committing after each record. */
    public void commitEachRecord() {
        app.commitEachRecord();
    }

    /**
     * Commits all open transactions, and repeats until downstream tasks have processed and committed the results.
     *
     * @throws io.streamwright.errors.StreamsException if the application fails
     * @throws IllegalStateException if it has crashed
     */
    public void commit() {
        app.commit();
    }

    /**
     * Aborts all open transactions. Their output is discarded, stores roll back to the last commit, and processors are
     * closed and recreated. The input is reprocessed by the next call that runs the application, such as {@link
     * #commit}.
     *
     * @throws IllegalStateException if the application has crashed
     */
    public void abort() {
        app.abort();
    }

    /**
     * Simulates a process crash: uncommitted work is lost, while topics and stores are kept. Unlike in a real crash,
     * processors are closed. The test can still pipe input and read output before {@link #restart}.
     *
     * @throws IllegalStateException if the application has already crashed
     */
    public void crash() {
        app.crash();
    }

    /**
     * Restarts the application after {@link #crash} and processes the pending input.
     *
     * @throws IllegalStateException if it has not crashed
     * @throws RuntimeException if a task fails, or if startup fails, which leaves the application crashed
     */
    public void restart() {
        app.restart();
    }

    /** Returns the application's metrics, which are not reset by a restart. */
    public Map<MetricName, ? extends Metric> metrics() {
        return app.metrics().metrics();
    }

    /**
     * Returns the injector with which a test can fail or delay the application's calls to the in-memory log, such as
     * commits and polls. Piping input and reading output are unaffected. Do not use {@code FaultBuilder.hold()} on a
     * call before it takes effect, because that would block the test thread.
     */
    public FaultyLog faults() {
        return app.faults();
    }

    // ---- stores

    /**
     * Returns all stores by name.
     *
     * @throws IllegalArgumentException if one has several partitions
     */
    public Map<String, StateStore> getAllStateStores() {
        return stores.all();
    }

    /** Returns the stores of one partition by name. */
    public Map<String, StateStore> getAllStateStores(int partition) {
        return stores.all(partition);
    }

    /**
     * Returns a custom store, or null if there is none of that name.
     *
     * @throws IllegalArgumentException if the store's type has a dedicated getter, or it has several partitions
     */
    public @Nullable StateStore getStateStore(String name) {
        return DriverStores.requireCustom(stores.only(name));
    }

    /**
     * Returns a key-value store, or null if there is none of that name. A timestamped store is presented with plain
     * values. Writes become part of the next transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable KeyValueStore<K, V> getKeyValueStore(String name) {
        return DriverStores.keyValue(stores.only(name));
    }

    /**
     * Returns one partition of a key-value store, or null if there is no such store or partition. A timestamped store
     * is presented with plain values. Writes become part of the next transaction.
     */
    public <K, V> @Nullable KeyValueStore<K, V> getKeyValueStore(String name, int partition) {
        return DriverStores.keyValue(stores.of(name, partition));
    }

    /**
     * Returns a timestamped key-value store; null if there is none of that name.
     *
     * @throws IllegalArgumentException if it has several partitions
     */
    public <K, V> @Nullable KeyValueStore<K, ValueAndTimestamp<V>> getTimestampedKeyValueStore(String name) {
        return DriverStores.withoutHeaders(TimestampedKeyValueStore.class, stores.only(name));
    }

    /** Returns one partition of a timestamped key-value store, or null if there is no such store or partition. */
    public <K, V> @Nullable KeyValueStore<K, ValueAndTimestamp<V>> getTimestampedKeyValueStore(
            String name, int partition) {
        return DriverStores.withoutHeaders(TimestampedKeyValueStore.class, stores.of(name, partition));
    }

    /**
     * Returns a window store, or null if there is none of that name. A timestamped store is presented with plain
     * values. Writes become part of the next transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable WindowStore<K, V> getWindowStore(String name) {
        return DriverStores.windows(stores.only(name));
    }

    /**
     * Returns one partition of a window store, or null if there is no such store or partition. A timestamped store is
     * presented with plain values. Writes become part of the next transaction.
     */
    public <K, V> @Nullable WindowStore<K, V> getWindowStore(String name, int partition) {
        return DriverStores.windows(stores.of(name, partition));
    }

    /**
     * Returns a timestamped window store; null if there is none of that name.
     *
     * @throws IllegalArgumentException if it has several partitions
     */
    public <K, V> @Nullable WindowStore<K, ValueAndTimestamp<V>> getTimestampedWindowStore(String name) {
        return DriverStores.withoutHeaders(TimestampedWindowStore.class, stores.only(name));
    }

    /** Returns one partition of a timestamped window store, or null if there is no such store or partition. */
    public <K, V> @Nullable WindowStore<K, ValueAndTimestamp<V>> getTimestampedWindowStore(String name, int partition) {
        return DriverStores.withoutHeaders(TimestampedWindowStore.class, stores.of(name, partition));
    }

    /**
     * Returns a session store; null if there is none of that name.
     *
     * @throws IllegalArgumentException if it has several partitions
     */
    public <K, V> @Nullable SessionStore<K, V> getSessionStore(String name) {
        return DriverStores.withoutHeaders(SessionStore.class, stores.only(name));
    }

    /** Returns one partition of a session store, or null if there is no such store or partition. */
    public <K, V> @Nullable SessionStore<K, V> getSessionStore(String name, int partition) {
        return DriverStores.withoutHeaders(SessionStore.class, stores.of(name, partition));
    }

    /**
     * Returns a key-value store with timestamps and headers, or null if there is none of that name. Writes become part
     * of the next transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable KeyValueStore<K, ValueTimestampHeaders<V>> getTimestampedKeyValueStoreWithHeaders(
            String name) {
        return DriverStores.as(TimestampedKeyValueStoreWithHeaders.class, stores.only(name));
    }

    /**
     * Returns one partition of a key-value store with timestamps and headers, or null if there is no such store or
     * partition. Writes become part of the next transaction.
     */
    public <K, V> @Nullable KeyValueStore<K, ValueTimestampHeaders<V>> getTimestampedKeyValueStoreWithHeaders(
            String name, int partition) {
        return DriverStores.as(TimestampedKeyValueStoreWithHeaders.class, stores.of(name, partition));
    }

    /**
     * Returns a window store with timestamps and headers, or null if there is none of that name. Writes become part of
     * the next transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable WindowStore<K, ValueTimestampHeaders<V>> getTimestampedWindowStoreWithHeaders(String name) {
        return DriverStores.as(TimestampedWindowStoreWithHeaders.class, stores.only(name));
    }

    /**
     * Returns one partition of a window store with timestamps and headers, or null if there is no such store or
     * partition. Writes become part of the next transaction.
     */
    public <K, V> @Nullable WindowStore<K, ValueTimestampHeaders<V>> getTimestampedWindowStoreWithHeaders(
            String name, int partition) {
        return DriverStores.as(TimestampedWindowStoreWithHeaders.class, stores.of(name, partition));
    }

    /**
     * Returns a session store with headers, or null if there is none of that name. Writes become part of the next
     * transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable SessionStoreWithHeaders<K, V> getSessionStoreWithHeaders(String name) {
        return DriverStores.as(SessionStoreWithHeaders.class, stores.only(name));
    }

    /**
     * Returns one partition of a session store with headers, or null if there is no such store or partition. Writes
     * become part of the next transaction.
     */
    public <K, V> @Nullable SessionStoreWithHeaders<K, V> getSessionStoreWithHeaders(String name, int partition) {
        return DriverStores.as(SessionStoreWithHeaders.class, stores.of(name, partition));
    }

    /**
     * Returns a versioned store, or null if there is none of that name. Writes become part of the next transaction.
     *
     * @throws IllegalArgumentException if the store has several partitions
     */
    public <K, V> @Nullable VersionedKeyValueStore<K, V> getVersionedKeyValueStore(String name) {
        return DriverStores.as(VersionedKeyValueStore.class, stores.only(name));
    }

    /**
     * Returns one partition of a versioned store, or null if there is no such store or partition. Writes become part of
     * the next transaction.
     */
    public <K, V> @Nullable VersionedKeyValueStore<K, V> getVersionedKeyValueStore(String name, int partition) {
        return DriverStores.as(VersionedKeyValueStore.class, stores.of(name, partition));
    }

    /**
     * Closes processors and stores, and deletes the local state. What processors forward in {@code close()} can then be read from the output
     * topics. After {@link #commitByHand} or a failure, that is discarded with all uncommitted work. Warns of each injected fault that has
     * never fired.
     *
     * @throws RuntimeException the first failure, thrown after everything has been closed
     */
    @Override
    public void close() {
        try {
            Interrupts.runDespite(app::close);
        } finally {
            log.close();
        }
    }
}
