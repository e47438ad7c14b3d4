package io.streamwright.examples.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class CdcJobTest {
    @TempDir
    Path home;

    @Test
    void secondVersion_includesTheOrdersOfTheFirst() {
        assertThat(run("cdc")).contains("ok: sales-by-order").doesNotContain("revenue-by-country");

        assertThat(run("cdc", "--with-revenue")).contains("ok: sales-by-order", "ok: revenue-by-country has 6 rows");
    }

    @Test
    @Tag("slow")
    void secondVersionAfterARollback_includesTheChangesThatItMissed() {
        run("cdc", "--with-revenue");
        run("cdc");

        assertThat(run("cdc", "--with-revenue", "--changes", "0")).contains("ok: revenue-by-country has 6 rows");
    }

    private String run(String... words) {
        Outcome outcome = CommandLine.run(home, words);
        assertThat(outcome.exitCode()).as("%s", outcome).isZero();
        return outcome.out();
    }
}
