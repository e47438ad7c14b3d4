package io.streamwright.examples.clicks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("process")
final class ClicksTest {
    @Test
    void runsTwiceInAnEmptyDirectory_countsGoOn(@TempDir Path home) throws Exception {
        for (String count : new String[] {"[counts]: ann, 2", "[counts]: ann, 4"}) {
            Process clicks = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Djava.io.tmpdir=" + home,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Clicks.class.getName())
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .start();
            try {
                assertThat(clicks.inputReader(UTF_8).lines().anyMatch(count::equals))
                        .as(count)
                        .isTrue();
            } finally {
                clicks.toHandle().destroy();
                clicks.waitFor();
            }
        }
    }
}
