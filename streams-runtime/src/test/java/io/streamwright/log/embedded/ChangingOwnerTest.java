package io.streamwright.log.embedded;

import static io.streamwright.log.embedded.TextTopic.commit;
import static io.streamwright.log.embedded.TextTopic.reader;
import static io.streamwright.log.embedded.TextTopic.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.embedded.shared.SharedDirectory;
import io.streamwright.log.embedded.socket.ServedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each {@link SharedDirectory} here stands for a process: they share only the lock and the socket. */
@Timeout(60)
@Tag("slow")
final class ChangingOwnerTest {
    @TempDir
    Path directory;

    private ServedLog openLog() {
        return DirectoryLog.open(directory, EmbeddedLogSettings.DEFAULT);
    }

    private EngineLog tool() {
        SharedDirectory process = new SharedDirectory(directory);
        EngineLog client = process.client(this::openLog, process::close);
        client.topics().createIfMissing(TextTopic.SPEC);
        return client;
    }

    private EngineLog application() {
        SharedDirectory process = new SharedDirectory(directory);
        return process.pinnedClient(this::openLog, process::close);
    }

    @Test
    void applicationStartsAndStops_readerAndWriterContinue() {
        try (EngineLog tool = tool()) {
            TopicWriter<String, String> writer = writer(tool, "w");
            TopicReader<String, String> reader = reader(tool);
            commit(writer, "before");
            assertThat(TextTopic.values(reader)).containsExactly("before");
            try (EngineLog application = application()) {
                commit(writer, "during");
                assertThat(TextTopic.values(reader(application))).containsExactly("before", "during");
                assertThat(TextTopic.values(reader)).containsExactly("during");
                writer.write(null, "across");
            }
            writer.commit();
            assertThat(TextTopic.values(reader)).containsExactly("across");
        }
    }

    @Test
    void applicationStartsDuringATransaction_waitsForTheCommit() throws Exception {
        try (EngineLog tool = tool()) {
            TopicWriter<String, String> writer = writer(tool, "w");
            writer.write(null, "open");
            CompletableFuture<EngineLog> starting = CompletableFuture.supplyAsync(this::application);
            await().until(() -> Thread.getAllStackTraces().values().stream()
                    .flatMap(Stream::of)
                    .anyMatch(frame -> frame.getMethodName().equals("handOver")));

            writer.commit();

            try (EngineLog application = starting.get()) {
                assertThat(TextTopic.values(reader(application))).containsExactly("open");
            }
        }
    }

    @Test
    void directoryReplacedUnderItsOwner_nothingIsAcknowledged_andTheNewFilesStay() throws IOException {
        directory = directory.resolve("data");
        Path socket = directory.resolve("socket/log.sock");
        try (EngineLog tool = tool()) {
            TopicWriter<String, String> writer = writer(tool, "w");
            TopicReader<String, String> reader = reader(tool);
            writer.write(null, "lost");

            Files.move(directory, directory.resolveSibling("old"));
            Files.createDirectories(socket.getParent());
            Files.createFile(socket);
            Files.createFile(directory.resolve("in-use.lock"));

            assertThatThrownBy(writer::commit).hasMessageContainingAll("deleted", "replaced");
            assertThatThrownBy(() -> reader.poll(Duration.ZERO)).hasMessageContaining("deleted or replaced");
        }
        assertThat(socket).exists();
    }

    @Test
    void secondApplication_isRefused() {
        try (EngineLog application = application();
                EngineLog tool = tool()) {
            assertThatThrownBy(this::application)
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContainingAll("in use by process", "runs an application");
            assertThatThrownBy(() -> tool.join("group")).hasMessageContaining("runs an application");
        }
    }

    @Test
    void pathLongerThanASocketAddress_works_andOnlyItsUserHasAccess() throws IOException {
        directory = directory.resolve("long ".repeat(40)).resolve("x".repeat(200));
        try (EngineLog application = application();
                EngineLog tool = tool()) {
            assertThat(application.topics().names()).containsExactly("text");
            assertThat(Files.getPosixFilePermissions(directory.resolve("socket")))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        assertThat(directory.resolve("socket")).isEmptyDirectory();
    }

    @Test
    void transactionOfThePreviousOwner_holdsUpNoReader() {
        try (EngineLog tool = tool()) {
            TopicWriter<String, String> abandoned = writer(tool, "abandoned");
            abandoned.write(null, "x".repeat(100_000));
            abandoned.write(null, "sends the first batch");
            commit(writer(tool, "other"), "visible");
            assertThat(TextTopic.values(reader(tool))).isEmpty();
        }
        try (EngineLog tool = tool()) {
            assertThat(TextTopic.values(reader(tool))).containsExactly("visible");
        }
    }

    @Test
    void topicRecreatedByTheNextOwner_isNotReadAtOldPositions() {
        try (EngineLog tool = tool()) {
            TopicReader<String, String> reader = reader(tool);
            try (EngineLog application = application()) {
                application.topics().delete("text");
                application.topics().create(TextTopic.SPEC);

                assertThatThrownBy(() -> reader.poll(Duration.ZERO)).hasMessageContaining("deleted and recreated");
            }
        }
    }

    @Test
    void unreadRecordsDeleted_readerReportsItOnceAndContinues() {
        try (EngineLog application = application();
                EngineLog tool = tool()) {
            TopicReader<String, String> reader = reader(tool);
            commit(writer(tool, "w"), "deleted");
            tool.topics().deleteRecordsBefore(tool.topics().stableOffsets(List.of(TextTopic.PARTITION)));
            commit(writer(tool, "w"), "kept");

            assertThatThrownBy(() -> TextTopic.values(reader)).isInstanceOf(OffsetOutOfRangeException.class);
            assertThat(TextTopic.values(reader)).containsExactly("kept");
        }
    }
}
