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
                .resolve("TEST-p.SumTest.xml");
        Files.writeString(report, """
                <testsuite name="p.SumTest">
                  <testcase name="adds(long, Path)[1]" classname="p.SumTest"/>
                  <testcase name="adds(long, Path)[2]" classname="p.SumTest">
                    <failure><![CDATA[java.lang.AssertionError:
                3 is not 4
                \tat p.SumTest.adds(SumTest.java:9)]]></failure>
                  </testcase>
                </testsuite>
                """);
        long writtenMs = Files.getLastModifiedTime(report).toMillis();

        assertThat(FailedTests.describe(root, writtenMs)).isEqualTo("""

                Failed tests (1 of 1):
                p.SumTest.adds(long, Path)[2]
                    java.lang.AssertionError: 3 is not 4
                    a/target/failsafe-reports/TEST-p.SumTest.xml
                """);
        assertThat(FailedTests.describe(root, writtenMs + 1)).isEmpty();
    }
}
