package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.process.JavaProcess;
import io.streamwright.runtime.LargeTransaction.Fault;
import io.streamwright.runtime.LargeTransaction.Work;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Work that is larger than the heap commits exactly once. The long run has 300 MB of rows, times {@code -Dscale=N}, in a heap of 256 MiB. */
@Tag("process")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class LargeTransactionTest {
    private static final int SCALE = Integer.getInteger("scale", 1);
    private static final int MEGABYTES = LongRuns.isLong() ? 300 * SCALE : 50;
    private static final String HEAP = LongRuns.isLong() ? "-Xmx256m" : "-Xmx64m";
    private static final int TIMEOUT_MS = 60_000 * SCALE;

    private final String id = "large-" + UUID.randomUUID();

    @TempDir
    Path directory;

    private Process process;

    @AfterEach
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Test
    void punctuationRewritesAStore_finishesAfterAKillAndARewind() throws Exception {
        killAndRewind(embedded(), Work.PUNCTUATION);
    }

    @Test
    void punctuationRewritesACachedTable_finishesAfterAKillAndARewind() throws Exception {
        killAndRewind(embedded(), Work.PUNCTUATION_IN_A_TABLE);
    }

    @Test
    @LongRuns.Only
    void punctuationRewritesAnUncachedTable_finishesAfterAKillAndARewind() throws Exception {
        killAndRewind(embedded(), Work.PUNCTUATION_IN_AN_UNCACHED_TABLE);
    }

    @Test
    @LongRuns.Only
    void punctuationRewritesAnInMemoryStore_finishesAfterAKillAndARewind() throws Exception {
        killAndRewind(embedded(), Work.PUNCTUATION_IN_MEMORY);
    }

    @Test
    void smallRecordsDeleteCachedRows_finishAfterAKillAndARewind() throws Exception {
        killAndRewind(embedded(), Work.DELETIONS);
    }

    @Test
    @Tag("broker")
    @LongRuns.Only
    void punctuationOnKafka_finishesAfterAKillAndARewind() throws Exception {
        killAndRewind(KafkaBroker.shared().address(), Work.PUNCTUATION);
    }

    @Test
    @LongRuns.Only
    void killedWhileTheStoreAppliesTheCommit_restoresIt() throws Exception {
        runUntil(LargeTransaction.HALFWAY, embedded(), Work.PUNCTUATION, Fault.HANG);
        kill();
        runUntil(LargeTransaction.REWRITTEN, embedded(), Work.PUNCTUATION, Fault.NONE);
        await().forever()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Files.exists(spills().resolve("0/commit.sst")) || !process.isAlive());
        assertThat(process.isAlive()).isTrue();
        kill();

        runUntil(LargeTransaction.EXACT, embedded(), Work.PUNCTUATION, Fault.NONE);

        assertThat(spills()).doesNotExist();
    }

    private void killAndRewind(String log, Work work) throws Exception {
        runUntil(LargeTransaction.HALFWAY, log, work, Fault.HANG);
        kill();
        runUntil(LargeTransaction.REWINDS, log, work, Fault.REWIND);
        awaitLine(LargeTransaction.EXACT);

        assertThat(spills().toFile().list()).isNullOrEmpty();
    }

    private String embedded() {
        return "embedded:" + directory.resolve("log");
    }

    private Path spills() {
        return directory.resolve("state/" + id + "/0_0/uncommitted");
    }

    private void runUntil(String line, String log, Work work, Fault fault) throws IOException {
        int rows = switch (work) {
            case DELETIONS -> MEGABYTES * 10;
            case PUNCTUATION_IN_MEMORY -> 100_000;
            default -> MEGABYTES * 1_000;
        };
        ProcessBuilder prepared = JavaProcess.prepare(
                directory.resolve("process"),
                LargeTransaction.class,
                log,
                directory.resolve("state").toString(),
                id,
                work.name(),
                Integer.toString(rows),
                fault.name(),
                Integer.toString(TIMEOUT_MS));
        prepared.command().replaceAll(part -> part.startsWith("-Xmx") ? HEAP : part);
        prepared.command().removeIf(part -> SCALE > 1 && part.startsWith("-XX:TieredStopAtLevel"));
        prepared.command().add(1, "-XX:+ExitOnOutOfMemoryError");
        System.out.printf("work=%s rows=%d fault=%s %s%n", work, rows, fault, HEAP);
        process = prepared.start();
        awaitLine(line);
    }

    private void awaitLine(String expected) {
        Stopwatch watch = Stopwatch.createStarted();
        assertThat(process.inputReader()
                        .lines()
                        .peek(line -> System.out.println(line + " after " + watch))
                        .anyMatch(expected::equals))
                .as("the process prints '%s'", expected)
                .isTrue();
    }
}
