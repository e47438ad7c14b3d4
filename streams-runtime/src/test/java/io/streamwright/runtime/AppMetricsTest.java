package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.log.client.LogProviders;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a running application. */
final class AppMetricsTest {
    private static final String TASK = "stream-task-metrics";
    private static final String THREAD = "stream-thread-metrics";
    private static final Queue<String> ADDED = new ConcurrentLinkedQueue<>();
    private static final AtomicReference<Consumer<String>> ON_ADDED = new AtomicReference<>(name -> {});
    private static final AtomicBoolean CLOSED = new AtomicBoolean();

    @TempDir
    Path directory;

    @Test
    void defaultReporter_showsMetricsInJmxUntilTheApplicationCloses() throws Exception {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        var bean = new ObjectName("kafka.streams:type=stream-metrics,client-id=shown");
        try (AppHarness harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("in").to("out");
            Properties settings = harness.settings("client.id", "shown");
            settings.remove("metric.reporters");
            try (StreamsApp app = new StreamsApp(builder.build(), settings)) {
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();

                assertThat(server.getAttribute(bean, "state")).isEqualTo("RUNNING");
            }
            assertThat(server.isRegistered(bean)).isFalse();
        }
    }

    @Test
    void recordIsDropped_theMetricsHaveItBeforeTheProgressDoes() throws InterruptedException {
        Queue<Long> droppedMeanwhile = new ConcurrentLinkedQueue<>();
        try (AppHarness harness = new AppHarness(directory)) {
            Topology topology = counting(harness);
            harness.write("in", null, "without a key");
            try (StreamsApp app =
                    new StreamsApp(topology, harness.settings("metric.reporters", Listening.class.getName()))) {
                ON_ADDED.set(name -> {
                    if (name.equals("operator-drops-total")) {
                        droppedMeanwhile.add(app.progress().droppedRecords());
                    }
                });
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();

                assertThat(app.progress().droppedRecords()).isOne();
            } finally {
                ON_ADDED.set(name -> {});
            }
        }
        assertThat(droppedMeanwhile).containsExactly(0L);
    }

    @Test
    void configuredReporter_hearsOfAllMetricsAndIsClosed() throws InterruptedException {
        ADDED.clear();
        CLOSED.set(false);
        try (AppHarness harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            harness.write("in", "a", "1", "b", "2");
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("in").to("out");
            try (StreamsApp app =
                    new StreamsApp(builder.build(), harness.settings("metric.reporters", Listening.class.getName()))) {
                assertThat(value(app, "state")).isEqualTo("CREATED");
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();

                assertThat(value(app, "state")).isEqualTo("RUNNING");
                assertThat(value(app, "alive-stream-threads")).isEqualTo(1);
                assertThat(value(app, "topology-description")).asString().contains("KSTREAM-SOURCE-0000000000");
                assertThat(app.metrics().entrySet().stream()
                                .filter(metric -> metric.getKey().name().equals("process-total")
                                        && metric.getKey().group().equals(TASK))
                                .map(metric -> metric.getValue().metricValue()))
                        .containsExactly(2.0);
            }
            assertThat(ADDED)
                    .contains("kafka-metrics-count count", "stream-metrics state", "stream-task-metrics process-total");
            assertThat(CLOSED).isTrue();
        }
    }

