package io.streamwright.log.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionOptions;
import org.apache.kafka.clients.admin.AbortTransactionResult;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("broker")
final class MissingMarkersTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final int PEER = 2;

    private final KafkaBroker broker = KafkaBroker.shared();
    private final LogClient log = Logs.open(broker.address(), Map.of());
    private final Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address()));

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

    @Test
    void partitionOfAnAbandonedTransactionHasNoLeader_idOpensOnlyAfterItsMarkerIsWritten() {
        WriterOptions options = options("markers-leaderless", LONG);
        TransactionalWriter abandoned = log.openWriter(options); // creates Kafka's own topic before the peer starts
        try (KafkaBroker peer = broker.startPeer(PEER, Map.of())) {
            KafkaFailures.await(admin.createTopics(
                            Set.of(new NewTopic(options.transactionalId(), Map.of(0, List.of(PEER)))))
                    .all());
            await().atMost(LONG).ignoreExceptions().until(() -> stableOffset(abandoned) == 0);
            begin(abandoned, "aborted");
            awaitRecord(abandoned);
            peer.stop();
            abandoned.close();

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> log.openWriter(options))
                        .isInstanceOf(TimeoutException.class)
                        .hasMessageContaining("[markers-leaderless-0], which have no leader");
            }
            assertThat(describe(abandoned).state())
                    .as("other partitions are released")
                    .isEqualTo(TransactionState.EMPTY);

            peer.start();
            TransactionalWriter reopened = await().atMost(LONG)
                    .ignoreException(TimeoutException.class)
                    .until(() -> log.openWriter(options), Objects::nonNull);
            assertThat(stableOffset(reopened)).as("after the marker").isEqualTo(2);
            begin(reopened, "committed");
            reopened.commit().join();
            assertThat(committedValues(reopened)).containsExactly("committed");
        } finally {
            KafkaFailures.await(
                    admin.deleteTopics(Set.of(options.transactionalId())).all());
            KafkaFailures.await(admin.unregisterBroker(PEER).all());
        }
    }

    @Test
    void openTransaction_isAbortedOnlyIfItIsTheOneThatTheCoordinatorAborted() {
        WriterOptions options = createTopic("markers-identity", LONG);
        TransactionalWriter writer = log.openWriter(options);
        begin(writer, "open");
        awaitRecord(writer);
        TransactionDescription open = describe(writer);
        MissingMarkers markers = new MissingMarkers(admin);

        markers.write(options);
        markers.write(options, aborted(open.producerId(), open.producerEpoch()));
        markers.write(options, aborted(open.producerId(), open.producerEpoch() + 2));
        markers.write(options, aborted(Long.MAX_VALUE, open.producerEpoch() + 1));
        assertThat(stableOffset(writer)).isZero();

        markers.write(options, aborted(open.producerId(), open.producerEpoch() + 1));
        assertThat(stableOffset(writer)).isEqualTo(2);
        assertThat(committedValues(writer)).isEmpty();
    }

    @Test
    void abortThatTheAclsRefuse_failsWithTheCommandForAnAdministrator() {
        WriterOptions options = createTopic("markers-refused", LONG);
        TransactionalWriter writer = log.openWriter(options);
        begin(writer, "open");
        awaitRecord(writer);
        TransactionDescription open = describe(writer);
        try (Admin refusing =
                new ForwardingAdmin(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address())) {
                    @Override
                    public AbortTransactionResult abortTransaction(
                            AbortTransactionSpec marker, AbortTransactionOptions any) {
                        throw new ClusterAuthorizationException("refused");
                    }
                }) {
            assertThatThrownBy(() -> new MissingMarkers(refusing)
                            .write(options, aborted(open.producerId(), open.producerEpoch() + 1)))
                    .isInstanceOf(AuthorizationException.class)
                    .hasMessageContaining(
                            "kafka-transactions.sh abort --topic markers-refused --partition 0 --start-offset 0");
        }
        writer.abort().join();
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

    private static TransactionDescription aborted(long producerId, int epoch) {
        return new TransactionDescription(
                1, TransactionState.COMPLETE_ABORT, producerId, epoch, 1, OptionalLong.empty(), Set.of());
    }

    private long stableOffset(TransactionalWriter writer) {
        return log.topics().stableOffsets(Set.of(partitionOf(writer))).get(partitionOf(writer));
    }

    private List<String> committedValues(TransactionalWriter writer) {
        try (TopicReader<String, String> reader = TopicReader.open(
                broker.address(), writer.transactionalId(), new StringDeserializer(), new StringDeserializer())) {
            return Streams.stream(reader.readAll()).map(ConsumerRecord::value).toList();
        }
    }
}
