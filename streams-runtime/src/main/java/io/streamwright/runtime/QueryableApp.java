package io.streamwright.runtime;

import io.streamwright.ClientInstanceIds;
import io.streamwright.KeyQueryMetadata;
import io.streamwright.LagInfo;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetadata;
import io.streamwright.ThreadMetadata;
import io.streamwright.loop.Clock;
import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.StateQueryResult;
import io.streamwright.runtime.query.AppStatus;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.query.MetadataQueries;
import io.streamwright.runtime.query.StoreQueries;
import io.streamwright.runtime.status.RestoreReports;
import io.streamwright.settings.Strictness;
import io.streamwright.state.HostInfo;
import io.streamwright.topology.Blueprint;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;

/**
 * The interactive query API of {@link StreamsApp}: store contents, instance metadata and store lag.
 *
 * <p>Queries see only committed data. They run on the calling thread, concurrently with processing. Thread-safe.
 */
public abstract class QueryableApp {
    private final LocalTasks tasks = new LocalTasks();
    private final StoreQueries queries;
    private final MetadataQueries metadata;
    private final RestoreReports reports;

    QueryableApp(Blueprint topology, StreamsConfig config, Clock clock) {
        this.reports = new RestoreReports(clock);
        Status status = new Status(config.applicationId());
        HostInfo configured = HostInfo.buildFromEndpoint(config.getString(StreamsConfig.APPLICATION_SERVER_CONFIG));
        HostInfo host = configured == null ? HostInfo.unavailable() : configured;
        String owner = configured == null ? "this instance" : "this instance, " + configured;
        this.queries = new StoreQueries(topology, tasks, status, owner, Strictness.of(config.originals()));
        this.metadata = new MetadataQueries(queries, tasks, status, config.applicationId(), host);
    }

    /** Returns the current state of this instance. */
    public abstract StreamsApp.State state();

    /** Returns the application's components, or empty unless it is running or rebalancing. */
    abstract Optional<RunningApp> running();

    /** Returns the names of the workers to list although the application has no components yet. */
    abstract List<String> plannedWorkers();

    abstract String instanceClientId();

    LocalTasks localTasks() {
        return tasks;
    }

    StoreQueries queries() {
        return queries;
    }

    RestoreReports reports() {
        return reports;
    }

    /**
     * Sets the listener for the restoration of all state stores.
     *
     * @throws IllegalStateException if the application was started
     */
    public void setGlobalStateRestoreListener(StateRestoreListener listener) {
        requireNotStarted("a state restore listener");
        reports.listener(listener);
    }

    /**
     * Sets the listener for the progress of standby tasks (KIP-988).
     *
     * @throws IllegalStateException if the application was started
     */
    public void setStandbyUpdateListener(StandbyUpdateListener listener) {
        requireNotStarted("a standby update listener");
        reports.standbys().listener(listener);
    }

    void requireNotStarted(String what) {
        if (!state().hasNotStarted()) {
            throw new IllegalStateException(what + " can only be set before start(), but the state is " + state());
        }
    }

    /**
     * Returns a read-only view of one or all local partitions of a store.
     *
     * <p>The view stays valid while the application runs: each read finds the tasks that currently host the store and
     * sees their latest commit. Threads may share the view. An iterator belongs to the thread that created it, sees one
     * commit of each task and must be closed. Serdes must be thread-safe, because queries and tasks use them
     * concurrently.
     *
     * <p>The view can be obtained as soon as the application has started. A read returns null only for an absent key.
     * If the store is unavailable, it throws:
     *
     * <ul>
     *   <li>{@link io.streamwright.errors.StateStoreRestoringException}, with the remaining lag, while a task restores;
     *   <li>{@link io.streamwright.errors.StreamsRebalancingException} while a task is not open, for example when it
     *       moves between workers;
     *   <li>{@link io.streamwright.errors.StateStoreMigratedException} if a task was closed during the read;
     *   <li>{@link io.streamwright.errors.StreamsStoppedException} once the application is closing.
     * </ul>
     *
     * @param <T> the type of the view
     * @throws io.streamwright.errors.StreamsNotStartedException if the application was not started
     * @throws IllegalStateException if it is closing or closed
     * @throws io.streamwright.errors.UnknownStateStoreException if the topology has no such store
     * @throws io.streamwright.errors.InvalidStateStorePartitionException if there is no such partition
     * @throws io.streamwright.errors.InvalidStateStoreException if the store has a different type
     */
    public <T> T store(StoreQueryParameters<T> storeQueryParameters) {
        return queries.store(storeQueryParameters);
    }

