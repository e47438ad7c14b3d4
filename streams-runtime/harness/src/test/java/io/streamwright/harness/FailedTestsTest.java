package io.streamwright.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailedTestsTest {
    @Test
    void failureInAReport_isNamedUnlessAnEarlierBuildWroteIt(@TempDir Path root) throws IOException {
        Path report = Files.createDirectories(root.resolve("a/target/failsafe-reports"))
                .resolve("p.SumTest.txt");
        Files.writeString(report, """
                Tests run: 2, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1 s <<< FAILURE! -- in p.SumTest
                p.SumTest.adds(long, Path)[2] -- Time elapsed: 0.1 s <<< FAILURE!
                java.lang.AssertionError: 3 is not 4
                    at p.SumTest.adds(SumTest.java:9)
                """);
        long writtenMs = Files.getLastModifiedTime(report).toMillis();

        assertThat(FailedTests.describe(root, writtenMs)).isEqualTo("""

                Failed tests (1 of 1):
                p.SumTest.adds(long, Path)[2]
                    java.lang.AssertionError: 3 is not 4
                    a/target/failsafe-reports/p.SumTest.txt
                """);
        assertThat(FailedTests.describe(root, writtenMs + 1)).isEmpty();
    }
}
