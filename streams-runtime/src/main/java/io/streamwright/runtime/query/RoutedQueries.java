package io.streamwright.runtime.query;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.UnknownStateStoreException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LoopThread;
import io.streamwright.processor.TaskId;
import io.streamwright.query.RoutedStore;
import io.streamwright.settings.ClassLoading;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.StoreSerdes;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TopicRef;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An instance's part in routed queries, which read a key on whichever instance has it.
 *
 * <p>A {@link RoutedView} serializes the key, and a {@link RoutedCall} tries the instances that {@link KeyRouter} lists.
 * There, {@link KeyServer} reads the store if {@link ReadLease} or {@link StandbyAge} allows it. Thread-safe.
 */
public final class RoutedQueries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoutedQueries.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LOOK_UP_TIMEOUT = Duration.ofSeconds(5);

    private final Blueprint topology;
    private final StreamsConfig config;
    private final StoreQueries stores;
    private final LocalTasks tasks;
    private final KeyServer server;
    private final KeyRouter router;
    private final Map<String, RoutedView<Object, Object>> views = new ConcurrentHashMap<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    // Volatile: set at startup, and read by the thread that closes the application.
    private volatile @Nullable LoopThread measuring;

    public RoutedQueries(Blueprint topology, StreamsConfig config, StoreQueries stores, LocalTasks tasks) {
        this.topology = topology;
        this.config = config;
        this.stores = stores;
        this.tasks = tasks;
        this.server = new KeyServer(stores, tasks);
        this.router = new KeyRouter(stores, tasks, server);
    }

    /** Lets queries travel between instances. Must be called before the instance joins its group. */
    public void connect(String advertisedHost, QueryTransport peers) {
        tasks.queryHost(advertisedHost);
        router.connect(peers);
    }

    /** Must be called after the instance has joined its group, and before any task opens. */
    public void joined(EngineLog log, GroupMembership membership, String threadName) {
        if (!log.hasSharedGroups()) {
            return;
        }
        var freshness = new Freshness(stores, log.forBookkeeping(), membership, Clock.system());
        server.require(freshness);
        if (tasks.queryHost().isEmpty()) {
            return;
        }
        measuring = LoopThread.start(threadName, () -> measure(freshness));
    }

    private void measure(Freshness freshness) {
        while (!Uninterruptibles.awaitUninterruptibly(closing, StandbyAge.INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            freshness.measure();
        }
    }

    /** Implements {@code StreamsApp.routedStore}. */
    @SuppressWarnings("unchecked") // A key of another type fails in the serializer.
    public <K, V> RoutedStore<K, V> store(String name) {
        return (RoutedStore<K, V>) viewOf(name);
    }

    private RoutedView<Object, Object> viewOf(String name) {
        return views.computeIfAbsent(
                name, _ -> ClassLoading.call(config.classLoader(), () -> view(stores.required(name))));
    }

    /** Returns the addresses of the other instances that serve queries; none if this one sends no queries. */
    public List<String> peers() {
        return tasks.assignment().stream()
                .flatMap(assignment -> assignment.group().activeByQueryHost().keySet().stream())
                .filter(host -> !tasks.queryHost().isEmpty() && !host.equals(tasks.queryHost()))
                .sorted()
                .toList();
    }

    boolean hasTaskOf(String store) {
        return tasks.assignment()
                .filter(assignment -> stores.tasksOf(store).stream()
                        .anyMatch(task -> assignment.active().contains(task.id())))
                .isPresent();
    }

    /** Reads a key's value, or its windows with the newest first. */
    List<KeyLookup.Entry> entries(String store, Object key) {
        RoutedView<Object, Object> view = viewOf(store);
        List<TaskSpec> all = stores.tasksOf(store);
        TaskId task =
                all.get(view.target().placement().partition(key, null, all)).id();
        RoutedStore<Object, Object> rows = view.withTimeout(LOOK_UP_TIMEOUT);
        if (stores.required(store).role().kind().windowBytes() > 0) {
            return Lists.reverse(rows.windows(key, Instant.EPOCH, Instant.MAX)).stream()
                    .map(row ->
                            new KeyLookup.Entry(task, row.value, OptionalLong.empty(), Optional.of(row.key.window())))
                    .toList();
        }
        ValueAndTimestamp<Object> row = rows.getTimestamped(key);
        return row == null
                ? List.of()
                : List.of(new KeyLookup.Entry(
                        task,
                        row.value(),
                        row.timestamp() < 0 ? OptionalLong.empty() : OptionalLong.of(row.timestamp()),
                        Optional.empty()));
    }

    private RoutedView<Object, Object> view(StoreNode node) {
        if (!(node.builder() instanceof SpecifiedStoreBuilder<?> builder)) {
            throw new InvalidStateStoreException(
                    "store " + node.name() + " has a custom StoreBuilder, so its serdes are"
                            + " unknown: build it with Stores, or find its instance with queryMetadataForKey");
        }
        if (node.processors().isEmpty()) {
            throw new UnknownStateStoreException("no task has store " + node.name() + ": connect it to a processor");
        }
        String topic = node.changelog()
                .orElse(TopicRef.internal(node.name() + "-changelog"))
                .resolve(config.applicationId());
        Supplier<Serde<?>> defaultKeys =
                () -> required(config.defaultKeySerde(), StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG);
        Supplier<Serde<?>> defaultValues =
                () -> required(config.defaultValueSerde(), StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG);
        StoreSerdes<Object, Object> serdes = StoreSerdes.of(builder.spec(), topic, defaultKeys, defaultValues);
        var placement = new KeyPlacement(
                topology,
                config.applicationId(),
                node,
                serdes.keySerializer(),
                config::defaultKeySerde,
                tasks::partitioner);
        Supplier<StoreSerdes<Object, Object>> current =
                stores.isGlobal(node.name()) ? () -> serdes.withTopic(serdeTopicOfGlobal(node.name())) : () -> serdes;
        var misplaced = new MisplacedKeys(node.name(), stores, router, Clock.system());
        return new RoutedView<>(new RoutedView.Target<>(builder.spec(), current, placement, router, misplaced));
    }

    /** It depends on the local state, so it is unknown until the store is open. */
    private String serdeTopicOfGlobal(String store) {
        return Objects.requireNonNull(
                        stores.views(store, null, false).getFirst().stores().get(store))
                .serdeTopic();
    }

    private static Serde<?> required(@Nullable Serde<?> serde, String setting) {
        if (serde == null) {
            throw new ConfigException(setting + " is not set");
        }
        return serde;
    }

    /** Responds to a peer's request, which the caller has authenticated. */
    public byte[] serve(byte[] request) {
        try {
            return QueryFormat.write(server.serve(QueryFormat.readRequest(request)));
        } catch (InvalidStateStoreException | SerializationException refused) {
            return QueryFormat.write(KeyResponse.failed(Causes.message(refused)));
        } catch (RuntimeException failure) {
            LOG.warn("a query from another instance failed", failure);
            return QueryFormat.write(KeyResponse.failed(failure.toString()));
        }
    }

    @Override
    public void close() {
        closing.countDown();
        LoopThread thread = measuring;
        if (thread != null && !thread.join(CLOSE_TIMEOUT)) {
            LOG.debug("the measurement of standbys is still waiting for a task");
        }
    }
}
