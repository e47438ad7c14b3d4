package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.KafkaClientSupplier;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupCommitSupport.Writer;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** What a committer's calls may wait for, on a cluster that is shared, distant or offers less. */
@Timeout(120)
@Tag("broker")
final class CommitPathTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final String address = KafkaBroker.shared().address();
    private final EngineLog other = LogProviders.open(address, Map.of());
    private final String name = "path-" + UUID.randomUUID();
    private final TopicPartition output = new TopicPartition(name, 0);
    private final WriterOptions options = options(name);

    @BeforeEach
    void createTopic() {
        other.topics().create(new TopicSpec(name, 1, Map.of()));
    }

    @AfterEach
    void close() {
        other.close();
    }

    @Test
    void foreignTransactionWhereProducersAreHidden_leavesOnlyEarlierIdsInDoubt() {
        write(other.openWriter(options)).commit().join();
        TransactionalWriter foreign = write(other.openWriter(options(name + "-foreign")));
        try (EngineLog log = open(LimitedService.without("describeProducers"))) {
            GroupCommitSupport support = log.groupCommit();

            assertThat(support.settle(Set.of(name), options, name)).containsOnlyKeys(name);
            assertThat(support.inDoubt(name)).contains(output);
            write(support.openSharedWriter(options(name + "-spare"))).commit().join();
            awaitSettled(support, name + "-spare");

            foreign.abort().join();
            awaitSettled(support, name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"describeProducers", "describeTransactions"})
    void serviceAnswersWithAnUnknownError_idsAreSettledAndFenced(String request) {
        try (EngineLog log = open(LimitedService.failing(UnknownServerException::new, Set.of(request)))) {
            GroupCommitSupport support = log.groupCommit();
            Writer writer = support.openSharedWriter(options);
            write(writer).abort().join();

            awaitSettled(support, name);
            support.fence(Set.of(name), LONG);

            assertThatThrownBy(() -> write(writer).commit().join()).hasStackTraceContaining("epoch");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"listOffsets", "describeTransactions"})
    void requestFailsWhileAnIdIsInDoubt_theDoubtRemains(String request) {
        write(other.openWriter(options)).commit().join();
        TransactionalWriter foreign = write(other.openWriter(options(name + "-foreign")));
        Set<String> failing = Sets.newConcurrentHashSet(Set.of("describeProducers"));
        try (EngineLog log = open(LimitedService.failing(UnknownServerException::new, failing))) {
            GroupCommitSupport support = log.groupCommit();
            assertThat(support.settle(Set.of(name), options, name)).containsOnlyKeys(name);

            failing.add(request);

            assertThat(support.settle(Set.of(name), options, name)).containsOnlyKeys(name);
        }
        foreign.abort().join();
    }

    @Test
    void purge_sharesItsAdminClientWithNoOtherRequest() {
        List<Set<String>> callsByClient = new CopyOnWriteArrayList<>();
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                Set<String> calls = ConcurrentHashMap.newKeySet();
                callsByClient.add(calls);
                return Proxies.around(Admin.class, super.getAdmin(config), (method, arguments, call) -> {
                    calls.add(method);
                    return call.get();
                });
            }
        };
        try (EngineLog log = open(clients)) {
            write(log.openWriter(options)).commit().join();
            log.topics().deleteRecordsBefore(Map.of(output, 1L));

            assertThat(log.topics().startOffsets(Set.of(output))).containsValue(1L);
        }
        assertThat(callsByClient).contains(Set.of("deleteRecords", "close"));
    }

    /**
     * The offsets are retried, because their partition does not exist yet. A broker's rejection of a batch arrives at that
     * moment only in a race, so the test hands it to the producer's transaction manager.
     */
    @Test
    void recordIsRejectedWhileOffsetsAreSent_noLaterTransactionCommitsThem() throws Exception {
        var late = new TopicPartition(name, 1);
        var producer = new AtomicReference<Producer<byte[], byte[]>>();
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                producer.set(super.getProducer(config));
                return producer.get();
            }
        };
        try (EngineLog log = open(clients)) {
            GroupMembership member = log.join(name);
            Writer writer = log.groupCommit().openSharedWriter(options);
            write(writer).addOffsets(Map.of(late, new OffsetAndMetadata(3)), member);
            rejectABatchOnceOffsetsArePending(producer.get());
            assertThatThrownBy(() -> writer.flush().join()).hasStackTraceContaining("RecordTooLargeException");
            writer.abort().join();
            log.topics().growTo(name, 2);
            boolean wasReusable = writer.isReusable();

            Throwable failure = catchThrowable(() -> {
                writer.begin();
                writer.addOffsets(Map.of(output, new OffsetAndMetadata(1)), member);
                writer.commit().join();
            });

            assertThat(log.topics().committedOffsets(name, Set.of(late))).isEmpty();
            assertThat(wasReusable).isFalse();
            assertThat(failure).hasStackTraceContaining("may still have aborted offsets");
        }
    }

    private static void rejectABatchOnceOffsetsArePending(Producer<?, ?> producer) throws Exception {
        var manager = (TransactionManager) ReflectionSupport.tryToReadFieldValue(
                        KafkaProducer.class.getDeclaredField("transactionManager"), producer)
                .get();
        Method hasPending = TransactionManager.class.getDeclaredMethod("hasPendingOffsetCommits");
        await().atMost(LONG).until(() -> (Boolean) ReflectionSupport.invokeMethod(hasPending, manager));
        manager.maybeTransitionToErrorState(new RecordTooLargeException("rejected"));
    }

    @Test
    @SuppressWarnings("unchecked") // a proxy of a generic interface
    void everyProducerNeedsTwoTimeoutsToStart_theSecondAttemptOpensIt() {
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                var calls = new AtomicInteger();
                return Proxies.around(Producer.class, super.getProducer(config), (method, arguments, call) -> {
                    if (method.equals("initTransactions") && calls.incrementAndGet() == 1) {
                        throw new TimeoutException("the handshakes are not complete");
                    }
                    return call.get();
                });
            }
        };
        try (EngineLog log = open(clients)) {
            GroupCommitSupport support = log.groupCommit();
            assertThatThrownBy(() -> support.openSharedWriter(options)).isInstanceOf(TimeoutException.class);

            assertThat(write(support.openSharedWriter(options)).commit().join().nextOffsets())
                    .containsValue(1L);
        }
    }

    @Test
    void requestWaitsForABrokerThatIsNotListed_isSentAgain() {
        Iterator<KafkaFuture<String>> responses = List.<KafkaFuture<String>>of(
                        new KafkaFutureImpl<>(), KafkaFuture.completedFuture("second"))
                .iterator();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            assertThat(new AdminRequests(admin, 5_000, Clock.system()).await(responses::next))
                    .isEqualTo("second");
        }
    }

    private EngineLog open(KafkaClientSupplier clients) {
        return LogProviders.open(address, Map.of("default.client.supplier", clients));
    }

    private WriterOptions options(String id) {
        return new WriterOptions(
                id, LONG, LONG.dividedBy(2), WriterLoad.ofTopic(name), WriterOptions.Completion.VISIBLE);
    }

    private TransactionalWriter write(TransactionalWriter writer) {
        writer.begin();
        writer.append(output, System.currentTimeMillis(), null, new byte[1], LogRecord.NO_HEADERS);
        writer.flush().join();
        return writer;
    }

    /** Waits for less than the timeout of a foreign transaction. */
    private void awaitSettled(GroupCommitSupport support, String id) {
        await().atMost(LONG.dividedBy(2))
                .until(() -> support.settle(Set.of(id), options, name).isEmpty());
    }
}