    /**
     * Runs a query against some or all local partitions of a store (KIP-796).
     *
     * <p>Each partition returns a result or a failure reason: {@link io.streamwright.query.FailureReason#NOT_ACTIVE}
     * while it is opening or restoring, {@code NOT_PRESENT} if its task is not open, {@code DOES_NOT_EXIST} if there is
     * no such partition, {@code NOT_UP_TO_BOUND} if it has not reached the position bound, or {@code
     * UNKNOWN_QUERY_TYPE} if the store does not support the query. A result carries the position of the commit that it
     * reflects. Iterators must be closed.
     *
     * @param <R> the result type of one partition
     * @throws io.streamwright.errors.UnknownStateStoreException if the topology has no such store
     * @throws io.streamwright.errors.StreamsNotStartedException if the application was not started
     * @throws io.streamwright.errors.StreamsStoppedException if it is closing or closed
     * @throws io.streamwright.errors.StreamsRebalancingException if all partitions are requested before they are known
     */
    public <R> StateQueryResult<R> query(StateQueryRequest<R> request) {
        return queries.query(request);
    }

    /**
     * Returns the host, stores and partitions of each instance of the application, once the tasks are known.
     *
     * @throws io.streamwright.errors.StreamsNotStartedException if the application was not started
     * @throws IllegalStateException if it is closing or closed
     */
    public Collection<StreamsMetadata> metadataForAllStreamsClients() {
        return metadata.allInstances();
    }

    /**
     * Returns the instances that have partitions of a store; none if there is no such store.
     *
     * @throws io.streamwright.errors.StreamsNotStartedException if the application was not started
     * @throws IllegalStateException if it is closing or closed
     */
    public Collection<StreamsMetadata> streamsMetadataForStore(String storeName) {
        return metadata.instancesWith(storeName);
    }

    /**
     * Returns the partition and the hosts of a store's key, assuming default partitioning by key hash.
     *
     * @param keySerializer the key serializer of the store's input topic
     * @return {@link KeyQueryMetadata#NOT_AVAILABLE} if the tasks are not known yet; null if the topology has no such store
     * @throws io.streamwright.errors.StreamsNotStartedException if the application was not started
     * @throws IllegalStateException if it is closing or closed
     */
    public <K> KeyQueryMetadata queryMetadataForKey(String storeName, K key, Serializer<K> keySerializer) {
        return queryMetadataForKey(storeName, key, new RecordHeaders(), keySerializer);
    }

    /**
     * Returns the partition and the hosts of a store's key, for a serializer that uses headers.
     *
     * @param headers the headers of the input record
     */
    public <K> KeyQueryMetadata queryMetadataForKey(
            String storeName, K key, Headers headers, Serializer<K> keySerializer) {
        return metadata.ofKey(storeName, key, headers, keySerializer);
    }

    /**
     * Returns the partition and the hosts of a store's key, for input written with a custom partitioner.
     *
     * @param partitioner called with a null value; must choose exactly one partition
     * @throws IllegalArgumentException if it chooses none or several
     */
    public <K> KeyQueryMetadata queryMetadataForKey(
            String storeName, K key, StreamPartitioner<? super K, ?> partitioner) {
        return queryMetadataForKey(storeName, key, new RecordHeaders(), partitioner);
    }

    /**
     * Returns the partition and the hosts of a store's key, for a custom partitioner that uses headers.
     *
     * @param headers the headers of the input record
     */
    public <K> KeyQueryMetadata queryMetadataForKey(
            String storeName, K key, Headers headers, StreamPartitioner<? super K, ?> partitioner) {
        return metadata.ofKey(storeName, key, headers, partitioner);
    }

    /**
     * Returns this instance's worker threads with their tasks, also before the start. The standby tasks are dealt among them, although
     * another thread runs those. The set is empty once the application has stopped.
     */
    public Set<ThreadMetadata> metadataForLocalThreads() {
        List<String> planned = plannedWorkers(); // first, since it is empty from when the components exist
        return running()
                .map(app -> app.threads(metadata))
                .orElseGet(() -> MetadataQueries.unstartedWorkers(planned, instanceClientId()));
    }

    /**
     * Returns the changelog lag of the local stores, by store name and partition. Stores without a changelog are
     * omitted. The map is empty unless the application is running or rebalancing.
     */
    public Map<String, Map<Integer, LagInfo>> allLocalStorePartitionLags() {
        return running().map(app -> metadata.lags(app.log().topics())).orElse(Map.of());
    }

    /**
     * Returns the telemetry ids that the brokers assigned to the application's Kafka clients (KIP-1076).
     *
     * @throws IllegalStateException if the application is not running
     * @throws IllegalArgumentException if the timeout is negative
     * @throws org.apache.kafka.common.errors.TimeoutException if an id is not assigned within the timeout
     */
    public ClientInstanceIds clientInstanceIds(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("timeout cannot be negative: " + timeout);
        }
        return running()
                .orElseThrow(() -> new IllegalStateException(
                        "clients have ids while the application runs, but its state is " + state()))
                .log()
                .clientInstanceIds(timeout);
    }

    /** Exposes the application's state to queries. */
    private final class Status implements AppStatus {
        private final String applicationId;

        Status(String applicationId) {
            this.applicationId = applicationId;
        }

        @Override
        public boolean hasNotStarted() {
            return state().hasNotStarted();
        }

        @Override
        public boolean hasEnded() {
            return state().hasStartedOrFinishedShuttingDown();
        }

        @Override
        public String describe() {
            return "the state of application " + applicationId + " is " + state();
        }
    }
}
