package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Pause;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.Wait.Kind;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A task with work and no commit shows in the log, the status and readiness, and a healthy task does not. */
@Tag("slow")
final class StandstillRuleTest extends StandstillFixture {

    private static final String LOGGER = "io.streamwright.runtime.status.Standstills";

    private final FaultyLog log = FaultyLog.over(LogProviders.installed());
    private final Gate gate = new Gate();

    @BeforeEach
    void connect() {
        connect("memory:" + id);
        writeOnes(1);
    }

    @Test
    void commitIsHeld_isReported() {
        Fault held = log.at(LogCall.COMMIT).afterItTookEffect().hold();
        assertReported(copy(), log, Kind.TRANSACTION, held::release);
    }

    @Test
    void taskNeverOpens_isReported() {
        Fault held = log.at(LogCall.OPEN_WRITER).ofWriter(id + "-0_0").hold();
        assertReported(copy(), log, Kind.TRANSACTION, held::release);
    }

    @Test
    void userCodeBlocks_isReportedLongBeforeItsWorkerCountsAsHung() {
        var builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> gate.pass());
        assertReported(builder.build(), log, Kind.PROCESSOR, gate::release);
    }

    @Test
    void inputIsNotFetched_isReportedWithoutACause_althoughAPunctuatorCommits() {
        var fetches = new AtomicBoolean();
        LogProvider silent = intercepting((method, arguments, call) ->
                method.equals("openReader") ? fetchingOnlyIf(fetches, (LogReader) call.get()) : call.get());
        var builder = new StreamsBuilder();
        builder.<String, String>stream(input).process(() -> new Ticking(true)).to(topic("ticks"));
        assertReported(builder.build(), silent, Kind.UNKNOWN, () -> fetches.set(true));
    }

    /** The blocked task is the clock: it gets its work last, so any other that counted would be reported by then. */
    @Test
    void healthyTasks_areNotReported() {
        String blocking = topic("blocking");
        String hidden = topic("hidden");
        String loop = topic("loop");
        var builder = new StreamsBuilder();
        builder.stream(blocking).foreach((key, value) -> gate.pass());
        builder.stream(input).merge(builder.stream(topic("empty"))).foreach((key, value) -> {});
        builder.<String, String>stream(topic("idle")).process(() -> new Ticking(false));
        builder.stream(hidden).foreach((key, value) -> {});
        builder.stream(loop).to(loop);
        harness.write(loop, "a", "1");
        try (TransactionalWriter foreign =
                        harness.log().openWriter(new WriterOptions("foreign", Duration.ofMinutes(5), AppHarness.LONG));
                StreamsApp app = app(
                        builder.build(),
                        "disk",
                        "transaction.timeout.ms",
                        "1500",
                        "max.task.idle.ms",
                        "600000",
                        "num.stream.threads",
                        "5");
                gate) {
            leaveTransactionOpen(foreign, new TopicPartition(hidden, 0));
            app.start();
            awaitWait(app, new TaskId(3, 0), Kind.OPEN_TRANSACTION, ".*");
            harness.write(blocking, "a", "1");

            awaitWait(app, FIRST, Kind.PROCESSOR, ".*no commit.*");

            soon().until(() -> app.status().readiness().reason().endsWith("(waiting.for=PROCESSOR)."));
        }
    }

    @Test
    void pausedOrWithinALongCommitInterval_staysReady() {
        try (StreamsApp paused = app(copy(), "disk", "transaction.timeout.ms", "500");
                StreamsApp patient = new StreamsApp(
                        copy(), harness.settings("commit.interval.ms", "60000", "request.timeout.ms", "1000"))) {
            paused.pause();
            paused.start();
            patient.start();

            soon().during(Duration.ofSeconds(4))
                    .until(() -> paused.status().readiness().ok()
                            && patient.status().readiness().ok());
        }
    }

    @Test
    void requestTimeoutIsShort_taskStillGetsItsTransactionTimeout() {
        var builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> gate.pass());
        try (StreamsApp app =
                        app(builder.build(), "disk", "transaction.timeout.ms", "60000", "request.timeout.ms", "500");
                gate) {
            app.start();
            awaitWait(app, FIRST, Kind.PROCESSOR, ".*");

            soon().during(Duration.ofSeconds(3))
                    .until(() -> app.status().readiness().ok());
        }
    }

    private void assertReported(Topology topology, LogProvider provider, Kind kind, Runnable cure) {
        try (var app = new StreamsApp(topology, settings("disk", "transaction.timeout.ms", "450"), provider)) {
            Warnings.infoOf(LOGGER, lines -> {
                app.start();
                try {
                    awaitWait(app, FIRST, kind, ".*Has had work and no commit for .*");
                    soon().until(() -> lines.get().contains("tasks 0_0 stand still"));
                    soon().until(
                                    () -> app.status().readiness(),
                                    health -> !health.ok() && health.reason().contains("waiting.for=" + kind));
                    assertThat(app.status().liveness().ok()).isTrue();
                } finally {
                    cure.run();
                }
                soon().until(() -> app.status().readiness().ok() && lines.get().contains("has ended"));
            });
        }
    }

    private String topic(String name) {
        harness.createTopic(name, 1);
        return name;
    }

    private LogProvider intercepting(Proxies.Interceptor client) {
        return Proxies.around(
                LogProvider.class,
                log,
                (method, arguments, call) -> method.equals("open")
                        ? Proxies.around(EngineLog.class, (EngineLog) call.get(), client)
                        : call.get());
    }

    private static LogReader fetchingOnlyIf(AtomicBoolean fetches, LogReader reader) {
        return Proxies.around(LogReader.class, reader, (method, arguments, call) -> {
            if (method.equals("poll") && Thread.currentThread().getName().contains("-worker-") && !fetches.get()) {
                Pause.forMs(((Duration) arguments[0]).toMillis());
                return List.of();
            }
            return call.get();
        });
    }

    private record Ticking(boolean emits) implements Processor<String, String, String, String> {
        @Override
        public void init(ProcessorContext<String, String> context) {
            context.schedule(Duration.ofMillis(5), PunctuationType.WALL_CLOCK_TIME, time -> {
                if (emits) {
                    context.forward(new Record<>("tick", "1", time));
                }
            });
        }

        @Override
        public void process(Record<String, String> record) {}
    }
}
