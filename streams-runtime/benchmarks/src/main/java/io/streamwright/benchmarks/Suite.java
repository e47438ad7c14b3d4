package io.streamwright.benchmarks;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import io.streamwright.StreamsConfig;
import io.streamwright.benchmarks.data.FailureKind;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Nexmark;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.FailureCost;
import io.streamwright.benchmarks.trial.Latency;
import io.streamwright.benchmarks.trial.PageCost;
import io.streamwright.benchmarks.trial.SteadyState;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.examples.Console;
import io.streamwright.harness.database.LocalPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Runs workloads and prints a table for each. A failed trial is reported and gives no figures. Owned by the driver's main thread. */
final class Suite {
    private static final String PLAIN_JDBC = "plain JDBC loop";
    private static final int KAFKA_RATE = 5_000;
    private static final int EMBEDDED_RATE = 20_000;

    /** A tenth of 1,000,000 rows with a 96-byte key, a sum and a timestamp. */
    static final long SMALL_BUDGET_BYTES = 11_200_000;

    /** Whether a feature is on in consecutive trials. This order cancels a steady drift of the machine and the broker. */
    private static final List<Boolean> ON_AND_OFF = List.of(true, false, false, true);

    /** The p99 of neighbouring trials differs by about a quarter, so resolving a tenth takes some thirty pairs. */
    private static final int LATENCY_ROUNDS_PER_RUN = 5;

    private static final int LATENCY_WARM_UP_ROUNDS = 2;

    /** The part of the first backlog that warms up the broker. */
    private static final int REHEARSED_PERCENT = 20;

    private final Testbed testbed;
    private final Console console;
    private final int runs;
    private final int scalePercent;
    private final List<Input> ledgerInputs;
    private final boolean ledgerIdles;
    private final List<Integer> stateMegabytes;
    private final List<FailureKind> failureKinds;
    private Results<Throughput> sumAtFourPartitions = new Results<>();
    private final List<Results<SteadyState>> queries = new ArrayList<>();
    private final List<Results<BacklogCost>> backlogs = new ArrayList<>();
    private boolean hasRehearsedBacklog;
    private boolean allPassed = true;

    Suite(
            Testbed testbed,
            Console console,
            int runs,
            int scalePercent,
            List<Input> ledgerInputs,
            boolean ledgerIdles,
            List<Integer> stateMegabytes,
            List<FailureKind> failureKinds) {
        this.testbed = testbed;
        this.console = console;
        this.runs = runs;
        this.scalePercent = scalePercent;
        this.ledgerInputs = ledgerInputs;
        this.ledgerIdles = ledgerIdles;
        this.stateMegabytes = stateMegabytes;
        this.failureKinds = failureKinds;
    }

    boolean allPassed() {
        return allPassed;
    }

    void run(Workload workload, List<Engine> engines) throws IOException, InterruptedException {
        Function<Engine, Input> input = engine -> workload.input(engine).scaled(scalePercent);
        switch (workload) {
            case PASS_THROUGH, WORD_COUNT, SUM, JOIN, JSON, CALLS_200, CALLS_5, BEYOND_MEMORY, PARTITIONS_64 ->
                throughput(workload, engines, input);
            case Q5, Q7, Q8, Q11, Q17, Q19, UNIQUE_KEYS -> nexmark(workload, engines, input);
            case LARGE_JOIN, LARGE_SESSIONS, CDC, LARGE_ROWS -> backlog(workload, engines);
            case SCATTERED -> scattered(engines);
            case KEYED_CALLS_200, KEYED_CALLS_5 -> throughput(workload, engines, input);
            case CALL_LATENCY -> {
                latency(workload, engines, "without a key", Map.of(EngineSettings.KEYED_CALLS, "false"));
                latency(workload, engines, "with a key", Map.of(EngineSettings.KEYED_CALLS, "true"));
            }
            case TENFOLD_INPUT -> tenfoldInput(engines, input);
            case LATENCY, LATENCY_64 -> {
                latency(
                        workload,
                        engines.stream().filter(engine -> !engine.isEmbedded()).toList(),
                        100);
                latency(workload, engines, 10);
            }
            case PARTITIONS -> {
                for (Input ledgerInput : ledgerInputs) {
                    ledger(engines, ledgerInput);
                }
            }
            case RECOVERY -> recovery(engines, input);
            case RESTORE -> RestoreRun.compare(testbed, engines, input.apply(engines.get(0)), runs, console);
            case WATERMARKS -> watermarks(engines, input);
            case INSPECTOR -> inspector(engines, input);
            case FAILURES -> failures(engines);
            case THREADS, WIDE -> throw new IllegalArgumentException(workload + " has a run of its own");
            case DATABASE -> database(engines, input.apply(engines.get(0)).records());
        }
    }

