package io.streamwright.log.kafka;

import static org.apache.kafka.clients.CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.CLIENT_ID_CONFIG;
import static org.apache.kafka.clients.CommonClientConfigs.RETRIES_CONFIG;

import com.google.common.base.Splitter;
import io.streamwright.KafkaClientSupplier;
import io.streamwright.log.kafka.access.LoadedKeyStores;
import io.streamwright.loop.Clock;
import io.streamwright.settings.ClassLoading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.NetworkException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates all Kafka clients of one {@link KafkaLogClient}, with the application's supplier.
 *
 * <p><b>Rule: what worked at the start is not a wrong setting later.</b> A client resolves names, reads files and logs in while it
 * is constructed, and reports each failure like a wrong setting. So a new client gets what the running ones have: the
 * {@link KnownBrokers}, and if necessary the {@link LoadedKeyStores}. If it still fails, the error is a retriable {@link
 * NetworkException} unless the settings are shown to be the cause: no client of that role has been created, and one with the
 * settings of the first client can be.
 *
 * <p>Creating a client can block, for example on DNS. Thread-safe.
 */
final class KafkaClients implements KafkaClientSupplier, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaClients.class);

    /** Defers the resolution of names since kafka-clients 4.4, and then makes a failure fatal for the client. */
    private static final String DEFERRED_RESOLUTION = "bootstrap.resolve.timeout.ms";

    private final KafkaLogSettings settings;
    private final KafkaClientSupplier supplier;
    private final LoadedKeyStores keyStores = new LoadedKeyStores();
    private final Set<Role> created = ConcurrentHashMap.newKeySet();
    private final Admin admin;
    private final AdminPool pool;
    private final List<FurtherAdmin> pooled = new ArrayList<>();
    private final FurtherAdmin purgeAdmin;
    private final FurtherAdmin singleAttemptAdmin;
    private final KnownBrokers brokers;

    /**
     * Creates the first admin client, without waiting for any broker.
     *
     * @param background lends a thread until this is closed
     * @throws InvalidConfigurationException if an admin client setting is invalid
     */
    KafkaClients(KafkaLogSettings settings, KafkaClientSupplier supplier, Executor background, Clock clock) {
        this.settings = settings;
        this.supplier = supplier;
        try {
            Map<String, Object> config = settings.admin();
            this.admin = AdminRebootstrap.onlyTimed(construct("an admin client", config, supplier::getAdmin), config);
        } catch (KafkaException failure) {
            throw wrongSetting("the admin client", failure);
        }
        for (int number = 1; number <= AdminPool.MAX_FURTHER_CLIENTS; number++) {
            pooled.add(new FurtherAdmin(this, Integer.toString(number + 1), settings.admin()));
        }
        this.purgeAdmin = new FurtherAdmin(this, "purge", settings.backgroundAdmin());
        Map<String, Object> withoutRetries = settings.backgroundAdmin();
        withoutRetries.put(RETRIES_CONFIG, 0);
        this.singleAttemptAdmin = new FurtherAdmin(this, "abort", withoutRetries);
        this.pool = new AdminPool(admin, count -> background.execute(() -> connectFurtherAdmins(count)), clock);
        this.brokers = new KnownBrokers(admin(), clock);
        background.execute(brokers::follow);
    }

    /** Connecting takes four round trips, for which no call should wait. */
    private void connectFurtherAdmins(int count) {
        try {
            for (FurtherAdmin each : pooled.subList(0, count)) {
                Admin further = each.get();
                var _ = further.describeCluster().nodes().whenComplete((_, _) -> pool.add(further));
            }
            purgeAdmin.get();
        } catch (KafkaException failure) {
            LOG.info("the distant cluster gets fewer admin clients: {}", failure.toString());
        }
    }

    /** Returns the admin client for usual requests, which is closed with this. One that the application has wrapped is not pooled. */
    Admin admin() {
        return admin instanceof KafkaAdminClient ? pool.asClient() : admin;
    }

    /**
     * Returns the admin client for slow requests, which is closed with this. A leader holds {@code DeleteRecords}, and so its
     * connection, until even the replicas that are out of sync have deleted.
     */
    Supplier<Admin> purgeAdmin() {
        return purgeAdmin;
    }

    /** Returns an admin client that repeats no request, and is closed with this. */
    Supplier<Admin> singleAttemptAdmin() {
        return singleAttemptAdmin;
    }

    /** Returns how long a response takes at least; 0 if that is not known yet. */
    long roundTripMs() {
        return pool.roundTripMs();
    }

    /** Creates a further admin client, whose client id ends in {@code -purpose}. Pass it to {@link #release} in the end. */
    Admin openAdmin(String purpose, Map<String, Object> config) {
        return getAdmin(named(purpose, config));
    }

    private static Map<String, Object> named(String purpose, Map<String, Object> adminSettings) {
        Map<String, Object> config = new HashMap<>(adminSettings);
        config.put(CLIENT_ID_CONFIG, config.get(CLIENT_ID_CONFIG) + "-" + purpose);
        return config;
    }

    /** Closes a further admin client. */
    @SuppressWarnings("ReferenceEquality") // a supplier may return one client every time, which is still needed
    void release(Admin further) {
        if (further != admin) {
            further.close(Duration.ZERO);
        }
    }

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        return AdminRebootstrap.onlyTimed(create("an admin client", config, supplier::getAdmin), config);
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        return create("a producer", config, supplier::getProducer);
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        return create("a consumer", config, supplier::getConsumer);
    }

    @Override
    public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
        return create("a restore consumer", config, supplier::getRestoreConsumer);
    }

    @Override
    public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
        return create("a global consumer", config, supplier::getGlobalConsumer);
    }

    private <T> T create(String kind, Map<String, Object> config, Function<Map<String, Object>, T> constructor) {
        // The cause may have passed between a failure and its check, so the settings are blamed only the second time.
        for (boolean isRepeated = false; ; isRepeated = true) {
            try {
                return construct(kind, config, same -> withFallback(same, constructor));
            } catch (KafkaException failure) {
                if (created.contains(Role.of(kind, config)) || !firstSettingsWork()) {
                    throw new NetworkException(
                            kind + " cannot be created at present, although earlier clients could: "
                                    + KafkaFailures.of(failure).getMessage(),
                            failure);
                }
                if (isRepeated) {
                    throw wrongSetting(kind, failure);
                }
            }
        }
    }

    private <T> T construct(String kind, Map<String, Object> config, Function<Map<String, Object>, T> constructor) {
        Role role = Role.of(kind, config);
        return ClassLoading.call(() -> {
            keyStores.load(config);
            T client = constructor.apply(config);
            created.add(role);
            return client;
        });
    }

    /** Prefers to keep the configured servers too, to which a client returns when all of its brokers are gone. */
    private <T> T withFallback(Map<String, Object> config, Function<Map<String, Object>, T> constructor) {
        List<String> known = brokers.addresses();
        Map<String, Object> preferred = new HashMap<>(config);
        Map<String, Object> fallback = keyStores.addTo(config);
        if (!known.isEmpty()) {
            Set<String> all = new LinkedHashSet<>(Splitter.on(',').trimResults().splitToList(settings.address()));
            all.addAll(known);
            setServers(preferred, all);
            setServers(fallback, known); // a lookup of canonical names fails if any name does not resolve
        }
        try {
            return constructor.apply(preferred);
        } catch (KafkaException failure) {
            if (fallback.equals(preferred)) {
                throw failure;
            }
            T client = constructor.apply(fallback);
            LOG.warn(
                    "client {} uses the brokers and certificates of earlier clients, and a restart would fail: {}",
                    config.get(CLIENT_ID_CONFIG),
                    KafkaFailures.of(failure).getMessage());
            return client;
        }
    }

    private static void setServers(Map<String, Object> config, Collection<String> servers) {
        config.put(BOOTSTRAP_SERVERS_CONFIG, String.join(",", servers));
        config.remove(DEFERRED_RESOLUTION);
    }

    private boolean firstSettingsWork() {
        Map<String, Object> config = named("check", settings.admin());
        config.remove(DEFERRED_RESOLUTION);
        try {
            release(ClassLoading.call(() -> supplier.getAdmin(config)));
            return true;
        } catch (KafkaException failure) {
            LOG.debug("the settings of the first client fail too", failure);
            return false;
        }
    }

    private static RuntimeException wrongSetting(String kind, KafkaException failure) {
        RuntimeException cause = KafkaFailures.of(failure);
        return cause instanceof ConfigException
                ? new InvalidConfigurationException(kind + " could not be created: " + cause.getMessage(), failure)
                : cause;
    }

    @Override
    public void close() {
        brokers.close();
        purgeAdmin.close();
        singleAttemptAdmin.close();
        pooled.forEach(FurtherAdmin::close);
        admin.close(Duration.ZERO);
    }

    /** Clients of one role differ only in values that the engine chooses, such as ids and sizes. */
    private record Role(String kind, Set<String> settingNames) {
        static Role of(String kind, Map<String, Object> config) {
            return new Role(kind, Set.copyOf(config.keySet()));
        }
    }
}
