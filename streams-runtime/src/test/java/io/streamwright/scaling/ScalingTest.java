package io.streamwright.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Instances join and leave on Apache Kafka under continuous input. */
@Tag("broker")
final class ScalingTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final KafkaBroker broker = KafkaBroker.shared();

    private StreamsApp start(CountingApplication application, String instance, FaultyLog log) {
        Properties settings = application.settings(instance, directory.resolve(instance));
        settings.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), "200");
        StreamsApp app = new StreamsApp(application.topology(instance), settings, log);
        app.start();
        return app;
    }

    @Test
    void instancesComeAndGo_outputIsExact_andTasksThatStayAreNotOpenedAgain() {
        CountingApplication application = new CountingApplication(broker.address(), "scaled");
        FaultyLog log = new FaultyLog();
        Map<Integer, Fault> openings = new HashMap<>();
        for (int task = 0; task < 6; task++) {
            String writer = application.id() + "-0_" + task;
            openings.put(
                    task, log.at(LogCall.OPEN_WRITER).ofWriter(writer).always().watch());
        }
        try (Load load = new Load(application, 6);
                StreamsApp first = start(application, "first", log)) {
            load.awaitShares("first");
            Set<Integer> stay;
            try (StreamsApp second = start(application, "second", new FaultyLog());
                    StreamsApp third = start(application, "third", new FaultyLog())) {
                load.awaitShares("first", "second", "third");
                stay = load.tasksOf("first");
            }
            load.awaitShares("first");

            load.finishExactly();

            assertThat(stay)
                    .hasSize(2)
                    .allSatisfy(task -> assertThat(openings.get(task).fired())
                            .as("openings of task %s", task)
                            .isEqualTo(1));
        }
    }

    @Test
    void instanceThatWasStoppedForLongerThanItsSession_isFenced_andComesBack() {
        CountingApplication application = new CountingApplication(broker.address(), "frozen");
        String heartbeat = StreamsConfig.consumerPrefix("heartbeat.interval.ms") + "=200";
        String session = StreamsConfig.consumerPrefix("session.timeout.ms");
        try (Load load = new Load(application, 6);
                InstanceProcess frozen =
                        InstanceProcess.start(application, "frozen", directory, heartbeat, session + "=1500");
                InstanceProcess slow =
                        InstanceProcess.start(application, "slow", directory, heartbeat, session + "=300000");
                StreamsApp steady = start(application, "steady", new FaultyLog())) {
            load.awaitShares("frozen", "slow", "steady");
            frozen.freeze();
            load.awaitShares("slow", "steady");
            // A rebalance begins when the one that was frozen comes back, and does not end before the other is there.
            slow.freeze();
            frozen.thaw();

            // its open transaction is refused with an error
            await().atMost(LONG)
                    .until(() ->
                            frozen.said().stream().anyMatch(line -> line.startsWith("error APPLICATION_RECOVERABLE")));
            // a rebalance blocks no task
            load.awaitCommits(load.tasksOf("steady"), 10);
            slow.thaw();

            load.awaitShares("frozen", "slow", "steady");
            load.finishExactly();
        }
    }

    /** Prints how long tasks pause; see docs/contributing.md. */
    @Test
    @LongRuns.Only
    void pausesOfTasks_whileInstancesComeAndGo() {
        CountingApplication application = new CountingApplication(broker.address(), "measured");
        int tasks = 12;
        try (Load load = new Load(application, tasks);
                InstanceProcess first = InstanceProcess.start(application, "first", directory)) {
            load.awaitShares(first.name());
            PauseReport report = new PauseReport(load.output(), tasks);
            Set<Integer> all = load.tasksOf(first.name());
            load.awaitCommits(all, 50);
            report.end("1");
            for (int round = 0; round < LongRuns.choose(1, 3); round++) {
                try (InstanceProcess second = InstanceProcess.start(application, "second-" + round, directory);
                        InstanceProcess third = InstanceProcess.start(application, "third-" + round, directory)) {
                    load.awaitShares(first.name(), second.name(), third.name());
                    load.awaitCommits(all, 50);
                    report.end("1 -> 3");
                    second.closeInOrder();
                    third.closeInOrder();
                    load.awaitShares(first.name());
                    load.awaitCommits(all, 50);
                    report.end("3 -> 1");
                }
            }
            System.out.println(report + "exact: each of "
                    + load.output().counts().size() + " keys was counted " + load.finishExactly() + " times");
        }
    }
}