    private void nexmark(Workload query, List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        Results<SteadyState> results = repeat(engines, Trial.Mode.SUSTAINED, input, Map.of(), trial -> {
            try (TrialProcess process = testbed.launch(trial)) {
                SteadyState result = process.awaitResult(SteadyState.class);
                // Progress is counted in offsets, a few of which are end markers.
                testbed.check(
                        trial,
                        new Nexmark(trial.input().pipeline(), result.nextEvents()),
                        result.work().steps() * 99 / 100);
                return result;
            }
        });
        if (Workload.NEXMARK.contains(query)) {
            queries.add(results);
        }
        new Table<>(query.toString(), results)
                .median("records/s", "%,.0f", SteadyState::recordsPerSecond)
                .spread(SteadyState::recordsPerSecond)
                .ratio("vs ks", Engine::isKafkaStreams, SteadyState::recordsPerSecond)
                .ratio("vs Flink", Engine::isFlink, SteadyState::recordsPerSecond)
                .ratioToOneThread("vs 1 thread", SteadyState::recordsPerSecond)
                .median("app CPU s/M", "%.2f", run -> run.work().cpuSecondsPerMillion())
                .median(
                        "broker CPU s/M",
                        "%.2f",
                        run -> 1e6 * run.work().brokerCpuSeconds() / run.work().records())
                .ratio("CPU vs ks", Engine::isKafkaStreams, SteadyState::cpuSecondsPerMillion)
                .median(
                        "broker bytes/record",
                        "%.0f",
                        run -> run.brokerBytes() / run.work().records())
                .median("peak RSS MB", "%.0f", SteadyState::peakRssMegabytes)
                .ratio("RSS vs ks", Engine::isKafkaStreams, SteadyState::peakRssMegabytes)
                .median("measured s", "%.0f", run -> run.work().seconds())
                .median("JIT s", "%.1f", run -> run.work().jitSeconds())
                .median("JIT", "%.0f %%", run -> run.work().jitPercent())
                .print(console);
    }

    void backlog(Workload query, List<Engine> engines) throws IOException, InterruptedException {
        Input input = query.backlog().scaled(scalePercent);
        Map<String, String> settings = Workload.LARGE_STATE.contains(query)
                ? Map.of(EngineSettings.STATE_BUDGET, Long.toString(BacklogRun.rowBytes(input) / 10))
                : Map.of();
        Measurement<BacklogCost> measurement = trial -> BacklogRun.measure(testbed, trial);
        if (!hasRehearsedBacklog && engines.size() > 1) {
            // A new broker takes more CPU time for its first backlog, which would count against the first engine.
            hasRehearsedBacklog = true;
            console.err().println("warming up the broker with a trial that does not count");
            runEach(
                    engines.subList(0, 1),
                    Trial.Mode.BACKLOG,
                    engine -> input.scaled(REHEARSED_PERCENT),
                    settings,
                    measurement,
                    new Results<>());
        }
        Results<BacklogCost> results = repeat(engines, Trial.Mode.BACKLOG, engine -> input, settings, measurement);
        if (Workload.NEXMARK.contains(query)) {
            backlogs.add(results);
        }
        costTable(String.format(Locale.ROOT, "%s, a backlog of %,d records", query, input.records()), results)
                .print(console);
    }

