package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuickShareTest {
    @Test
    void sourcesOutsideARepository_seedChangesOnlyWithThem(@TempDir Path module) throws IOException {
        Path source = Files.createDirectory(module.resolve("src")).resolve("A.java");
        Files.writeString(source, "class A {}");
        int seed = QuickShare.seedOf(module);
        assertThat(QuickShare.seedOf(module)).isEqualTo(seed);

        Files.writeString(source, "final class A {}");

        assertThat(QuickShare.seedOf(module)).isNotEqualTo(seed);
    }
}
