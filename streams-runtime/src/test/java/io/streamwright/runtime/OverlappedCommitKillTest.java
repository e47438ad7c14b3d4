package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A process that is killed at any point of an overlapped commit counts every word once after its restart. */
@Tag("process")
class OverlappedCommitKillTest {
    enum KillPoint {
        COMMIT_NOT_SENT,
        RESPONSE_NOT_SEEN,
        OUTPUT_RELEASED,
        FAILURE_NOT_SEEN,
        REWOUND
    }

    @ParameterizedTest
    @EnumSource
    void restart_losesAndRepeatsNothing(KillPoint point, @TempDir Path directory) throws Exception {
        JavaProcess process =
                JavaProcess.start(directory.resolve("process"), getClass(), directory.toString(), point.name());
        assertThat(process.killAfter(1)).containsExactly("overlapped=2");

        try (AppHarness harness = open(directory)) {
            boolean committed = point == KillPoint.RESPONSE_NOT_SEEN || point == KillPoint.OUTPUT_RELEASED;
            assertThat(harness.read("out")).hasSize(committed ? 4 : 2);
            harness.runToEnd(counts(), "statestore.cache.max.bytes", "0");
            assertThat(harness.read("out")).containsExactly("a=1@0", "b=1@1", "a=2@0", "b=2@1", "a=3@0", "b=3@1");
        }
    }

    /** Commits one transaction, overlaps the commit of a second with a third, and waits at the kill point. */
    public static void main(String[] arguments) throws InterruptedException {
        KillPoint point = KillPoint.valueOf(arguments[1]);
        AppHarness harness = open(Path.of(arguments[0]));
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        var faults = new FaultyLog();
        var app = new ManualCommitApp(
                counts(), harness.settings("statestore.cache.max.bytes", "0"), faults.wrap(harness.log()));
        harness.write("in", "a", "", "b", "");
        app.finish();
        harness.write("in", "a", "", "b", "");
        app.processAndStartCommit();
        long beforeOverlap = app.processed();
        harness.write("in", "a", "", "b", "");
        app.run();
        long overlapped = app.processed() - beforeOverlap;

        if (point == KillPoint.FAILURE_NOT_SEEN || point == KillPoint.REWOUND) {
            faults.at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("injected"));
        }
        if (point != KillPoint.COMMIT_NOT_SENT) {
            app.sendCommits();
        }
        if (point == KillPoint.OUTPUT_RELEASED || point == KillPoint.REWOUND) {
            app.stepped().takeResponses();
        }
        System.out.println("overlapped=" + overlapped);
        new CountDownLatch(1).await();
    }

    private static AppHarness open(Path directory) {
        return new AppHarness(
                directory.resolve("state"), LogProviders.installed(), "embedded:" + directory.resolve("log"));
    }

    private static Topology counts() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("in")
                .groupByKey()
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to("out");
        return builder.build();
    }
}