    void inPod(Pod pod, Workload workload, int partitions, List<Engine> engines)
            throws IOException, InterruptedException {
        Input input = workload.inPod(partitions).scaled(scalePercent);
        pod.table(
                        String.format(
                                Locale.ROOT, "%s, %,d records in %d partitions", workload, input.records(), partitions),
                        repeat(
                                engines,
                                Trial.Mode.BACKLOG,
                                engine -> input,
                                Map.of(EngineSettings.THREADS, "1"),
                                trial -> Pod.measure(testbed, trial)))
                .print(console);
    }

    private void scattered(List<Engine> engines) throws IOException, InterruptedException {
        List<Results<BacklogCost>> sizes = new ArrayList<>();
        ToDoubleFunction<BacklogCost> cpu = BacklogCost::cpuSecondsPerMillion;
        for (int megabytes : stateMegabytes) {
            Results<ScatteredRun.Cost> results = repeat(
                    engines,
                    Trial.Mode.DRIVEN,
                    engine -> ScatteredRun.input(megabytes, scalePercent),
                    ScatteredRun.SETTINGS,
                    trial -> ScatteredRun.measure(testbed, trial, console));
            Results<BacklogCost> updates = results.map(ScatteredRun.Cost::updates);
            sizes.add(updates);
            costTable("scattered, " + megabytes + " MB of rows", updates)
                    .column(
                            "CPU vs " + stateMegabytes.get(0) + " MB",
                            "%.2fx",
                            engine -> updates.median(engine, cpu) / sizes.get(0).median(engine, cpu))
                    .column("load s", "%.0f", engine -> results.median(engine, ScatteredRun.Cost::loadSeconds))
                    .column("kill -9, s", "%.1f", engine -> results.median(engine, ScatteredRun.Cost::resumeSeconds))
                    .print(console);
        }
    }

    private static Table<BacklogCost> costTable(String title, Results<BacklogCost> results) {
        return new Table<>(title, results)
                .median("seconds", "%.1f", BacklogCost::seconds)
                .spread(BacklogCost::seconds)
                .median("records/s", "%,.0f", BacklogCost::recordsPerSecond)
                .ratio("speed vs ks", Engine::isKafkaStreams, BacklogCost::recordsPerSecond)
                .median("CPU s/M", "%.1f", BacklogCost::cpuSecondsPerMillion)
                .ratio("CPU vs ks", Engine::isKafkaStreams, BacklogCost::cpuSecondsPerMillion)
                .ratio("CPU vs plain", Engine.PLAIN_CLIENTS::equals, BacklogCost::cpuSecondsPerMillion)
                .median("broker s", "%.1f", BacklogCost::brokerCpuSeconds)
                .median("JIT s", "%.1f", BacklogCost::jitSeconds)
                .median("JIT", "%.0f %%", BacklogCost::jitPercent)
                .median("GC s", "%.1f", BacklogCost::gcSeconds)
                .median("RocksDB s", "%.1f", BacklogCost::rocksDbSeconds)
                .median("state MB", "%.0f", run -> run.stateBytes() / 1e6)
                .median("written MB", "%.0f", run -> run.writtenBytes() / 1e6)
                .median("compacted MB", "%.0f", run -> run.compactedBytes() / 1e6)
                .median("peak RSS MB", "%.0f", BacklogCost::peakRssMegabytes)
                .ratio("RSS vs ks", Engine::isKafkaStreams, BacklogCost::peakRssMegabytes);
    }

    void printNexmarkMeans() {
        printMeans(queries, SteadyState::recordsPerSecond, SteadyState::cpuSecondsPerMillion);
        printMeans(backlogs, BacklogCost::recordsPerSecond, BacklogCost::cpuSecondsPerMillion);
    }

