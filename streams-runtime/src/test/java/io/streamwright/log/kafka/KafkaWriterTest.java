package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.ForwardingFuture;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** The sequence in which the writer flushes, sends the offsets, asks its committer and commits. */
@Timeout(120)
@Tag("broker")
final class KafkaWriterTest {
    private final EngineLog log = LogProviders.open(KafkaBroker.shared().address(), Map.of());
    private TopicPartition partition;
    private GroupMembership member;
    private GroupCommitSupport.Writer writer;

    @BeforeEach
    void open(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        log.topics().create(new TopicSpec(name, 1, Map.of()));
        partition = new TopicPartition(name, 0);
        member = log.join(name);
        Duration timeout = Duration.ofMinutes(1);
        writer = log.groupCommit().openSharedWriter(new WriterOptions(name, timeout, timeout));
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void committerAgreesOnceAllIsAcknowledged_recordsAndOffsetsCommit() {
        CommitResult result =
                commitIf(member, 7, () -> writer.unacknowledged().isEmpty()).join();

        assertThat(result.nextOffsets()).containsEntry(partition, 1L);
        assertThat(committedOffsets()).containsEntry(partition, new OffsetAndMetadata(7));
    }

    @Test
    void committerRefuses_theTransactionCanBeAborted_andTheNextCommits() {
        assertThatThrownBy(commitIf(member, 7, () -> false)::join)
                .hasCauseInstanceOf(TransactionAbortableException.class);
        writer.abort().join();
        assertThat(committedOffsets()).isEmpty();

        commitIf(member, 8, () -> true).join();
        assertThat(committedOffsets()).containsEntry(partition, new OffsetAndMetadata(8));
    }

    @Test
    void offsetsAreRejected_theCommitterIsNotAsked() {
        GroupMembership stale =
                Proxies.<GroupMembership, Integer>mapping(GroupMembership.class, member, "generation", now -> now + 1);
        var wasAsked = new AtomicBoolean();

        assertThatThrownBy(() ->
                        commitIf(stale, 7, () -> !wasAsked.getAndSet(true)).join())
                .satisfies(thrown -> assertThat(Throwables.getCausalChain(thrown))
                        .hasAtLeastOneElementOfType(CommitFailedException.class));

        assertThat(wasAsked).isFalse();
        writer.abort().join();
        assertThat(committedOffsets()).isEmpty();
    }

    @Test
    @SuppressWarnings("unchecked") // a proxy of a generic interface
    void manyRecords_waitForAcknowledgements() {
        var waits = new AtomicInteger();
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                return Proxies.around(
                        Producer.class,
                        super.getProducer(config),
                        (method, arguments, call) ->
                                method.equals("send") ? counting((Future<?>) call.get(), waits) : call.get());
            }
        };
        Duration timeout = Duration.ofMinutes(1);
        try (EngineLog watched =
                        LogProviders.open(KafkaBroker.shared().address(), Map.of("default.client.supplier", clients));
                var paced = watched.openWriter(new WriterOptions("paced", timeout, timeout))) {
            paced.begin();
            for (int record = 0; record < 500_000; record++) {
                paced.append(partition, 0, null, new byte[1], LogRecord.NO_HEADERS);
            }

            assertThat(waits).hasValueBetween(1, 100);
            assertThat(paced.commit().join().nextOffsets()).containsEntry(partition, 500_000L);
        }
    }

    @Test
    void beginThrowsAfterItsEffect_producerIsNotReused() {
        try (EngineLog failing = failingAfter("beginTransaction", new KafkaException("unexpected"))) {
            Duration timeout = Duration.ofMinutes(1);
            writer = failing.groupCommit().openSharedWriter(new WriterOptions("begun", timeout, timeout));
            assertThatThrownBy(() -> commitIf(member, 7, () -> true)).hasMessage("unexpected");

            writer.abort().join();

            assertThat(writer.isReusable()).isFalse();
        }
    }

    @Test
    void abortTimesOut_idMustBeReopened() {
        try (EngineLog failing =
                failingAfter("abortTransaction", new org.apache.kafka.common.errors.TimeoutException("dropped"))) {
            Duration timeout = Duration.ofMinutes(1);
            TransactionalWriter own = failing.openWriter(new WriterOptions("aborting", timeout, timeout));
            own.begin();
            own.append(partition, 0, null, new byte[1], LogRecord.NO_HEADERS);

            assertThatThrownBy(own.abort()::join)
                    .cause()
                    .matches(LogErrors::isFenced)
                    .hasMessageContaining("reopen");
        }
    }

    @SuppressWarnings("unchecked") // a proxy of a generic interface
    private static EngineLog failingAfter(String failing, RuntimeException failure) {
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                return Proxies.around(Producer.class, super.getProducer(config), (method, arguments, call) -> {
                    Object result = call.get();
                    if (method.equals(failing)) {
                        throw failure;
                    }
                    return result;
                });
            }
        };
        return LogProviders.open(KafkaBroker.shared().address(), Map.of("default.client.supplier", clients));
    }

    private static <T> Future<T> counting(Future<T> acknowledgement, AtomicInteger waits) {
        return new ForwardingFuture.SimpleForwardingFuture<>(acknowledgement) {
            @Override
            public T get(long timeout, TimeUnit unit)
                    throws InterruptedException, ExecutionException, TimeoutException {
                waits.incrementAndGet();
                return super.get(timeout, unit);
            }
        };
    }

    private CompletableFuture<CommitResult> commitIf(GroupMembership sender, long offset, BooleanSupplier mayCommit) {
        writer.begin();
        writer.append(partition, 0, null, new byte[1], LogRecord.NO_HEADERS);
        writer.addOffsets(Map.of(partition, new OffsetAndMetadata(offset)), sender);
        return writer.commitIf(mayCommit, Runnable::run);
    }

    private Map<TopicPartition, OffsetAndMetadata> committedOffsets() {
        return log.topics().committedOffsets(member.groupId(), Set.of(partition));
    }
}
