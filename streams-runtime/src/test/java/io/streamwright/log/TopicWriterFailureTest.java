package io.streamwright.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A typed writer after a failed commit or abort. */
final class TopicWriterFailureTest {
    private static final String TOPIC = "lines";
    private static final String WRITER = "copy";

    private final KafkaException diskFull = new KafkaStorageException("disk full");
    private final FailingLog log = new FailingLog(LogProviders.open("memory:topic-writer-failure", Map.of()));

    @BeforeEach
    void createTopic() {
        log.topics().create(new TopicSpec(TOPIC, 2, Map.of()));
    }

    @AfterEach
    void close() {
        log.real.close();
    }

    @Test
    void abortThatFailed_isMadeUpFor_beforeTheNextTransaction() {
        try (TopicWriter<String, String> writer = open()) {
            // given a disk that is full for a commit, its abort and the next write
            writer.write("a", "dropped");
            log.commitFailures.add(diskFull);
            log.abortFailures.add(diskFull);
            log.abortFailures.add(diskFull);
            assertThatThrownBy(writer::commit).isSameAs(diskFull);
            assertThatThrownBy(() -> writer.write("a", "too early")).isSameAs(diskFull);
            // when it has room again
            writer.write("a", "kept");
            writer.commit();
        }
        // then
        assertThat(values()).containsExactly("kept");
    }

    @Test
    void abortThatFailed_isMadeUpFor_whenTheWriterIsClosed() {
        // given
        TopicWriter<String, String> writer = open();
        writer.write("a", "dropped");
        log.commitFailures.add(diskFull);
        log.abortFailures.add(diskFull);
        assertThatThrownBy(writer::commit).isSameAs(diskFull);
        // when
        writer.close();
        // then
        assertThat(log.aborts).isEqualTo(2);
    }

    @Test
    void producerRepeatsItsFatalErrorAtClose_callerGetsThatError() {
        log.commitFailures.add(diskFull);
        log.abortFailures.add(diskFull);
        log.abortFailures.add(diskFull);

        assertThatThrownBy(() -> {
                    try (TopicWriter<String, String> writer = open()) {
                        writer.write("a", "dropped");
                        writer.commit();
                    }
                })
                .isSameAs(diskFull);

        assertThat(diskFull.getSuppressed())
                .singleElement()
                .satisfies(atClose -> assertThat(atClose).hasMessageContainingAll(WRITER, "could not abort"));
    }

    @Test
    void commitWhoseResponseIsLost_letsOnlyANewWriterContinue() {
        // given
        KafkaException lostResponse = new KafkaStorageException("the response is lost");
        try (TopicWriter<String, String> writer = open()) {
            writer.write("a", "one");
            log.lostResponses.add(lostResponse);
            log.abortFailures.add(new ProducerFencedException("it was committed"));
            // when
            assertThatThrownBy(() -> writer.commit("1")).isSameAs(lostResponse);
            // then
            for (Runnable call : List.<Runnable>of(
                    () -> writer.write("a", "two"),
                    writer::commit,
                    () -> writer.commit("2"),
                    writer::committedPosition)) {
                assertThatThrownBy(call::run)
                        .isInstanceOf(KafkaException.class)
                        .hasMessageContainingAll(WRITER, TOPIC, "reopen the writer and check its position")
                        .hasCause(lostResponse);
            }
        }
        try (TopicWriter<String, String> again = open()) {
            assertThat(again.committedPosition()).hasValue("1");
        }
        assertThat(values()).containsExactly("one");
    }

    private TopicWriter<String, String> open() {
        return TopicWriter.open(log, TOPIC, new StringSerializer(), new StringSerializer(), WRITER);
    }

    private List<String> values() {
        List<String> values = new ArrayList<>();
        try (TopicReader<String, String> reader =
                TopicReader.open(log, TOPIC, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> values.add(record.value()));
        }
        return values;
    }

    /** A log in memory whose writers fail when told to. */
    private static final class FailingLog implements PartialClient {
        private final EngineLog real;
        private final Queue<KafkaException> commitFailures = new ArrayDeque<>();
        private final Queue<KafkaException> lostResponses = new ArrayDeque<>();
        private final Queue<KafkaException> abortFailures = new ArrayDeque<>();
        private int aborts;

        FailingLog(EngineLog real) {
            this.real = real;
        }

        @Override
        public LogAdmin topics() {
            return real.topics();
        }

        @Override
        public LogReader openReader(ReaderOptions options) {
            return real.openReader(options);
        }

        @Override
        public TransactionalWriter openWriter(WriterOptions options) {
            return new FailingWriter(this, real.openWriter(options));
        }

        @Override
        public GroupMembership join(MemberOptions options) {
            return real.join(options);
        }

        @Override
        public void close() {
            real.close();
        }
    }

    private record FailingWriter(FailingLog log, TransactionalWriter real) implements TransactionalWriter {
        @Override
        public String transactionalId() {
            return real.transactionalId();
        }

        @Override
        public void begin() {
            real.begin();
        }

        @Override
        public void append(
                TopicPartition partition,
                long timestamp,
                byte @Nullable [] key,
                byte @Nullable [] value,
                Header[] headers) {
            real.append(partition, timestamp, key, value, headers);
        }

        @Override
        public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
            real.addOffsets(offsets, membership);
        }

        @Override
        public CompletableFuture<CommitResult> commit() {
            KafkaException failure = log.commitFailures.poll();
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            KafkaException lostResponse = log.lostResponses.poll();
            if (lostResponse != null) {
                real.commit().join();
                return CompletableFuture.failedFuture(lostResponse);
            }
            return real.commit();
        }

        @Override
        public CompletableFuture<@Nullable Void> abort() {
            log.aborts++;
            KafkaException failure = log.abortFailures.poll();
            return failure == null ? real.abort() : CompletableFuture.failedFuture(failure);
        }

        @Override
        public CompletableFuture<?> flush() {
            return real.flush();
        }

        @Override
        public Map<TopicPartition, Long> unacknowledged() {
            return real.unacknowledged();
        }

        @Override
        public long throttleTimeMs() {
            return real.throttleTimeMs();
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