    private <R> void printMeans(List<Results<R>> all, ToDoubleFunction<R> rate, ToDoubleFunction<R> cpu) {
        if (all.size() > 1) {
            new Table<>("geometric means of " + all.size() + " queries", all.get(0))
                    .column("vs ks", "%.2fx", engine -> meanRatio(all, engine, Engine::isKafkaStreams, rate))
                    .column("vs Flink", "%.2fx", engine -> meanRatio(all, engine, Engine::isFlink, rate))
                    .column("CPU vs ks", "%.2fx", engine -> meanRatio(all, engine, Engine::isKafkaStreams, cpu))
                    .print(console);
        }
    }

    private static <R> double meanRatio(
            List<Results<R>> all, Engine engine, Predicate<Engine> peers, ToDoubleFunction<R> figure) {
        return Math.exp(all.stream()
                        .mapToDouble(query -> Math.log(query.ratio(engine, peers, figure)))
                        .sum()
                / all.size());
    }

    private void failures(List<Engine> engines) throws IOException, InterruptedException {
        Map<FailureKind, Results<FailureCost>> cells = new EnumMap<>(FailureKind.class);
        for (int run = 1; run <= runs; run++) {
            for (FailureKind kind : failureKinds) {
                console.err().println(kind.description());
                runEach(
                        engines.stream()
                                .filter(engine -> FailureRun.supports(engine, kind))
                                .toList(),
                        Trial.Mode.FAILING,
                        engine -> FailureRun.input(engine, testbed.sustainedSeconds())
                                .scaled(scalePercent),
                        Map.of(EngineSettings.FAILURE_KIND, kind.name()),
                        trial -> FailureRun.measure(testbed, trial),
                        cells.computeIfAbsent(kind, absent -> new Results<>()));
            }
        }
        FailureRun.print(cells, console);
    }

    private void database(List<Engine> engines, int rows) throws IOException, InterruptedException {
        Optional<Path> programs = LocalPostgres.programs();
        if (programs.isEmpty()) {
            console.printLine("%nSKIPPED database: %s", LocalPostgres.HOW_TO_INSTALL);
            return;
        }
        ListMultimap<String, Double> rates = LinkedListMultimap.create();
        try (var database = new DatabaseRun(programs.get(), rows)) {
            for (int run = 0; run <= runs; run++) {
                if (run == 1) {
                    rates.clear(); // the first round warms up
                }
                rates.put(PLAIN_JDBC, database.plainLoop());
                for (Engine engine : engines) {
                    rates.put(engine.toString(), database.sink(testbed, engine));
                }
            }
        } catch (SQLException e) {
            throw new IOException("the database failed", e);
        }
        console.printLine("%n### database: %,d rows into PostgreSQL%n", rows);
        console.printLine("| writer | rows/s | ratio | runs |%n| --- | --: | --: | --- |");
        double peer = Quantiles.median().compute(rates.get(PLAIN_JDBC));
        rates.asMap().forEach((writer, all) -> {
            double median = Quantiles.median().compute(all);
            console.printLine(
                    "| %s | %,.0f | %.2fx | %s |",
                    writer, median, median / peer, all.stream().map(Math::round).toList());
        });
    }

