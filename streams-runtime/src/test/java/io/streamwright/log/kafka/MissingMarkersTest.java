package io.streamwright.log.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.testing.LongRuns;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionOptions;
import org.apache.kafka.clients.admin.AbortTransactionResult;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("broker")
final class MissingMarkersTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int PEER = 2;

    private final KafkaBroker broker = KafkaBroker.shared();
    private final EngineLog log = LogProviders.open(broker.address(), Map.of());
    private final Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address()));
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> inspectedTopics = new CopyOnWriteArrayList<>();
    private boolean hidesOffsets;

    @AfterEach
    void close() {
        admin.close();
        log.close();
    }

    /** A restarting broker usually aborts these transactions before its partitions have a leader. */
    @Test
    void transactionsThatTimeOutDuringARestart_areNotCommittedWithTheNextOnes() {
        WriterOptions reopening = createTopic("markers-reopening", SHORT);
        WriterOptions aborting = createTopic("markers-aborting", SHORT);
        TransactionalWriter abandoned = log.openWriter(reopening);
        TransactionalWriter continuing = log.openWriter(aborting);
        var member = log.join(reopening.transactionalId());
        begin(abandoned, "aborted");
        abandoned.addOffsets(Map.of(partitionOf(abandoned), new OffsetAndMetadata(1)), member);
        begin(continuing, "aborted");
        awaitRecord(abandoned);
        awaitRecord(continuing);
        Instant timedOut = Instant.now().plus(SHORT);
        broker.kill();
        try {
            abandoned.close();
            await().atMost(LONG).until(() -> Instant.now().isAfter(timedOut));
        } finally {
            broker.start();
        }
        for (TransactionalWriter writer : List.of(abandoned, continuing)) {
            await().atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> describe(writer).state() == TransactionState.COMPLETE_ABORT);
        }

        TransactionalWriter reopened = log.openWriter(options(reopening.transactionalId(), LONG));
        continuing.abort().join();
        assertThat(stableOffset(continuing)).as("after the abort").isPositive();

        assertThat(log.topics().committedOffsets(member.groupId(), Set.of(partitionOf(abandoned))))
                .isEmpty();
        for (TransactionalWriter writer :
                List.of(reopened, log.openWriter(options(aborting.transactionalId(), LONG)))) {
            begin(writer, "committed");
            writer.commit().join();
            assertThat(committedValues(writer)).containsExactly("committed");
        }
    }

    /**
     * The coordinator skips the marker of a partition without a leader. The id's next transaction has the other outcome,
     * which it would give to the first too.
     */
    @Test
    void markersSkippedWhileAPartitionHasNoLeader_areWrittenBeforeTheIdsAreUsedAgain() {
        WriterOptions committing = options("markers-committing", LONG);
        WriterOptions abandoning = options("markers-abandoning", LONG);
        TransactionalWriter committed = log.openWriter(committing); // creates Kafka's own topic before the peer starts
        TransactionalWriter abandoned = log.openWriter(abandoning);
        Set<String> ids = Set.of(committing.transactionalId(), abandoning.transactionalId());
        var both =
                new WriterOptions("any", LONG, LONG, new WriterLoad(1, ids, Set.of(), false), committing.completion());
        try (KafkaBroker peer = broker.startPeer(PEER, Map.of());
                EngineLog successor = LogProviders.open(broker.address(), Map.of());
                Admin refusing = withoutClusterAcl()) {
            KafkaFailures.await(admin.createTopics(ids.stream()
                            .map(id -> new NewTopic(id, Map.of(0, List.of(PEER))))
                            .toList())
                    .all());
            for (TransactionalWriter writer : List.of(committed, abandoned)) {
                await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(writer) == 0);
                begin(writer, "first");
                writer.flush().join();
            }
            peer.stop();
            committed.commit().join();
            abandoned.close();

            Map<String, Set<TopicPartition>> waiting = Maps.toMap(ids, id -> Set.of(new TopicPartition(id, 0)));
            assertThat(log.groupCommit().settle(ids, both, "group")).isEqualTo(waiting);
            assertThatThrownBy(() -> successor.openWriter(new WriterOptions(
                            "markers-committing",
                            LONG,
                            Duration.ofMillis(500),
                            committing.load(),
                            committing.completion())))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("[markers-committing-0], which are unavailable");
            assertThat(describe(committed).state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
            assertThat(describe(abandoned).state())
                    .as("the abort has not erased its outcome")
                    .isEqualTo(TransactionState.COMPLETE_ABORT);
            assertThat(successor.groupCommit().withOutcome(Sets.union(ids, Set.of("markers-unknown"))))
                    .isEqualTo(ids);

            peer.start();
            await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(committed) + stableOffset(abandoned) >= 0);
            assertThat(markersWith(refusing).settle(ids, both, Optional.empty()))
                    .as("without the ACL")
                    .isEqualTo(waiting);
            assertThat(stableOffset(committed) + stableOffset(abandoned))
                    .as("both hang")
                    .isZero();
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(log.topics().skippedMarkers().get(partitionOf(committed)))
                                    .contains("was committed", "transactions --repair markers-committing"));
            assertThatThrownBy(() -> log.topics().endTransaction(partitionOf(committed), 0, /* commits= */ false))
                    .hasMessageContaining("was committed, so no marker was written");

            begin(committed, "second");
            committed.flush().join();
            committed.abort().join();
            TransactionalWriter reopened = successor.openWriter(abandoning);
            begin(reopened, "second");
            reopened.commit().join();

            assertThat(committedValues(committed)).containsExactly("first");
            assertThat(committedValues(abandoned)).containsExactly("second");
        } finally {
            KafkaFailures.await(admin.deleteTopics(ids).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    @Test
    void markersSkippedForIdsThatNobodySettles_areWrittenBySweeps_withoutFencing() {
        String topic = "markers-swept";
        var partition = new TopicPartition(topic, 0);
        try (Producer<byte[], byte[]> committed = transactionalProducer("swept-committed");
                Producer<byte[], byte[]> aborted = transactionalProducer("swept-aborted");
                Producer<byte[], byte[]> foreign = transactionalProducer("foreign-to-sweeps");
                Producer<byte[], byte[]> running = transactionalProducer("swept-running");
                KafkaBroker peer = broker.startPeer(PEER, Map.of())) {
            KafkaFailures.await(admin.createTopics(Set.of(new NewTopic(topic, Map.of(0, List.of(PEER)))))
                    .all());
            Callable<Long> stableOffset =
                    () -> log.topics().stableOffsets(Set.of(partition)).get(partition);
            await().atMost(LONG).ignoreExceptions().until(stableOffset, offset -> offset == 0);
            send(committed, topic, "committed");
            send(aborted, topic, "aborted");
            send(foreign, topic, "foreign");
            peer.stop();
            committed.commitTransaction();
            aborted.abortTransaction();
            foreign.commitTransaction();
            await().atMost(LONG)
                    .until(() -> KafkaFailures.await(admin.describeTransactions(
                                            Set.of("swept-committed", "swept-aborted", "foreign-to-sweeps"))
                                    .all())
                            .values()
                            .stream()
                            .allMatch(last -> last.state() == TransactionState.COMPLETE_COMMIT
                                    || last.state() == TransactionState.COMPLETE_ABORT));
            peer.start();
            await().atMost(LONG).ignoreExceptions().until(stableOffset, offset -> offset == 0);
            send(running, topic, "running");
            Runnable sweep = log.groupCommit()
                    .markerSweep(id -> id.startsWith("swept-"), Set.of(topic), "group")
                    .orElseThrow();

            await().atMost(LONG).until(() -> {
                sweep.run();
                return stableOffset.call() > 0;
            });
            IntStream.range(0, 3).forEach(any -> sweep.run());

            List<String> open = new ArrayList<>();
            log.topics().repairMarkers(topic, false, open::add);
            assertThat(open)
                    .satisfiesExactly(
                            line -> assertThat(line).contains("foreign-to-sweeps", "wrote its commit marker"),
                            line -> assertThat(line).contains("swept-running", "is still running"));
            running.commitTransaction();
            send(committed, topic, "next");
            committed.commitTransaction();
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(committedValues(topic))
                            .containsExactly("committed", "foreign", "running", "next"));
        } finally {
            KafkaFailures.await(admin.deleteTopics(Set.of(topic)).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    /** A fence leaves the same state after a commit as after an abort. */
    @Test
    void idsAreFencedAfterTheirMarkersWereSkipped_onlyAnAdministratorsOutcomeEndsThem() {
        String topic = "markers-erased";
        var partition = new TopicPartition(topic, 0);
        Set<String> ids = Set.of("erased-a-committer-0", "erased-a-committer-1");
        try (Producer<byte[], byte[]> committed = transactionalProducer("erased-a-committer-0");
                Producer<byte[], byte[]> aborted = transactionalProducer("erased-a-committer-1");
                KafkaBroker peer = broker.startPeer(PEER, Map.of())) {
            KafkaFailures.await(admin.createTopics(Set.of(new NewTopic(topic, Map.of(0, List.of(PEER)))))
                    .all());
            Callable<Long> stableOffset =
                    () -> log.topics().stableOffsets(Set.of(partition)).get(partition);
            await().atMost(LONG).ignoreExceptions().until(stableOffset, offset -> offset == 0);
            send(committed, topic, "committed");
            send(aborted, topic, "aborted");
            peer.stop();
            committed.commitTransaction();
            KafkaFailures.await(admin.fenceProducers(ids).all());
            peer.start();
            await().atMost(LONG).ignoreExceptions().until(stableOffset, offset -> offset == 0);

            GroupCommitSupport support = log.groupCommit();
            await().atMost(LONG).until(() -> {
                support.settle(ids, options(topic, LONG), "group");
                return ids.stream().allMatch(id -> support.inDoubt(id).contains(partition));
            });
            assertThat(log.topics().repairMarkers(topic, false, _ -> {})).isFalse();
            await().atMost(LONG).until(stableOffset, offset -> offset == 0);

            assertThat(log.topics().endTransaction(partition, 0, /* commits= */ true))
                    .contains("erased-a-committer-0", "wrote its commit marker");
            assertThat(log.topics().endTransaction(partition, 1, /* commits= */ false))
                    .contains("erased-a-committer-1", "wrote its abort marker");
            assertThat(committedValues(topic)).containsExactly("committed");
            await().atMost(LONG)
                    .until(() ->
                            support.settle(ids, options(topic, LONG), "group").isEmpty());
        } finally {
            KafkaFailures.await(admin.deleteTopics(Set.of(topic)).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    /** The answers are those of a former coordinator, which has missed the id's later transactions. */
    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "COMPLETE_ABORT", "COMPLETE_COMMIT"})
    void coordinatorsAnswerIsStale_runningTransactionGetsNoMarker(TransactionState earlier) {
        String id = "stale-" + earlier.name() + "-a-committer-0";
        WriterOptions options = createTopic(id, LONG);
        var partition = new TopicPartition(id, 0);
        try (Producer<byte[], byte[]> producer = transactionalProducer(id)) {
            if (earlier != TransactionState.EMPTY) {
                send(producer, id, "earlier");
                if (earlier == TransactionState.COMPLETE_COMMIT) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
            DescribeTransactionsResult stale = await().atMost(LONG)
                    .until(
                            () -> admin.describeTransactions(Set.of(id)),
                            result ->
                                    KafkaFailures.await(result.description(id)).state() == earlier);
            send(producer, id, "running");
            Map<TopicPartition, Long> ends = log.topics().endOffsets(Set.of(partition));
            Admin misled = Proxies.around(
                    Admin.class,
                    admin,
                    (method, _, call) -> method.equals("describeTransactions") ? stale : call.get());
            MissingMarkers markers = markersWith(misled);
            List<String> report = new ArrayList<>();

            assertThat(markers.settle(Set.of(id), options, Optional.empty())).containsOnlyKeys(id);
            assertThat(markers.inDoubt(id)).as("other ids may commit there").containsExactly(partition);
            Runnable sweep = markers.sweep(id::equals, Set.of(id), "group");
            IntStream.range(0, 3).forEach(_ -> sweep.run());
            var command = new MarkerRepair(new AdminRequests(misled, REQUEST_TIMEOUT_MS, Clock.system()));
            assertThat(command.repair(partition, /* abortsUnknown= */ true, report::add))
                    .isFalse();

            assertThat(report)
                    .singleElement()
                    .asString()
                    .contains("may be stale")
                    .doesNotContain("abort");
            assertThat(log.topics().endOffsets(Set.of(partition))).isEqualTo(ends);
            assertThatThrownBy(() -> log.topics().endTransaction(partition, ends.get(partition) - 1, true))
                    .hasMessageContaining("is still running");
            producer.commitTransaction();
        }
    }

    /** The stale answers must neither free the id nor have it fenced, which would erase the outcome. */
    @Test
    void markerIsSkipped_andAFormerCoordinatorCallsTheTransactionOngoing_itsOutcomeIsKept() {
        String id = "markers-outdated";
        WriterOptions options = options(id, LONG);
        AtomicReference<DescribeTransactionsResult> stale = new AtomicReference<>();
        Admin misled = Proxies.around(
                Admin.class,
                admin,
                (method, _, call) ->
                        method.equals("describeTransactions") && stale.get() != null ? stale.get() : call.get());
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return Proxies.around(
                        Admin.class, misled, (method, _, call) -> method.equals("close") ? null : call.get());
            }
        };
        try (EngineLog own = LogProviders.open(broker.address(), Map.of("default.client.supplier", clients));
                TransactionalWriter writer = own.openWriter(options);
                KafkaBroker peer = broker.startPeer(PEER, Map.of())) {
            KafkaFailures.await(admin.createTopics(Set.of(new NewTopic(id, Map.of(0, List.of(PEER)))))
                    .all());
            await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(writer) == 0);
            begin(writer, "committed");
            writer.flush().join();
            DescribeTransactionsResult ongoing = admin.describeTransactions(Set.of(id));
            KafkaFailures.await(ongoing.all());
            peer.stop();
            writer.commit().join();
            MissingMarkers successor = markersWith(misled);
            assertThat(successor.settle(Set.of(id), options, Optional.empty())).containsOnlyKeys(id);

            stale.set(ongoing);
            assertThat(own.groupCommit().settle(Set.of(id), options, "group")).containsOnlyKeys(id);
            assertThat(successor.settle(Set.of(id), options, Optional.empty())).containsOnlyKeys(id);

            assertThat(describe(writer).state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        } finally {
            KafkaFailures.await(admin.deleteTopics(Set.of(id)).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    /** Transactions then share an epoch, so that no answer is tied to one of them. */
    @Test
    @LongRuns.Only
    void markersAreSkippedUnderTransactionVersion1_ownAbortIsWritten_andACommitNeedsTheAdministrator() {
        try (KafkaBroker old = KafkaBroker.start(Map.of());
                Admin oldAdmin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, old.address()))) {
            var downgrade = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            KafkaFailures.await(
                    oldAdmin.updateFeatures(Map.of("transaction.version", downgrade), new UpdateFeaturesOptions())
                            .all());
            old.stop();
            old.start();
            try (EngineLog client = LogProviders.open(old.address(), Map.of());
                    TransactionalWriter committed = client.openWriter(options("committing", Duration.ofSeconds(15)));
                    KafkaBroker peer = old.startPeer(PEER, Map.of())) {
                TransactionalWriter abandoned = client.openWriter(options("abandoning", Duration.ofSeconds(15)));
                Set<String> ids = Set.of("committing", "abandoning");
                KafkaFailures.await(oldAdmin.createTopics(ids.stream()
                                .map(id -> new NewTopic(id, Map.of(0, List.of(PEER))))
                                .toList())
                        .all());
                for (TransactionalWriter writer : List.of(committed, abandoned)) {
                    await().atMost(LONG)
                            .ignoreExceptions()
                            .until(() -> !client.topics()
                                    .stableOffsets(Set.of(partitionOf(writer)))
                                    .isEmpty());
                    begin(writer, "first");
                    writer.flush().join();
                }
                peer.stop();
                committed.commit().join();
                abandoned.close();
                GroupCommitSupport support = client.groupCommit();
                WriterOptions like = options("committing", Duration.ofSeconds(15));
                assertThat(support.settle(ids, like, "group")).containsOnlyKeys(ids);
                peer.start();

                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertThat(support.settle(ids, like, "group")).containsOnlyKeys("committing"));
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(
                                        client.topics().skippedMarkers().get(partitionOf(committed)))
                                .contains("at offset 0 of committing-0", "An administrator must find out its outcome"));
                assertThat(client.topics().repairMarkers("committing", /* abortsUnknown= */ true, _ -> {}))
                        .isFalse();
                client.topics().endTransaction(partitionOf(committed), 0, /* commits= */ true);

                assertThat(support.settle(ids, like, "group")).isEmpty();
                assertThat(committedValues(old, "committing")).containsExactly("first");
                assertThat(committedValues(old, "abandoning")).isEmpty();
            }
        }
    }

    private Producer<byte[], byte[]> transactionalProducer(String id) {
        var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", broker.address(), "transactional.id", id),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
        return producer;
    }

    private static void send(Producer<byte[], byte[]> producer, String topic, String value) {
        producer.beginTransaction();
        KafkaFailures.await(producer.send(new ProducerRecord<>(topic, value.getBytes(UTF_8))));
    }

    /** The leader is back when the id is first checked, so only its last stable offset shows the missing marker. */
    @Test
    @LongRuns.Only
    void markerSkippedInAnOutageThatIsOver_isWrittenBeforeTheIdIsUsedAgain() {
        WriterOptions options = options("markers-brief", LONG);
        TransactionalWriter writer = log.openWriter(options);
        try (KafkaBroker peer = broker.startPeer(PEER, Map.of())) {
            KafkaFailures.await(admin.createTopics(Set.of(new NewTopic("markers-brief", Map.of(0, List.of(PEER)))))
                    .all());
            await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(writer) == 0);
            begin(writer, "first");
            writer.flush().join();
            peer.stop();
            writer.commit().join();
            peer.start();
            await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(writer) == 0);

            begin(writer, "second");
            writer.flush().join();
            writer.abort().join();

            assertThat(committedValues(writer)).containsExactly("first");
        } finally {
            KafkaFailures.await(admin.deleteTopics(Set.of("markers-brief")).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    @Test
    void commitWhoseMarkersAreWritten_isSettledByOffsetsAlone() {
        WriterOptions options = createTopic("markers-cheap", LONG);
        try (EngineLog noting = openNoting()) {
            TransactionalWriter writer = noting.openWriter(options);
            GroupMembership member = noting.join("markers-cheap");
            commitWithOffsets(writer, member);
            commitWithOffsets(writer, member); // its start has looked up the partition of the offsets
            calls.clear();

            assertThat(noting.groupCommit().settle(Set.of("markers-cheap"), options, "markers-cheap"))
                    .isEmpty();

            assertThat(calls).containsExactly("listOffsets", "listOffsets");
        }
    }

    @Test
    void writerOfACommit_settlesItsId_butNotAfterAnAbort() {
        try (EngineLog noting = openNoting()) {
            var writer = noting.groupCommit().openSharedWriter(createTopic("markers-own", LONG));
            begin(writer, "committed");
            writer.commit().join();
            calls.clear();

            assertThat(writer.trySettle()).isTrue();
            begin(writer, "aborted");
            assertThat(calls).containsExactly("listOffsets");

            writer.flush().join();
            writer.abort().join();
            calls.clear();

            assertThat(writer.trySettle()).isFalse();
            begin(writer, "next");
            assertThat(calls).contains("describeProducers");
            writer.abort().join();
        }
    }

    /** A producer reports no offset for a batch that the broker has recognized as a duplicate, but no longer remembers. */
    @Test
    void recordsAcknowledgedWithoutAnOffset_areSettledByTheCoordinator() {
        WriterOptions options = createTopic("markers-offsetless", LONG);
        hidesOffsets = true;
        try (EngineLog noting = openNoting()) {
            TransactionalWriter writer = noting.openWriter(options);
            begin(writer, "committed");
            writer.commit().join();
            calls.clear();

            assertThat(noting.groupCommit().settle(Set.of("markers-offsetless"), options, "group"))
                    .isEmpty();

            assertThat(calls).contains("describeTransactions", "describeProducers");
        }
    }

    /** Offsets cannot tell the other producer's transaction from one that lacks its marker. */
    @Test
    void transactionOpenInThePartitionOfTheOffsets_isLookedUp() {
        WriterOptions options = createTopic("markers-held", LONG);
        try (EngineLog noting = openNoting()) {
            GroupMembership member = noting.join("markers-held");
            TransactionalWriter other = log.openWriter(options("markers-holding", LONG));
            other.begin();
            other.addOffsets(Map.of(new TopicPartition("markers-held", 0), new OffsetAndMetadata(0)), member);
            other.flush().join();
            commitWithOffsets(noting.openWriter(options), member);
            calls.clear();

            assertThat(noting.groupCommit().settle(Set.of("markers-held"), options, "markers-held"))
                    .isEmpty();

            assertThat(calls).contains("describeTransactions", "describeProducers");
            other.abort().join();
        }
    }

    @Test
    void commandFollowsOneOfAnotherProcess_looksForOpenTransactionsWhereCommandsWrite() {
        String id = "markers-command";
        String ledger = LedgerTopic.of(id).topic();
        List.of(id, ledger, DeploymentTopic.nameFor(id)).forEach(topic -> createTopic(topic, LONG));
        await().atMost(LONG).until(() -> log.topics().names().contains(DeploymentTopic.nameFor(id)));
        try (GroupMembership member = log.join(id);
                TransactionalWriter earlier = new ApplicationLog(id, log).openWriter()) {
            earlier.begin();
            earlier.addOffsets(Map.of(new TopicPartition(id, 0), new OffsetAndMetadata(0)), member);
            earlier.commit().join();
        }
        await().atMost(LONG).until(() -> !log.topics().lastCommittedOffsets(id).isEmpty());

        try (var next = new ApplicationLog(id, openNoting())) {
            next.openWriter().close();
        }

        assertThat(inspectedTopics).containsOnly(id, ledger, DeploymentTopic.nameFor(id), "__consumer_offsets");
    }

    /** Opens a client whose admin client adds the name of each method that is called to {@link #calls}. */
    private EngineLog openNoting() {
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()) {
                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                        var offsetless = new RecordMetadata(new TopicPartition(record.topic(), 0), -1, 0, -1, 0, 0);
                        return super.send(
                                record,
                                (written, failure) ->
                                        callback.onCompletion(hidesOffsets ? offsetless : written, failure));
                    }
                };
            }

            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return Proxies.around(Admin.class, Admin.create(config), (method, arguments, call) -> {
                    calls.add(method);
                    if (method.equals("describeProducers")) {
                        ((Collection<?>) arguments[0])
                                .forEach(partition -> inspectedTopics.add(((TopicPartition) partition).topic()));
                    }
                    return call.get();
                });
            }
        };
        return LogProviders.open(broker.address(), Map.of("default.client.supplier", clients));
    }

    private static void commitWithOffsets(TransactionalWriter writer, GroupMembership member) {
        begin(writer, "committed");
        writer.addOffsets(Map.of(partitionOf(writer), new OffsetAndMetadata(1)), member);
        writer.commit().join();
    }

    /** Also cannot send a commit marker, as it is not Kafka's own implementation. */
    private Admin withoutClusterAcl() {
        return new ForwardingAdmin(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address())) {
            @Override
            public AbortTransactionResult abortTransaction(AbortTransactionSpec marker, AbortTransactionOptions any) {
                throw new ClusterAuthorizationException("refused");
            }
        };
    }

    @Test
    void idTakenOverSinceOurLastTransaction_theSuccessorsOpenOneIsLeftAlone() {
        WriterOptions options = createTopic("markers-successor", LONG);
        TransactionalWriter zombie = log.openWriter(options);
        begin(zombie, "first");
        zombie.commit().join();
        try (EngineLog other = LogProviders.open(broker.address(), Map.of())) {
            TransactionalWriter successor = other.openWriter(options);
            begin(successor, "second");
            successor.flush().join();

            assertThat(log.groupCommit().settle(Set.of(options.transactionalId()), options, "group"))
                    .isEmpty();

            successor.commit().join();
            assertThat(committedValues(successor)).containsExactly("first", "second");
        }
    }

    @Test
    void metadataRequestTimesOutOnce_writerWaitsForTheNext() {
        WriterOptions options = createTopic("markers-late", LONG);
        log.openWriter(options).close();
        var requests = new AtomicInteger();
        Admin late = Proxies.around(Admin.class, admin, (method, arguments, call) -> {
            if (method.equals("describeTopics") && requests.getAndIncrement() == 0) {
                throw new TimeoutException("the broker is frozen");
            }
            return call.get();
        });

        markersWith(late).takeOver(options, Set.of(), Optional.empty());

        assertThat(requests).hasValueGreaterThan(1);
    }

    @Test
    void closedWriterWhoseIdIsNeverSettled_releasesItsProducer() {
        TransactionalWriter writer = log.openWriter(createTopic("markers-closed", LONG));
        begin(writer, "only");
        writer.commit().join();
        writer.close();
        var reference = new WeakReference<>(writer);
        writer = null;

        await().atMost(LONG).until(() -> {
            log.openWriter(options("markers-next", LONG)).close(); // the client then forgets closed writers
            System.gc();
            return reference.refersTo(null);
        });
    }

    @Test
    void manyClosedWriters_onlyTheOldestAreForgotten() {
        var requests = new AtomicInteger();
        Admin counting = Proxies.around(Admin.class, admin, (method, arguments, call) -> {
            requests.incrementAndGet();
            return call.get();
        });
        var markers = markersWith(counting);
        markers.begun("open", new TransactionTargets());
        for (int number = 0; number <= MissingMarkers.MAX_CLOSED_WRITERS; number++) {
            var last = new TransactionTargets();
            markers.begun("closed" + number, last);
            markers.writerClosed("closed" + number, last);
        }

        markers.requireSettled(options("closed0", LONG));
        assertThat(requests).hasValue(0);
        markers.requireSettled(options("closed1", LONG));
        assertThat(requests).hasPositiveValue();
        assertThat(markers.isAwaited("open")).isTrue();
    }

    @Test
    void abandonedIds_areThoseOfThisApplicationsAbsentInstances() {
        log.topics().create(new TopicSpec("gone-dead-committer-5", 1, Map.of()));
        for (String id : List.of(
                "gone-present-committer-0",
                "gone-idle-committer-1",
                "gone-too-other-committer-0",
                "gone-pod~1-committer-0",
                "gone-0_0")) {
            log.openWriter(options(id, LONG)).close();
        }
        TransactionalWriter dead = log.openWriter(options("gone-dead-committer-5", LONG));
        begin(dead, "open");
        dead.flush().join();

        assertThat(log.groupCommit().abandonedIds("gone", Set.of("present", "pod-1")))
                .containsExactlyInAnyOrder("gone-idle-committer-1", "gone-dead-committer-5");
        dead.abort().join();
    }

    private static MissingMarkers markersWith(Admin admin) {
        return new MissingMarkers(
                new AdminRequests(admin, REQUEST_TIMEOUT_MS, Clock.system()), () -> admin, Clock.system());
    }

    private WriterOptions createTopic(String name, Duration transactionTimeout) {
        log.topics().create(new TopicSpec(name, 1, Map.of()));
        return options(name, transactionTimeout);
    }

    /** Returns options for a writer of the topic that is named like its transactional id. */
    private static WriterOptions options(String name, Duration transactionTimeout) {
        return new WriterOptions(
                name, transactionTimeout, LONG, WriterLoad.ofTopic(name), WriterOptions.Completion.VISIBLE);
    }

    private static TopicPartition partitionOf(TransactionalWriter writer) {
        return new TopicPartition(writer.transactionalId(), 0);
    }

    private static void begin(TransactionalWriter writer, String value) {
        writer.begin();
        writer.append(partitionOf(writer), 1, null, value.getBytes(UTF_8), LogRecord.NO_HEADERS);
    }

    private void awaitRecord(TransactionalWriter writer) {
        TopicPartition partition = partitionOf(writer);
        await().atMost(LONG)
                .until(() -> log.topics().endOffsets(Set.of(partition)).get(partition) > 0);
    }

    private TransactionDescription describe(TransactionalWriter writer) {
        String id = writer.transactionalId();
        return KafkaFailures.await(admin.describeTransactions(Set.of(id)).description(id));
    }

    private long stableOffset(TransactionalWriter writer) {
        return log.topics().stableOffsets(Set.of(partitionOf(writer))).get(partitionOf(writer));
    }

    private List<String> committedValues(TransactionalWriter writer) {
        return committedValues(writer.transactionalId());
    }

    private List<String> committedValues(String topic) {
        return committedValues(broker, topic);
    }

    private static List<String> committedValues(KafkaBroker broker, String topic) {
        try (TopicReader<String, String> reader =
                TopicReader.open(broker.address(), topic, new StringDeserializer(), new StringDeserializer())) {
            return Streams.stream(reader.readAll()).map(ConsumerRecord::value).toList();
        }
    }
}