    @Test
    void pausedApplication_showsItsLag_andLaterItsCommits() {
        try (AppHarness harness =
                        new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("log"));
                StreamsApp app = harness.app(counting(harness), harness.settings())) {
            app.pause();
            app.start();

            await().atMost(LONG).ignoreExceptions().until(() -> number(app, TASK, "records-lag") >= 3);
            assertThat(number(app, THREAD, "commit-latency-max")).isNaN();
            assertThat(number(app, "stream-log-metrics", "disk-used-bytes")).isPositive();

            app.resume();

            await().atMost(LONG).untilAsserted(() -> {
                assertThat(number(app, TASK, "records-lag")).isZero();
                assertThat(number(app, THREAD, "process-total")).isEqualTo(3);
                assertThat(number(app, THREAD, "commit-latency-max")).isBetween(0.0, (double) LONG.toMillis());
                assertThat(number(app, THREAD, "thread-state")).isEqualTo(4);
            });
            assertThat(number(app, TASK, "active-process-ratio")).isEqualTo(1);
            assertThat(number(app, THREAD, "poll-records-max")).isEqualTo(3);
            assertThat(number(app, THREAD, "poll-ratio")).isStrictlyBetween(0.0, 1.0);
            assertThat(number(app, "stream-metrics", "state-memory-used-bytes")).isPositive();
        }
    }

    @Test
    void lostLocalState_showsAsRestoredRecords() throws InterruptedException {
        try (AppHarness harness = new AppHarness(directory)) {
            Topology topology = counting(harness);
            harness.runToEnd(topology);
            try (StreamsApp app = harness.app(topology, harness.settings())) {
                app.cleanUp();
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();

                assertThat(number(app, TASK, "restore-total")).isEqualTo(3);
                assertThat(number(app, TASK, "restore-remaining-records-total")).isZero();
                assertThat(number(app, "stream-state-metrics", "restore-latency-max"))
                        .isPositive();
                assertThat(number(app, "stream-state-updater-metrics", "restore-records-rate"))
                        .isPositive();
                assertThat(number(app, THREAD, "process-total")).isZero();
            }
        }
    }

    @Test
    void standbyTask_countsItsUpdates_untilItBecomesActive() throws InterruptedException {
        try (SharedGroup group = new SharedGroup();
                AppHarness harness = new AppHarness(directory, group)) {
            Topology topology = counting(harness);
            String otherDirectory = directory.resolve("standby").toString();
            try (StreamsApp standby =
                    harness.app(topology, harness.settings("num.standby.replicas", "1", "state.dir", otherDirectory))) {
                try (StreamsApp active = harness.app(topology, harness.settings("num.standby.replicas", "1"))) {
                    active.start();
                    assertThat(active.awaitCaughtUp(LONG)).isTrue();
                    standby.start();

                    await().atMost(LONG).ignoreExceptions().until(() -> number(standby, TASK, "update-total") == 3);
                    assertThat(number(standby, "stream-state-updater-metrics", "standby-updating-tasks"))
                            .isEqualTo(1);
                }

                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(standby.metrics().keySet())
                                .filteredOn(metric -> metric.tags().containsKey("task-id"))
                                .extracting(metric -> metric.tags().get("thread-id"))
                                .containsOnly("app-worker-1"));
            }
        }
    }

    @Test
    void failureThatIsRetried_countsAsAFailedThread() throws InterruptedException {
        try (AppHarness harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.write("in", "a", "1");
            var failed = new AtomicBoolean();
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("in").foreach((key, value) -> {
                if (!failed.getAndSet(true)) {
                    throw new IllegalStateException("once");
                }
            });
            try (StreamsApp app = harness.app(builder.build(), harness.settings())) {
                app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();

                assertThat(value(app, "failed-stream-threads")).isEqualTo(1.0);
                assertThat(value(app, "client-state")).isEqualTo(2);
            }
        }
    }

    private static Topology counting(AppHarness harness) {
        harness.createTopic("in", 1);
        harness.write("in", "a", "1", "b", "1", "c", "1");
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("in").groupByKey().count();
        return builder.build();
    }

    private static Object value(StreamsApp app, String name) {
        return value(app, "stream-metrics", name);
    }

    private static double number(StreamsApp app, String group, String name) {
        return ((Number) value(app, group, name)).doubleValue();
    }

    private static Object value(StreamsApp app, String group, String name) {
        MetricName found = app.metrics().keySet().stream()
                .filter(metric -> metric.group().equals(group) && metric.name().equals(name))
                .findFirst()
                .orElseThrow();
        return app.metrics().get(found).metricValue();
    }

    /** Records its calls. */
    public static final class Listening implements MetricsReporter {
        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {
            ADDED.add(metric.metricName().group() + " " + metric.metricName().name());
            ON_ADDED.get().accept(metric.metricName().name());
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {
            CLOSED.set(true);
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }
}
