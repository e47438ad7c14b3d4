package io.streamwright.savepoint;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.KeyValueStore;
import io.streamwright.store.snapshot.Snapshots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ErasedKeyTest {
    /** Has no repetition that compression could shorten. */
    private static final String ANN = "Ann-7qZ3xK9w";

    @Test
    void eraseRestoreAndRun_noLocalFileHasTheKey(@TempDir(factory = InMemoryTempDir.class) Path directory)
            throws IOException, InterruptedException {
        Path state = directory.resolve("state/app");
        try (var harness = new AppHarness(state.getParent())) {
            // given stores that stay, leave the topology and postdate the savepoint, another task, and a transfer
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            harness.write("in", ANN, "a", "bob", "b");
            harness.runToEnd(storing("kept", "removed"));
            Savepoints tool = Savepoints.of(harness.settings());
            Savepoint saved = tool.create(directory.resolve("saved"));
            harness.write("in", "eve", ANN);
            harness.runToEnd(storing("kept", "removed", "later"), "deployment.accepted.changes", "outdated:later");
            for (Path file : MoreFiles.listFiles(state.resolve("0_0/rocksdb"))) {
                Files.copy(
                        file,
                        Files.createDirectories(state.resolve("0_7/rocksdb")).resolve(file.getFileName()));
            }
            Files.writeString(
                    Files.createDirectories(state.resolve(Snapshots.SCRATCH_DIRECTORY))
                            .resolve("table"),
                    ANN);
            assertThat(filesWithAnn(state))
                    .anyMatch(file -> file.endsWith(".sst"))
                    .anyMatch(file -> file.contains("MANIFEST"));

            try (SavepointEdit edit = saved.edit(directory.resolve("erased"))) {
                edit.erase(ANN, new StringSerializer());
                tool.restore(edit.commit(), RestoreOptions.defaults().overwriting());
            }
            harness.write("in", "bob", "c");
            harness.runToEnd(storing("kept"));

            assertThat(filesWithAnn(state)).isEmpty();
            assertThat(harness.read("out")).last().isEqualTo("bob=bc@1");
        }
    }

    /** Only the store "later" takes eve's records. Bob's are also concatenated in a store without a changelog. */
    private static Topology storing(String... names) {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream("in");
        in.filter((key, value) -> key.equals("bob"))
                .groupByKey()
                .reduce(String::concat, store("unlogged").withLoggingDisabled())
                .toStream()
                .to("out");
        for (String name : names) {
            in.filter((key, value) -> key.equals("eve") == name.equals("later"))
                    .toTable(store(name).withTimeToLive(Duration.ofDays(1)));
        }
        return builder.build();
    }

    private static Materialized<String, String, KeyValueStore<Bytes, byte[]>> store(String name) {
        return Materialized.as(name);
    }

    private static List<String> filesWithAnn(Path state) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : MoreFiles.fileTraverser().breadthFirst(state)) {
            if (Files.isRegularFile(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(ANN)) {
                found.add(state.relativize(file).toString());
            }
        }
        return found;
    }
}
