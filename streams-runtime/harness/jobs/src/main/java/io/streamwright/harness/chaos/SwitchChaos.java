package io.streamwright.harness.chaos;

import static com.google.common.base.Preconditions.checkState;
import static io.streamwright.examples.ledger.LedgerTopology.CREDITS;
import static io.streamwright.examples.ledger.LedgerTopology.PAYMENTS;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.util.concurrent.Futures;
import io.streamwright.StreamsConfig;
import io.streamwright.examples.Console;
import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.examples.ledger.LedgerTopology;
import io.streamwright.examples.ledger.PaymentWriter;
import io.streamwright.examples.ledger.Payments;
import io.streamwright.harness.broker.OutputWatch;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.shadow.ShadowSwitch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.InterruptException;

/** Switches a ledger under load to its shadow, while instances of both are killed. Confined to the job's thread. */
final class SwitchChaos implements AutoCloseable {
    /** So many that none runs out of money. A rejection depends on the order of debits and credits, in which the two sides differ. */
    static final int ACCOUNTS = 100_000;

    private static final String SHADOW_ID = "next";
    private static final String SHADOW_CREDITS = SHADOW_ID + "-streamwright-shadow-" + CREDITS + "-copy";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration COMPARISON = Duration.ofSeconds(10);

    /** Parts of the progress lines that every switch reports. */
    private static final List<String> STEPS = List.of("to catch up", "draining both", "is retired");

    private final Console console;
    private final Options options;
    private final EngineLog log;
    private final Map<String, String> shadowSettings;
    private final SwitchSide original;
    private final SwitchSide shadow;
    private final Stopwatch sinceStart = Stopwatch.createStarted();

    SwitchChaos(Console console, Options options) {
        this.console = console;
        this.options = options;
        log = LogProviders.open(options.address, Map.of());
        int padding = options.rows / ACCOUNTS - 1;
        Map<String, String> settings = new HashMap<>(options.settings);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, options.address);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, LedgerJob.APPLICATION_ID);
        original = new SwitchSide(settings, padding, log.topics(), options.directory);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, SHADOW_ID);
        settings.put(StreamsConfig.SHADOW_OF_CONFIG, LedgerJob.APPLICATION_ID);
        shadowSettings = Map.copyOf(settings);
        shadow = new SwitchSide(settings, padding, log.topics(), options.directory);
    }

    /** Returns whether the retired ledger refuses to start, and every payment is booked once. */
    boolean run() throws IOException, InterruptedException {
        LedgerTopology.TOPICS.forEach(
                topic -> log.topics().create(new TopicSpec(topic, SwitchSide.PARTITIONS, Map.of())));
        original.start();
        shadow.start();
        report("both sides run");
        pay(ACCOUNTS, ACCOUNTS, new AtomicBoolean());
        awaitBothSides();
        report(String.format(Locale.ROOT, "each side has %,d rows", options.rows));

        var isOver = new AtomicBoolean();
        var load = new FutureTask<>(() -> pay(Long.MAX_VALUE, options.rate, isOver));
        new Thread(load, "payments").start();
        boolean isRefused;
        try {
            measureSwitch();
            isRefused = restartRetired();
            shadow.awaitAllInstances();
        } finally {
            isOver.set(true);
            report(String.format(Locale.ROOT, "%,d payments were written", Futures.getUnchecked(load)));
        }
        shadow.awaitRead(PAYMENTS, SHADOW_CREDITS);
        shadow.stop();
        original.stop();
        return audit() && isRefused;
    }

    private long pay(long total, long perSecond, AtomicBoolean isOver) throws InterruptedException {
        try (PaymentWriter writer = PaymentWriter.open(log, new Payments(options.seed, ACCOUNTS), perSecond)) {
            writer.writeUpTo(total, written -> !isOver.get());
            return writer.written();
        }
    }

    private void awaitBothSides() throws InterruptedException {
        original.awaitRead(PAYMENTS, CREDITS);
        shadow.awaitRead(PAYMENTS, SHADOW_CREDITS);
    }

    private void measureSwitch() throws InterruptedException {
        try (var watch = new OutputWatch(options.address, LedgerJob.OUTPUT_TOPIC, records -> {})) {
            watch.awaitOutput();
            TimeUnit.SECONDS.sleep(COMPARISON.toSeconds());
            report("longest silence before the switch: " + watch.awaitOutput().toMillis() + " ms");
            switchWithKills();
            shadow.awaitRead(PAYMENTS);
            report("longest silence during the switch: " + watch.awaitOutput().toMillis() + " ms");
        }
    }

    private void switchWithKills() {
        var random = new SplittableRandom(options.seed);
        ListMultimap<String, SwitchSide> victimsByStep = ArrayListMultimap.create();
        for (int kill = 0; kill < options.kills; kill++) {
            long turn = options.seed + kill;
            victimsByStep.put(STEPS.get(Math.floorMod(turn, STEPS.size())), turn % 2 == 0 ? shadow : original);
        }
        ShadowSwitch.of(shadowSettings)
                // Only the ledger writes its credits, and its processors hold no record back.
                .accepting(Set.of("own-output", "wall-clock"))
                .withProgress(line -> {
                    report("  " + line);
                    STEPS.stream()
                            .filter(line::contains)
                            .flatMap(step -> victimsByStep.removeAll(step).stream())
                            .forEach(side -> kill(side, random.nextInt(SwitchSide.INSTANCES)));
                })
                .run(TIMEOUT);
        checkState(victimsByStep.isEmpty(), "the switch did not report the steps %s", victimsByStep.keySet());
    }

    private void kill(SwitchSide side, int index) {
        report("killing and restarting " + side.nameOf(index));
        try {
            side.restart(index);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            throw new InterruptException(interrupted);
        }
    }

    private boolean restartRetired() throws IOException, InterruptedException {
        LedgerProcess retired = original.restart(0);
        boolean isRefused =
                retired.awaitEnd(TIMEOUT) != 0 && retired.lastOutput().contains("retired");
        report(
                isRefused
                        ? "the retired ledger refuses to start"
                        : "FAILED: the retired ledger was not refused: " + retired.lastOutput());
        return isRefused;
    }

    /** Checks the real outputs, which both sides have written, against the balances of the former shadow. */
    private boolean audit() throws IOException, InterruptedException {
        UnaryOperator<String> live = topic -> topic.replace(LedgerJob.APPLICATION_ID, SHADOW_ID);
        try (ConsoleConsumers records = ConsoleConsumers.start(
                options.address,
                CommittedRecords.on(log),
                LedgerJob.AUDITED_TOPICS.stream().map(live).toList(),
                options.directory)) {
            return LedgerJob.audit(
                    log,
                    options.address,
                    (topic, reading) -> records.read(live.apply(topic), reading),
                    Optional.empty(),
                    console);
        }
    }

    private void report(String line) {
        console.printLine("%6.1f s  %s", sinceStart.elapsed().toMillis() / 1e3, line);
    }

    @Override
    public void close() {
        original.close();
        shadow.close();
        log.close();
    }

    /**
     * The options of a run.
     *
     * @param rows the size of each side's state, a multiple of {@link #ACCOUNTS}
     * @param rate payments per second
     */
    record Options(
            String address, Path directory, int rows, long rate, int kills, long seed, Map<String, String> settings) {}
}
