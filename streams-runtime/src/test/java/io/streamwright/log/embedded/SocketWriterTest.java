package io.streamwright.log.embedded;

import static io.streamwright.log.embedded.TextTopic.commit;
import static io.streamwright.log.embedded.TextTopic.reader;
import static io.streamwright.log.embedded.TextTopic.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.shared.SharedDirectory;
import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.ConnectionLostException;
import io.streamwright.log.embedded.socket.RecordSpool;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.log.embedded.socket.Session;
import io.streamwright.log.embedded.socket.SocketConnection;
import io.streamwright.log.embedded.socket.SocketFile;
import io.streamwright.log.embedded.socket.SocketServer;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.loop.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions through the socket take effect exactly once, wherever the connection breaks. */
@Timeout(60)
final class SocketWriterTest {
    private final DirectoryLog log = new DirectoryLog(
            EmbeddedLog.start(new MemoryLogStorage("socket"), EmbeddedLogSettings.DEFAULT, Clock.system()), List.of());

    /** Counts down before and after each request; at zero the server drops the connection. */
    private final AtomicInteger stepsUntilBreak = new AtomicInteger(-1);

    @TempDir
    Path directory;

    private SocketServer server;
    private EngineLog client;

    @BeforeEach
    void start() throws IOException {
        server = SocketServer.start(new SocketFile(directory), BreakingConnection::new, Duration.ofSeconds(1));
        client = new SharedDirectory(directory)
                .client(
                        () -> {
                            throw new AssertionError("the server is listening");
                        },
                        () -> {});
        client.topics().create(TextTopic.SPEC);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        log.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8}) // around BEGIN, APPEND, ADD_OFFSETS and COMMIT
    void connectionLostDuringACommit_commitsOnce(int step) {
        TopicWriter<String, String> writer = writer(client, "w");
        commit(writer, "before");
        writer.write(null, "during");

        stepsUntilBreak.set(step);
        writer.commit("position");

        assertThat(stepsUntilBreak).hasNegativeValue();
        assertThat(writer.committedPosition()).contains("position");
        commit(writer, "after");
        assertThat(TextTopic.values(reader(client))).containsExactly("before", "during", "after");
    }

    @Test
    void fencedWriter_cannotTakeItsIdBackByReconnecting() {
        TopicWriter<String, String> old = writer(client, "w");
        commit(old, "first");
        TopicWriter<String, String> current = writer(client, "w");
        old.write(null, "zombie");

        stepsUntilBreak.set(1);

        assertThatThrownBy(old::commit).isInstanceOf(ProducerFencedException.class);
        commit(current, "second");
        assertThat(TextTopic.values(reader(client))).containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(ints = {2 << 20, 9 << 20}) // over the topic's limit, and over the socket's
    void oversizedRecord_failsOnlyItsTransaction(int bytes) {
        TopicWriter<String, String> writer = writer(client, "w");
        writer.write(null, "dropped");

        assertThatThrownBy(() -> commit(writer, "x".repeat(bytes))).isInstanceOf(RecordTooLargeException.class);

        commit(writer, "next");
        assertThat(TextTopic.values(reader(client))).containsExactly("next");
    }

    @Test
    void transactionLargerThanMemory_holdsUpNoReader_andIsSentAgainWhole() {
        TopicWriter<String, String> large = writer(client, "large");
        assertThat(large.committedPosition()).isEmpty();
        List<String> written = IntStream.range(10, 30)
                .mapToObj(number -> String.valueOf(number).repeat(500_000))
                .toList();
        written.forEach(value -> large.write(null, value));
        commit(writer(client, "other"), "other");
        TopicReader<String, String> reader = reader(client);
        assertThat(TextTopic.values(reader)).containsExactly("other");

        stepsUntilBreak.set(41); // within the overflow file
        large.commit("end");

        assertThat(TextTopic.values(reader))
                .extracting(String::hashCode)
                .isEqualTo(written.stream().map(String::hashCode).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientThatDiesOrStallsInACommit_hasItsTransactionAborted(boolean dies) throws IOException {
        WriterOptions options = new WriterOptions("stalled", Duration.ofMinutes(5), Duration.ofMinutes(1));
        try (Connection raw = new SocketConnection(new SocketFile(directory));
                RecordSpool records = new RecordSpool()) {
            for (int i = 0; i < 3; i++) {
                records.add(TextTopic.PARTITION, 0, null, new byte[100_000], LogRecord.NO_HEADERS);
            }
            raw.call(Request.RESUME_PRODUCER, Map.entry(options, raw.call(Request.INIT_PRODUCER, options)));
            raw.call(Request.BEGIN, Request.None.NONE);
            records.forEachChunk(chunk -> raw.call(Request.APPEND, chunk));
            if (dies) {
                raw.close();
            }

            commit(writer(client, "other"), "visible");

            await().untilAsserted(
                            () -> assertThat(TextTopic.values(reader(client))).containsExactly("visible"));
        }
    }

    private final class BreakingConnection implements Connection {
        private final Session session = new Session(log, () -> {});

        @Override
        public <A, R> R call(Request<A, R> request, A argument) {
            step();
            R result = request.execute(session, argument);
            step();
            return result;
        }

        private void step() {
            if (stepsUntilBreak.decrementAndGet() == 0) {
                throw new ConnectionLostException(directory, true, null);
            }
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