    private void throughput(Workload workload, List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        // One stage of word count can run far ahead of the other, so no part of its run is representative.
        Trial.Mode mode = workload == Workload.WORD_COUNT ? Trial.Mode.REHEARSED : Trial.Mode.STEADY;
        Map<String, String> settings = switch (workload) {
            case BEYOND_MEMORY -> Map.of(EngineSettings.STATE_BUDGET, Long.toString(SMALL_BUDGET_BYTES));
            case KEYED_CALLS_200, KEYED_CALLS_5 -> Map.of(EngineSettings.KEYED_CALLS, "true");
            default -> Map.of();
        };
        Results<Throughput> results = repeat(engines, mode, input, settings, this::measureThroughput);
        ToDoubleFunction<Throughput> rate = Throughput::recordsPerSecond;
        Table<Throughput> table = new Table<>(workload.toString(), results)
                .median("records/s", "%,.0f", rate)
                .spread(rate)
                .ratio("vs peer", Set.of(Engine.KS_DEFAULT, Engine.KS_TUNED)::contains, rate)
                .ratio("vs best ks", Engine::isKafkaStreams, rate)
                .ratio("vs Flink", Engine::isFlink, rate)
                .ratio("vs plain", Engine.PLAIN_CLIENTS::equals, rate)
                .ratioToOneThread("vs 1 thread", rate);
        if (workload == Workload.SUM) {
            sumAtFourPartitions = results;
        } else if (workload == Workload.PARTITIONS_64) {
            table.column(
                    "vs 4 partitions",
                    "%.2fx",
                    engine -> results.median(engine, rate) / sumAtFourPartitions.median(engine, rate));
        }
        table.median("app CPU s/M", "%.2f", Throughput::cpuSecondsPerMillion)
                .ratioToOneThread("CPU vs 1 thread", Throughput::cpuSecondsPerMillion)
                .median("broker CPU s/M", "%.2f", run -> 1e6 * run.brokerCpuSeconds() / run.records())
                .median("peak RSS MB", "%.0f", Throughput::peakRssMegabytes)
                .median("measured s", "%.1f", Throughput::seconds)
                .median("JIT s", "%.1f", Throughput::jitSeconds)
                .median("JIT", "%.0f %%", Throughput::jitPercent)
                .print(console);
    }

    private void tenfoldInput(List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        Results<Throughput> small = repeat(
                engines,
                Trial.Mode.WHOLE,
                input.andThen(all -> all.withRecords(all.records() / 10)),
                Map.of(),
                this::measureThroughput);
        Results<Throughput> large = repeat(engines, Trial.Mode.WHOLE, input, Map.of(), this::measureThroughput);
        new Table<>(Workload.TENFOLD_INPUT.toString(), large)
                .column("1x input, s", "%.1f", engine -> small.median(engine, Throughput::seconds))
                .median("10x input, s", "%.1f", Throughput::seconds)
                .spread(Throughput::seconds)
                .column(
                        "time ratio",
                        "%.1fx",
                        engine -> large.median(engine, Throughput::seconds) / small.median(engine, Throughput::seconds))
                .column("1x peak RSS MB", "%.0f", engine -> small.median(engine, Throughput::peakRssMegabytes))
                .median("10x peak RSS MB", "%.0f", Throughput::peakRssMegabytes)
                .print(console);
    }

    private Throughput measureThroughput(Trial trial) throws IOException, InterruptedException {
        try (TrialProcess process = testbed.launch(trial)) {
            Throughput result = process.awaitResult(Throughput.class);
            testbed.check(trial, result.steps());
            return result;
        }
    }

    private void latency(Workload workload, List<Engine> engines, int commitIntervalMs)
            throws IOException, InterruptedException {
        latency(
                workload,
                engines,
                commitIntervalMs + " ms commits",
                Map.of("commit.interval.ms", Integer.toString(commitIntervalMs)));
    }

    private void latency(Workload workload, List<Engine> engines, String variant, Map<String, String> settings)
            throws IOException, InterruptedException {
        if (engines.isEmpty()) {
            return;
        }
        Results<Latency> results = repeat(
                engines,
                Trial.Mode.LATENCY,
                engine -> workload.input(engine).withRecords(Latency.inputRecords(rate(engine), testbed.seconds())),
                settings,
                this::measureLatency);
        new Table<>(workload + ", " + variant, results)
                .column("records/s", "%,.0f", Suite::rate)
                .median("p50 ms", "%.0f", Latency::p50Ms)
                .median("p99 ms", "%.0f", Latency::p99Ms)
                .spread(Latency::p99Ms)
                .median("max ms", "%.0f", Latency::maxMs)
                .ratio("p50 vs ks-tuned", Engine.KS_TUNED::equals, Latency::p50Ms)
                .ratio("p99 vs ks-tuned", Engine.KS_TUNED::equals, Latency::p99Ms)
                .print(console);
    }

