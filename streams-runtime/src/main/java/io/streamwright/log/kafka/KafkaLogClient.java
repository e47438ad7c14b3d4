package io.streamwright.log.kafka;

import com.google.common.base.Suppliers;
import io.streamwright.ClientInstanceIds;
import io.streamwright.KafkaClientSupplier;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.InstanceIds;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.log.kafka.access.ConnectionCheck;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LastSteps;
import io.streamwright.metrics.MergedMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client of Apache Kafka: one admin client, and a consumer or producer for each reader, writer and member.
 *
 * <p>Thread-safe.
 */
final class KafkaLogClient implements EngineLog {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaLogClient.class);
    private static final long PRODUCER_CLOSE_LIMIT_MS = 5_000;

    private final KafkaLogSettings settings;
    private final Clock clock;
    private final KafkaClients clients;
    private final Admin admin;
    private final AdminRequests requests;
    private final KafkaTopics topics;
    private final TopicLimits limits;
    private final OffsetLimits offsetLimits;
    private final GroupMemberships memberships;
    private final TransactionEnds ends;
    private final TransactionLogCheck transactionLog;
    private final BlockingCalls blockingCalls;
    private final Supplier<Optional<String>> clusterId = Suppliers.memoize(this::lookUpClusterId);
    private final Set<KafkaReader> readers = ConcurrentHashMap.newKeySet();
    private final Map<ReaderOptions, SpareConsumer> spares = new ConcurrentHashMap<>();
    private final Set<KafkaWriter> writers = ConcurrentHashMap.newKeySet();
    private final ProducerStarts producerStarts = new ProducerStarts();
    private final MetricsPush push = new MetricsPush();
    private final AtomicInteger readersOpened = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();

    KafkaLogClient(KafkaLogSettings settings, KafkaClientSupplier supplier, Clock clock) {
        this.blockingCalls = new BlockingCalls(settings.clientName() + "-calls");
        this.clients = new KafkaClients(settings, supplier, blockingCalls, clock);
        this.settings = settings;
        this.clock = clock;
        this.admin = clients.admin();
        this.requests = new AdminRequests(admin, settings.adminTimeoutMs(), clients::roundTripMs, clock);
        this.ends = new TransactionEnds(requests, clients.singleAttemptAdmin(), clock);
        this.transactionLog = new TransactionLogCheck(admin, requests.timeoutMs());
        NewTopics newTopics = new NewTopics(clock);
        var brokers = new BrokerSettings(admin, newTopics);
        this.topics = new KafkaTopics(
                admin,
                requests,
                clients.purgeAdmin(),
                new ConnectionCheck(
                        settings.address(),
                        settings.admin(),
                        timeoutMs -> KafkaFailures.await(
                                admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs))
                                        .clusterId()),
                        clock),
                brokers,
                newTopics,
                AclFailures.of(settings.admin()),
                new NewReplicas(admin, brokers, settings.replicationFactor()),
                ends,
                new ConcurrentHashMap<>(),
                this::metadataProducer,
                clock,
                new MutationQuota(clock));
        this.memberships = new GroupMemberships(settings, clients, admin, clock);
        this.offsetLimits = new OffsetLimits(topics.settings());
        this.limits = new TopicLimits(topics, blockingCalls, clock);
    }

    /**
     * Opens a client without waiting for any broker.
     *
     * @throws InvalidConfigurationException if an admin client setting is invalid
     */
    static KafkaLogClient open(KafkaLogSettings settings, Clock clock) {
        return new KafkaLogClient(settings, BuiltInClients.unlessReplacedIn(settings.config()), clock);
    }

    @Override
    public LogAdmin topics() {
        checkOpen();
        return topics;
    }

    @Override
    public Optional<String> clusterId() {
        return clusterId.get();
    }

    private Optional<String> lookUpClusterId() {
        return Optional.ofNullable(KafkaFailures.await(admin.describeCluster().clusterId()));
    }

    @Override
    public boolean hasSharedGroups() {
        return true;
    }

    @Override
    public Executor blockingCalls() {
        return blockingCalls;
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return openReader(options, false);
    }

    @Override
    public LogReader openReader(ReaderOptions options, boolean isBounded) {
        checkOpen();
        int number = readersOpened.incrementAndGet();
        Map<String, Object> config = settings.reader(options, isBounded, number);
        Optional<Map<String, Object>> busy = KafkaLogSettings.busyReader(config);
        KafkaReader[] opened = new KafkaReader[1];
        ReaderConsumers.Source source = kind -> consumer(
                options.purpose(),
                switch (kind) {
                    case MAIN -> config;
                    case BUSY -> busy.orElseThrow();
                    case SLOW_LINK -> settings.slowLinkReader(options, isBounded, number);
                });
        SpareConsumer spare = isBounded ? spares.get(options) : null;
        var consumers = new ReaderConsumers(
                spare == null ? source : spare.before(source),
                busy.isPresent() && options.purpose() == ReaderOptions.Purpose.INPUT,
                blockingCalls,
                clock);
        if (!isBounded) { // a restore begins on a worker, whose other tasks must not wait
            consumers.openNow();
        }
        KafkaReader reader = new KafkaReader(
                consumers,
                config,
                settings.pollLimits(options),
                options.purpose(),
                new DeletedTopics(admin, clock, options.purpose() == ReaderOptions.Purpose.INPUT),
                () -> readers.remove(opened[0]));
        opened[0] = reader;
        readers.add(reader);
        return reader;
    }

    @Override
    public void prepareReader(ReaderOptions options, String topic) {
        checkOpen();
        spares.computeIfAbsent(options, this::newSpare).follow(topic);
    }

    private SpareConsumer newSpare(ReaderOptions options) {
        Map<String, Object> config = settings.reader(options, /* isBounded= */ true, readersOpened.incrementAndGet());
        return new SpareConsumer(() -> consumer(options.purpose(), config), requests, blockingCalls);
    }

    @Override
    public boolean isThrottled() {
        return readers.stream().anyMatch(KafkaReader::isThrottled);
    }

    private Consumer<byte[], byte[]> consumer(ReaderOptions.Purpose purpose, Map<String, Object> config) {
        return switch (purpose) {
            case INPUT -> clients.getConsumer(config);
            case RESTORE -> clients.getRestoreConsumer(config);
            case GLOBAL -> clients.getGlobalConsumer(config);
        };
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        return openWriter(options, Set.of(), Optional.empty());
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options, Set<String> moreTopics, Optional<String> groupId) {
        checkOpen();
        transactionLog.ensure(options.transactionalId());
        ends.missingMarkers().takeOver(options, moreTopics, groupId);
        return openWriter(options, newRecordChecks(/* boundsWait= */ false), /* maxStartCalls= */ 1);
    }

    @Override
    public GroupCommitSupport groupCommit() {
        return new KafkaGroupCommit(
                admin,
                requests,
                AclFailures.of(settings.admin()),
                newRecordChecks(/* boundsWait= */ true),
                transactionLog,
                ends,
                CompressorSize.of(KafkaLogSettings.compression(settings.configuredProducer())),
                this::openSharedWriter);
    }

    private KafkaWriter openSharedWriter(WriterOptions options, RecordChecks checks) {
        long maxBlockMs = KafkaLogSettings.maxBlockMs(settings.configuredProducer());
        return openWriter(
                options, checks, maxBlockMs / Math.max(1, options.openTimeout().toMillis()));
    }

    private RecordChecks newRecordChecks(boolean boundsWait) {
        return new RecordChecks(RecordLimits.of(limits, boundsWait, settings.configuredProducer()), clock);
    }

    private KafkaWriter openWriter(WriterOptions options, RecordChecks checks, long maxStartCalls) {
        checkOpen();
        transactionLog.ensure(options.transactionalId());
        OptionalInt partitions = limits.partitionsOf(options.load());

        ProducerSizing sizing = new ProducerSizing(
                HeapShare.plannedHeapBytes(), options.load().writers(), partitions, limits.leastMessageBytes());
        Map<String, Object> config = settings.producer(options, sizing);
        AclFailures acls = AclFailures.of(config);
        Producer<byte[], byte[]> producer = clients.getProducer(config);
        try {
            producerStarts.initTransactions(producer, maxStartCalls);
        } catch (RuntimeException failure) {
            producer.close(Duration.ZERO);
            throw acls.explainTransactionalId(
                    explainOpening(KafkaFailures.of(failure), options), options.transactionalId());
        }

        long windowBytes = settings.sendWindowBytes(sizing);
        KafkaWriter writer = new KafkaWriter(
                producer,
                acls,
                options,
                checks,
                windowBytes == SendWindow.UNLIMITED
                        ? null
                        : SendWindow.ofProducer(windowBytes, KafkaLogSettings.maxBlockMs(config)),
                SendWindow.ofRecords(KafkaLogSettings.windowRecords(config)),
                offsetLimits,
                blockingCalls,
                ends,
                clock);
        ProducerThread.watch(String.valueOf(config.get(ProducerConfig.CLIENT_ID_CONFIG)), writer::producerDied);
        writers.removeIf(old -> old.awaitClosed(Duration.ZERO)); // every reopening of a transactional id adds a writer
        writers.add(writer);
        return writer;
    }

    /** Gives a specific type to the producer's generic error for an excessive transaction timeout. */
    private RuntimeException explainOpening(RuntimeException failure, WriterOptions options) {
        long timeoutMs = options.transactionTimeout().toMillis();
        long limitMs = failure.getClass() == KafkaException.class
                ? topics.settings().read(BrokerSettings.MAX_TRANSACTION_TIMEOUT).orElse(timeoutMs)
                : timeoutMs;
        if (timeoutMs <= limitMs) {
            return failure;
        }
        return new InvalidTxnTimeoutException(
                "transaction timeout of " + options.transactionalId() + " is " + timeoutMs + " ms; the broker allows "
                        + BrokerSettings.MAX_TRANSACTION_TIMEOUT + "=" + limitMs
                        + ": lower the writer's timeout, or raise the broker's limit",
                failure);
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        checkOpen();
        return memberships.take(options);
    }

    @Override
    public GroupMembership join(MemberOptions options, GroupParticipant participant) {
        checkOpen();
        return memberships.share(options, participant);
    }

    @Override
    public String consumerClientId(String threadName, ReaderOptions.Purpose purpose) {
        return readers.stream()
                .filter(reader -> reader.isUsedBy(threadName, purpose))
                .map(KafkaReader::clientId)
                .min(Comparator.naturalOrder())
                .orElse("");
    }

    @Override
    public ClientInstanceIds clientInstanceIds(Duration timeout) {
        checkOpen();
        InstanceIdRequest request = new InstanceIdRequest(clock, timeout);
        Map<String, Uuid> consumers = new LinkedHashMap<>();
        String member = settings.memberClientId();
        memberships
                .all()
                .forEach(membership -> request.ask(member, membership.consumer()::clientInstanceId)
                        .ifPresent(id -> consumers.put(member, id)));
        readers.stream()
                .filter(KafkaReader::isRunning)
                .forEach(reader -> request.ask(reader.clientId(), reader::instanceId)
                        .ifPresent(id -> consumers.put(reader.clientId(), id)));
        Map<String, Uuid> producers = new HashMap<>();
        writers.stream()
                .filter(writer -> !writer.isClosed())
                .forEach(writer -> request.ask(writer.transactionalId(), writer::instanceId)
                        .ifPresent(id -> producers.put(writer.transactionalId(), id)));
        return new InstanceIds(request.ask("admin", admin::clientInstanceId), consumers, producers);
    }

    @Override
    public void pushMetrics(Metrics registry, String globalThread) {
        push.update(
                registry,
                globalThread,
                admin,
                memberships.all().stream().map(KafkaMembership::consumer).toList(),
                readers.stream()
                        .filter(reader -> reader.isUsedBy(globalThread, ReaderOptions.Purpose.GLOBAL))
                        .flatMap(reader -> reader.consumer().stream())
                        .toList());
    }

    @Override
    public Map<MetricName, ? extends Metric> clientMetrics() {
        return new MergedMetrics(() -> {
            List<Map<MetricName, ? extends Metric>> all = new ArrayList<>();
            if (!closed.get()) {
                all.add(admin.metrics());
                memberships.all().forEach(membership -> all.add(membership.metrics()));
                readers.forEach(reader -> all.addAll(reader.metrics()));
                writers.stream().filter(writer -> !writer.isClosed()).forEach(writer -> all.add(writer.metrics()));
            }
            return all;
        });
    }

    @Override
    public EngineLog forBookkeeping() {
        return this;
    }

    @Override
    public List<LogGauge> gauges() {
        return List.of();
    }

    @Override
    public Map<MetricName, ? extends Metric> unusedClientMetrics() {
        Map<String, Object> member = settings.member(settings.clientName(), Optional.empty()); // it never joins
        member.put(ConsumerConfig.CLIENT_ID_CONFIG, settings.clientName() + "-starting");
        Map<MetricName, Metric> all = new HashMap<>();
        try (Consumer<byte[], byte[]> consumer = consumer(ReaderOptions.Purpose.INPUT, member);
                Producer<byte[], byte[]> producer = metadataProducer(Duration.ZERO)) {
            all.putAll(consumer.metrics());
            all.putAll(producer.metrics());
        }
        return all;
    }

    private Producer<byte[], byte[]> metadataProducer(Duration maxWait) {
        return clients.getProducer(settings.metadataProducer(maxWait));
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new IllegalStateException("this client of Kafka at " + settings.address() + " is closed");
        }
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        List<Runnable> steps = new ArrayList<>();
        steps.add(memberships::close);
        readers.forEach(reader -> steps.add(reader::closeFromOutside));
        spares.values().forEach(spare -> steps.add(spare::close));
        writers.forEach(writer -> steps.add(writer::close));
        steps.add(blockingCalls::close);
        steps.add(ends::close);
        steps.add(this::awaitProducersClosed);
        steps.add(clients::close);
        LastSteps.take(steps);
    }

    private void awaitProducersClosed() {
        long endMs = clock.monotonicMs() + PRODUCER_CLOSE_LIMIT_MS;
        for (KafkaWriter writer : writers) {
            if (!writer.awaitClosed(Duration.ofMillis(endMs - clock.monotonicMs()))) {
                LOG.warn("the producer of {} is still waiting for a broker, and ends later", writer.transactionalId());
            }
        }
    }
}
