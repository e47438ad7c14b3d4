package io.streamwright.benchmarks;

import com.google.common.base.VerifyException;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.ResultDigest;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.benchmarks.wide.Tally;
import io.streamwright.benchmarks.wide.WideMain;
import io.streamwright.harness.broker.LocalBroker;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Runs the cells of the wide benchmark one at a time, in a JVM for each library that outlives them. Confined to one thread. */
final class WideCells implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration BASE_LIMIT = Duration.ofMinutes(2);

    /** Longer than the second that Kafka Streams leaves between two emissions of unmatched records. */
    private static final Duration PAUSE_BEFORE_CLOSING = Duration.ofMillis(1_050);

    private final Testbed testbed;
    private final LocalBroker broker;
    private final EngineLog log;
    private final WideInputs inputs;
    private final Map<Engine, TrialProcess> jvms = new EnumMap<>(Engine.class);
    private int cells;

    WideCells(Testbed testbed) throws IOException, InterruptedException {
        this.testbed = testbed;
        broker = testbed.broker();
        log = LogProviders.open(broker.address(), Map.of());
        inputs = new WideInputs(broker.address(), log.topics());
    }

    /**
     * Runs a row's program or its baseline, and deletes what it has written.
     *
     * @throws VerifyException if it has failed or its results are wrong; the engine's next cell then gets a new JVM
     */
    Cost run(Engine engine, Row row, boolean baseline, Backlog backlog, ResultDigest.Summary expected)
            throws IOException, InterruptedException {
        String id = "cell" + ++cells;
        var cell = new Cell(
                id,
                row.name(),
                baseline,
                backlog,
                inputs.topicsOf(id, backlog),
                broker.address(),
                broker.pid(),
                testbed.newDirectory(id),
                testbed.overrides());
        log.topics().create(new TopicSpec(cell.outputTopic(), backlog.partitions(), Map.of()));
        boolean reusesJvm = row.family() != Family.START;
        TrialProcess jvm = reusesJvm ? jvms.remove(engine) : null;
        if (jvm == null) {
            jvm = testbed.launch(engine, WideMain.class, List.of(engine.name()));
        }
        boolean keepsJvm = false;
        try {
            jvm.send(Json.write(cell));
            Cost cost = switch (baseline ? row.baseline().orElseThrow() : row.program()) {
                case Row.Watched _ -> watch(cell, jvm, row.model().newTally(), expected);
                case Row.Timed _ -> {
                    WideMain.Reply reply = awaitReply(cell, jvm);
                    reply.results().verifyEqualTo(expected);
                    yield reply.cost();
                }
            };
            keepsJvm = reusesJvm;
            return cost;
        } catch (VerifyException | IllegalStateException failure) {
            throw new VerifyException(
                    row.name() + " on " + (baseline ? "the baseline" : engine) + ": " + failure.getMessage(), failure);
        } finally {
            if (keepsJvm) {
                jvms.put(engine, jvm);
            } else {
                jvm.close();
            }
            discard(cell);
        }
    }

    private Cost watch(Cell cell, TrialProcess jvm, Tally results, ResultDigest.Summary expected)
            throws IOException, InterruptedException {
        var watch = new WideWatch(cell, jvm, log.topics());
        try (var output =
                TopicReader.open(log, cell.outputTopic(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            Supplier<ResultDigest.Summary> read = () -> {
                output.readAll().forEach(record -> results.put(record.key(), record.value(), record.headers()));
                return results.summary();
            };
            watch.awaitCommitted();
            Cost pause = new Cost(0, 0, 0);
            if (cell.backlog().shape() == Backlog.Shape.CLOSED_LATER) {
                Thread.sleep(PAUSE_BEFORE_CLOSING);
                pause = Cost.reading(jvm.pid(), broker.pid()).minus(watch.lastResult());
                inputs.write(cell.inputTopics(), cell.backlog(), cell.backlog().closingEvents());
                watch.awaitCommitted();
            }
            // A result can follow the commit of its input.
            boolean isGrowing = true;
            while (isGrowing && !read.get().equals(expected)) {
                isGrowing = watch.awaitResult();
            }
            jvm.requestResult();
            Cost start = awaitReply(cell, jvm).cost();
            read.get().verifyEqualTo(expected);
            return watch.lastResult().minus(start).minus(pause);
        }
    }

    private static WideMain.Reply awaitReply(Cell cell, TrialProcess jvm) throws IOException, InterruptedException {
        Duration limit = BASE_LIMIT.plusMillis(cell.backlog().records());
        long startNanos = System.nanoTime();
        while (!Files.exists(cell.replyFile())) {
            jvm.requireNoFailure();
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                throw jvm.failure("no reply after " + limit.toSeconds() + " s");
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return Json.read(Files.readAllBytes(cell.replyFile()), WideMain.Reply.class);
    }

    private void discard(Cell cell) throws IOException {
        log.topics().names().stream()
                .filter(topic -> topic.startsWith(cell.id() + "-"))
                .forEach(log.topics()::delete);
        MoreFiles.deleteRecursively(cell.directory(), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    @Override
    public void close() {
        try (log;
                inputs) {
            jvms.values().forEach(TrialProcess::close);
        }
    }
}