    private void ledger(List<Engine> engines, Input input) throws IOException, InterruptedException {
        Results<LedgerCost> results = repeat(
                engines,
                Trial.Mode.DRIVEN,
                engine -> input,
                Map.of(EngineSettings.THREADS, "2", "client.id", "ledger"),
                trial -> LedgerRun.measure(testbed, trial, ledgerIdles));
        ToDoubleFunction<LedgerCost> heap = run -> run.footprint().liveHeapMegabytes();
        ToDoubleFunction<LedgerCost> p50 = run -> run.latency().p50Ms();
        ToDoubleFunction<LedgerCost> p99 = run -> run.latency().p99Ms();
        ToDoubleFunction<LedgerCost> requests = run -> run.load().requestsButHeartbeats();
        ToDoubleFunction<LedgerCost> idleRequests =
                run -> run.idle().map(LedgerCost.Load::requestsButHeartbeats).orElse(Double.NaN);
        ToDoubleFunction<LedgerCost> sockets = run -> run.footprint().sockets();
        String title = String.format(Locale.ROOT, "partitions: %d, %,d records/s", input.partitions(), input.rate());
        new Table<>(title, results)
                .median("start s", "%.1f", LedgerCost::startSeconds)
                .median("threads", "%.0f", run -> run.footprint().threads())
                .median("sockets", "%.0f", sockets)
                .median("live heap MB", "%.0f", heap)
                .median("commits/s", "%.1f", run -> run.load().commits())
                .median("requests/s", "%.0f", requests)
                .median("idle requests/s", "%.1f", idleRequests)
                .median("p50 ms", "%.0f", p50)
                .median("p99 ms", "%.0f", p99)
                .spread(p99)
                .median("app cores", "%.2f", run -> run.load().appCores())
                .median("broker cores", "%.2f", run -> run.load().brokerCores())
                .median("of both in JIT", "%.2f", run -> run.load().jitCores())
                .median(
                        "idle app cores",
                        "%.3f",
                        run -> run.idle().map(LedgerCost.Load::appCores).orElse(Double.NaN))
                .median("late %", "%.1f", LedgerCost::droppedPercent)
                .ratio("start vs ks", Engine::isKafkaStreams, LedgerCost::startSeconds)
                .ratio("heap vs ks", Engine::isKafkaStreams, heap)
                .ratio("sockets vs ks", Engine::isKafkaStreams, sockets)
                .ratio("requests vs ks", Engine::isKafkaStreams, requests)
                .ratio("idle vs ks", Engine::isKafkaStreams, idleRequests)
                .ratio("p50 vs ks", Engine::isKafkaStreams, p50)
                .ratio("p99 vs ks", Engine::isKafkaStreams, p99)
                .print(console);
        results.runs().forEach((engine, costs) -> costs.forEach(cost -> printDetails(engine, cost)));
    }

    private void printDetails(Engine engine, LedgerCost cost) {
        if (!cost.keptUp()) {
            console.printLine("%nNOT SUSTAINED: %s did not keep up; lower --rate or raise --seconds", engine);
        }
        printCounts(engine + ", requests/s", "%.1f", cost.load().requests());
        cost.idle().ifPresent(idle -> printCounts(engine + ", idle requests/s", "%.1f", idle.requests()));
        printCounts(engine + ", requests in all", "%d", cost.footprint().requests());
        printCounts(engine + ", connections", "%d", cost.footprint().connections());
    }

