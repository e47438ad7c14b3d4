package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.LongRuns;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets many timers that are all due in one millisecond, and prints what each phase takes in a long run. */
@Tag("slow")
final class ManyTimersTest {
    private static final int PER_RECORD = 100;
    private static final int TIMERS = LongRuns.choose(20_000, 500_000, 10_000_000);
    private static final TimerStore<Integer, Void> STORE = new TimerStore<>("timers", Serdes.Integer(), Serdes.Void());

    @TempDir
    private Path directory;

    @Test
    void timersFallDueAtOnce_eachFiresOnce_inSeveralTransactions() throws InterruptedException {
        var fired = new AtomicLong();
        var builder = new StreamsBuilder();
        builder.addStateStore(STORE.builder());
        builder.<String, String>stream("in").process(() -> new Setter(fired), STORE.name());
        Topology topology = builder.build();
        try (var harness =
                new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("log"))) {
            harness.createTopic("in", 1);
            harness.write(
                    "in",
                    IntStream.range(0, TIMERS / PER_RECORD)
                            .mapToObj(number -> new ProducerRecord<>("in", 0, 0L, "set", Integer.toString(number)))
                            .toList());
            run(harness, topology, "setting");
            assertThat(fired).hasValue(0);

            harness.write("in", List.of(new ProducerRecord<>("in", 0, 2L, "advance", "")));
            long commits = run(harness, topology, "firing");
            harness.write("in", List.of(new ProducerRecord<>("in", 0, 3L, "advance", "")));
            run(harness, topology, "restarting");

            assertThat(fired).hasValue(TIMERS);
            assertThat(commits).isGreaterThan(1);
        }
    }

    private static long run(AppHarness harness, Topology topology, String phase) throws InterruptedException {
        Properties settings = harness.settings("statestore.uncommitted.max.bytes", "2000000");
        try (StreamsApp app = harness.app(topology, settings)) {
            long startNanos = System.nanoTime();
            long startCpuMs = cpuMs();
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG.plusMillis(TIMERS / 10)))
                    .isTrue();
            long commits = app.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("commit-total"))
                    .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                    .max()
                    .orElseThrow();
            if (LongRuns.isLong()) {
                long elapsedMs = (System.nanoTime() - startNanos) / 1_000_000;
                long cpuMs = cpuMs() - startCpuMs;
                MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
                memory.gc();
                System.out.printf(
                        "%s %d timers: %d ms, %d ms of CPU, %d commits, %d MB of live heap%n",
                        phase,
                        TIMERS,
                        elapsedMs,
                        cpuMs,
                        commits,
                        memory.getHeapMemoryUsage().getUsed() >> 20);
            }
            return commits;
        }
    }

    private static long cpuMs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static final class Setter implements Processor<String, String, Void, Void> {
        private final AtomicLong fired;
        private Timers<Integer, Void> timers;

        Setter(AtomicLong fired) {
            this.fired = fired;
        }

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            timers = context.timers(STORE, timer -> fired.incrementAndGet());
        }

        @Override
        public void process(Record<String, String> record) {
            for (int index = 0; index < PER_RECORD && record.key().equals("set"); index++) {
                timers.setInEventTime(
                        Integer.reverse(Integer.parseInt(record.value()) * PER_RECORD + index), "", 1, null);
            }
        }
    }
}
