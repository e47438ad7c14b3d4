package io.streamwright.savepoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Savepoints into directories that cannot be replaced. */
final class SavepointTargetTest {
    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void runApplication() throws InterruptedException {
        harness = new AppHarness(directory.resolve("state"));
        harness.createTopic("in", 2);
        harness.write("in", "ann", "a");
        var builder = new StreamsBuilder();
        builder.table("in", Materialized.as(Stores.inMemoryKeyValueStore("rows")));
        harness.runToEnd(builder.build());
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void targetIsLikeANewVolume_isFilledInPlace() throws IOException {
        Path volume = directory.resolve("volume");
        Files.createDirectories(volume.resolve("lost+found"));
        Files.createDirectories(volume.resolve(".volume.partial1"));
        Object inode = Files.getAttribute(volume, "fileKey");

        save(volume);

        assertThat(Savepoint.open(volume).storeNames()).containsExactly("rows");
        assertThat(Files.getAttribute(volume, "fileKey")).isEqualTo(inode);
        assertThat(volume).isDirectoryNotContaining("glob:**.partial*");
        assertThatThrownBy(() -> save(volume)).hasMessageContaining("never overwritten");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void targetIsALink_savepointIsWhereItPoints() throws IOException {
        Path volume = directory.resolve("volume");
        Path link = Files.createSymbolicLink(directory.resolve("link"), volume);
        assertThatThrownBy(() -> save(link)).hasMessageContaining("which does not exist");
        Files.createDirectory(volume);

        save(link);

        assertThat(link).isSymbolicLink();
        assertThat(Savepoint.open(volume).storeNames()).containsExactly("rows");
    }

    private void save(Path target) {
        Savepoints.of(harness.settings()).create(target);
    }
}