    private void printCounts(String title, String format, Map<String, ? extends Number> counts) {
        console.err()
                .println(counts.entrySet().stream()
                        .map(count -> count.getKey() + " " + String.format(Locale.ROOT, format, count.getValue()))
                        .collect(Collectors.joining(", ", title + ": ", "")));
    }

    /** Compares windows behind a repartition with and without watermarks. */
    private void watermarks(List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        Function<Engine, Input> paced = engine ->
                Workload.LATENCY.input(engine).withRecords(Latency.inputRecords(rate(engine), testbed.seconds()));
        Comparison<Throughput> rates = new Comparison<>();
        for (int run = 1; run <= runs; run++) {
            for (Engine engine : engines) {
                List<Trial> trials = alternating(engine, Trial.Mode.WHOLE, input.apply(engine), 3);
                compare(trials, 1, Throughput.class, Throughput::steps, rates);
            }
        }
        Comparison<Latency> latencies = new Comparison<>();
        for (Engine engine : engines) {
            // Latency keeps falling for over a minute, while the compilers of the application and the broker work.
            Input load = paced.apply(engine);
            int rounds = LATENCY_WARM_UP_ROUNDS + runs * LATENCY_ROUNDS_PER_RUN;
            List<Trial> trials = alternating(engine, Trial.Mode.LATENCY, load, rounds);
            compare(trials, LATENCY_WARM_UP_ROUNDS, Latency.class, result -> load.records(), latencies);
        }
        rates.print("watermarks, records/s", "%,.0f", Throughput::recordsPerSecond, console);
        rates.print("watermarks, app CPU s/M", "%.1f", Throughput::cpuSecondsPerMillion, console);
        latencies.print("watermarks, p50 ms", "%.0f", Latency::p50Ms, console);
        latencies.print("watermarks, p99 ms", "%.0f", Latency::p99Ms, console);
    }

    /** Prepares trials with and without watermarks, in rounds of the order {@link #ON_AND_OFF}. */
    private List<Trial> alternating(Engine engine, Trial.Mode mode, Input input, int rounds)
            throws IOException, InterruptedException {
        List<Trial> trials = new ArrayList<>();
        for (int index = 0; index < rounds * ON_AND_OFF.size(); index++) {
            trials.add(testbed.prepare(engine, mode, input, watermarks(isOn(index))));
        }
        return trials;
    }

    private static boolean isOn(int trialIndex) {
        return ON_AND_OFF.get(trialIndex % ON_AND_OFF.size());
    }

    /**
     * Runs {@link #alternating} trials in one JVM, and adds the figures after the warm-up to {@code comparison}. Separate
     * JVMs differ by more than watermarks cost, mostly in the work of their compilers.
     *
     * @param steps returns how many steps the output of a trial must account for
     */
    private <R> void compare(
            List<Trial> trials, int warmUpRounds, Class<R> type, ToLongFunction<R> steps, Comparison<R> comparison)
            throws IOException, InterruptedException {
        Engine engine = trials.get(0).engine();
        try (TrialProcess process = testbed.launch(trials)) {
            List<R> results = process.awaitResults(type);
            for (int index = 0; index < trials.size(); index++) {
                testbed.check(trials.get(index), steps.applyAsLong(results.get(index)));
            }
            for (int index = warmUpRounds * ON_AND_OFF.size(); index < trials.size(); index++) {
                comparison.side(isOn(index)).of(engine).add(results.get(index));
            }
            console.err().printf(Locale.ROOT, "%s: output of %d trials correct%n", engine, trials.size());
        } catch (RuntimeException failure) {
            failed(engine, failure);
        }
        for (Trial trial : trials) {
            testbed.discard(trial);
        }
    }

    private static Map<String, String> watermarks(boolean enabled) {
        return Map.of(EngineSettings.REPARTITION, "true", "watermarks.enabled", Boolean.toString(enabled));
    }

    private void inspector(List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        Map<String, String> settings;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            settings = Map.of(StreamsConfig.INSPECT_LISTEN_CONFIG, "localhost:" + free.getLocalPort());
        }
        Results<PageCost> results = repeat(engines, Trial.Mode.INSPECTED, input, settings, trial -> {
            try (TrialProcess process = testbed.launch(trial)) {
                PageCost result = process.awaitResult(PageCost.class);
                testbed.check(trial, result.steps());
                return result;
            }
        });
        new Table<>(Workload.INSPECTOR.toString(), results)
                .median("closed, records/s", "%,.0f", PageCost::closed)
                .median(PageCost.PAGES + " pages open, records/s", "%,.0f", PageCost::open)
                .median("cost of a page", "%.1f %%", run -> 100 * (1 - run.open() / run.closed()) / PageCost.PAGES)
                .print(console);
    }

    private static int rate(Engine engine) {
        return engine.isEmbedded() ? EMBEDDED_RATE : KAFKA_RATE;
    }

    private Latency measureLatency(Trial trial) throws IOException, InterruptedException {
        try (TrialProcess process = testbed.launch(trial)) {
            Latency result = process.awaitResult(Latency.class);
            testbed.check(trial, trial.input().records());
            return result;
        }
    }

    private void recovery(List<Engine> engines, Function<Engine, Input> input)
            throws IOException, InterruptedException {
        Results<Recovery> results = repeat(
                engines,
                Trial.Mode.RECOVERY,
                input.andThen(sum -> sum.withRecords(Recovery.inputRecords(sum.keys()))),
                Map.of(),
                trial -> Recovery.measure(testbed, trial));
        new Table<>(Workload.RECOVERY.toString(), results)
                .median("abort, s", "%.2f", Recovery::abortSeconds)
                .spread(Recovery::abortSeconds)
                .ratio("speed vs ks-default", Engine.KS_DEFAULT::equals, run -> 1 / run.abortSeconds())
                .median("kill -9, s", "%.2f", Recovery::killSeconds)
                .spread(Recovery::killSeconds)
                .ratio("speed vs ks-default", Engine.KS_DEFAULT::equals, run -> 1 / run.killSeconds())
                .print(console);
    }

    /** The engines take turns, so that a drift of the machine affects all of them. */
    <R> Results<R> repeat(
            List<Engine> engines,
            Trial.Mode mode,
            Function<Engine, Input> input,
            Map<String, String> settings,
            Measurement<R> measurement)
            throws IOException, InterruptedException {
        Results<R> results = new Results<>();
        for (int run = 1; run <= runs; run++) {
            runEach(engines, mode, input, settings, measurement, results);
        }
        return results;
    }

    /** Runs one trial of each engine, and adds the figures of those that pass to {@code results}. */
    private <R> void runEach(
            List<Engine> engines,
            Trial.Mode mode,
            Function<Engine, Input> input,
            Map<String, String> settings,
            Measurement<R> measurement,
            Results<R> results)
            throws IOException, InterruptedException {
        for (Engine engine : engines) {
            long startNanos = System.nanoTime();
            List<R> passed = results.of(engine);
            Trial trial = testbed.prepare(engine, mode, input.apply(engine), settings);
            long preparedNanos = System.nanoTime();
            try {
                R figures = measurement.of(trial);
                passed.add(figures);
                console.err()
                        .printf(
                                Locale.ROOT,
                                "%s: output correct (%.0f s to prepare, %.0f s to run and check): %s%n",
                                engine,
                                (preparedNanos - startNanos) / 1e9,
                                (System.nanoTime() - preparedNanos) / 1e9,
                                figures);
            } catch (RuntimeException failure) {
                failed(engine, failure);
            }
            testbed.discard(trial);
        }
    }

    private void failed(Engine engine, RuntimeException failure) {
        allPassed = false;
        console.printLine("%nFAILED: %s: %s", engine, failure);
    }

    interface Measurement<R> {
        R of(Trial trial) throws IOException, InterruptedException;
    }
}
