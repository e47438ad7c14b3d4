package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.FailureKind;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.Console;
import io.streamwright.examples.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code examples/run bench}. */
@Command(
        name = "examples/run bench",
        header = "Compares Streamwright with Kafka Streams, Apache Flink and plain Kafka clients.",
        description = """
                Prints Markdown tables; progress goes to standard error.
                docs/reference/benchmarks.md describes the method.
                """)
public final class BenchJob extends Job {
    private static final List<Integer> LEDGER_PARTITIONS = List.of(8, 128, 512);
    private static final List<Integer> STATE_MEGABYTES = List.of(1_000, 10_000);
    private static final List<Integer> THREAD_COUNTS = List.of(1, 4, 16);
    private static final int SUSTAINED_SECONDS = 60;

    /** The warm-up is twice as long, and must outlast the broker's first compaction of the changelogs. */
    private static final int LEDGER_SECONDS = 25;

    @Parameters(
            paramLabel = "WORKLOAD",
            description = "${COMPLETION-CANDIDATES} (default: all but scattered, threads and wide).")
    List<Workload> workloadArguments = new ArrayList<>();

    @Option(names = "--workloads", paramLabel = "WORKLOAD", arity = "1..*", description = "The same as WORKLOAD.")
    List<Workload> workloadOptions = new ArrayList<>();

    @Option(names = "--nexmark", description = "Add the queries of Nexmark to the workloads.")
    boolean nexmark;

    @Option(
            names = "--backlog",
            description =
                    "Run the queries of Nexmark from a new JVM to their last result (default: q7, q8, q17, q19 and the large ones).")
    boolean backlog;

    @Option(
            names = "--pod",
            paramLabel = "MIB",
            description =
                    "Size the JVMs for a container with this limit, and run backlogs (q8, large-rows, sum, join) beside ks-default.")
    @Between(min = 256, max = 65_536)
    Optional<Integer> podMebibytes = Optional.empty();

    @Option(names = "--quick", description = "One run of the four main workloads, with ks-tuned as the only peer.")
    boolean quick;

    @Option(names = "--record-path", description = "Only count the code that one record runs, from poll to commit.")
    boolean recordPath;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description =
                    "Runs of each engine on each workload (default: 3; 1 for Nexmark, a backlog, a pod, cdc, scattered, threads, wide, failures or partitions alone).")
    @Between(max = 100)
    Optional<Integer> runCount = Optional.empty();

    @Option(
            names = "--engines",
            paramLabel = "NAME",
            arity = "1..*",
            description = "The engines to run, or 'all' (default: depends on the workload).")
    List<String> engineNames = new ArrayList<>();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "The length of a measurement, after its warm-up (default: 5; 60 for Nexmark and failures; 25 for partitions alone).")
    @Between(max = 600)
    Optional<Integer> measuredSeconds = Optional.empty();

    @Option(
            names = "--idle",
            description = "Also measures the requests and CPU of the workload partitions after five idle minutes.")
    boolean idle;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            arity = "1..*",
            description =
                    "The partition counts of the workload partitions (default: 8 128 512), or in a pod (default: 4).")
    @Between(max = 1024)
    List<Integer> partitionCounts = new ArrayList<>();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Records per second of the workload partitions (default: 2000, 200 and 50 for 8, 128 and 512).")
    @Between(min = 10, max = 100_000)
    Optional<Integer> rate = Optional.empty();

    @Option(
            names = "--state-mb",
            paramLabel = "N",
            arity = "1..*",
            description = "The state sizes of the workload scattered (default: 1000 10000).")
    @Between(max = 100_000)
    List<Integer> stateMegabytes = new ArrayList<>();

    @Option(
            names = "--cells",
            paramLabel = "KIND",
            arity = "1..*",
            description = "The parts of the workload failures: ${COMPLETION-CANDIDATES} (default: all).")
    List<FailureKind> cells = new ArrayList<>();

    @Option(
            names = "--threads",
            paramLabel = "N",
            arity = "1..*",
            description = "The stream threads of the workload threads (default: 1 4 16).")
    @Between(max = 64)
    List<Integer> threadCounts = new ArrayList<>();

    @Option(
            names = "--programs",
            paramLabel = "NAME",
            arity = "1..*",
            description = "The parts of the workload threads: ${COMPLETION-CANDIDATES} (default: all).")
    List<ThreadsRun.Program> programs = new ArrayList<>();

    @Option(
            names = "--rows",
            paramLabel = "NAME",
            arity = "1..*",
            description = "The rows or families of the workload wide (default: all). An unknown name lists them.")
    List<String> rowNames = new ArrayList<>();

    @Option(names = "--scale", paramLabel = "PERCENT", description = "The size of the inputs (default: 100).")
    @Between(max = 2000)
    int scale = 100;

    @Option(
            names = "--jvm",
            paramLabel = "OPTION",
            arity = "1..*",
            description = "Options for the measured JVM, such as a profiler.")
    List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            arity = "1..*",
            description = "Settings for the measured engines.")
    Map<String, String> settings = new HashMap<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The parent of the temporary directory (default: data in the project).")
    Optional<Path> data = Optional.empty();

    public BenchJob(Console console) {
        super(console);
    }

    public static void main(String[] args) {
        Console console = Console.ofProcess();
        CommandLine command =
                new CommandLine(new BenchJob(console)).registerConverter(Workload.class, BenchJob::workload);
        command.getCommandSpec().usageMessage().footer("%nEngines: " + List.of(Engine.values()));
        System.exit(Launcher.run(command, console.streams(), args));
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Map<Workload, List<Engine>> plan = plan();
        boolean ledgerOnly = plan.keySet().equals(Set.of(Workload.PARTITIONS));
        boolean sustainedOnly = plan.keySet().stream()
                .allMatch(workload -> workload == Workload.FAILURES || Workload.NEXMARK.contains(workload));
        boolean longOnly = Set.of(Workload.CDC, Workload.SCATTERED, Workload.THREADS, Workload.WIDE)
                .containsAll(plan.keySet());
        Optional<Pod> pod = podMebibytes.map(Pod::new);
        List<String> options = new ArrayList<>(pod.map(Pod::jvmOptions)
                .orElse(List.of(plan.containsKey(Workload.THREADS) ? ThreadsRun.HEAP : "-Xmx1g")));
        boolean wide = plan.containsKey(Workload.WIDE);
        if (wide) {
            options.add(WideRun.FIXED_HEAP);
        }
        List<Row> rows = wide ? WideRun.select(rowNames) : List.of();
        options.addAll(jvmOptions);
        int runs =
                runCount.orElse(pod.isPresent() || longOnly || quick || backlog || ledgerOnly || sustainedOnly ? 1 : 3);
        int seconds = measuredSeconds.orElse(sustainedOnly ? SUSTAINED_SECONDS : ledgerOnly ? LEDGER_SECONDS : 5);
        List<Input> ledgerInputs = ledgerInputs(seconds);
        Path parent = data.orElse(console.home().resolve("data")).toAbsolutePath();
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), "bench-");
        console.printLine(
                "%d cores, %s %s, Java %s; runs: %d, seconds: %d, scale: %d %%",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Runtime.version(),
                runs,
                seconds,
                scale);
        try (Testbed testbed =
                new Testbed(directory, options, settings, seconds, measuredSeconds.orElse(SUSTAINED_SECONDS))) {
            if (recordPath) {
                RecordPaths.print(testbed, console);
                return true;
            }
            if (wide) {
                return WideRun.compare(
                        testbed, rows, plan.getOrDefault(Workload.WIDE, List.of()), scale, runs, console);
            }
            Suite suite = new Suite(
                    testbed,
                    console,
                    runs,
                    scale,
                    ledgerInputs,
                    idle,
                    stateMegabytes.isEmpty() ? STATE_MEGABYTES : stateMegabytes,
                    failureKinds());
            if (plan.entrySet().stream()
                            .filter(part -> part.getKey() != Workload.RESTORE) // it has its own brokers
                            .flatMap(part -> part.getValue().stream())
                            .filter(engine -> !engine.isEmbedded())
                            .count()
                    > 1) {
                console.err().println("warming up the broker");
                console.err().println(testbed.warmUpBroker() + " transactions");
            }
            for (Map.Entry<Workload, List<Engine>> part : plan.entrySet()) {
                if (pod.isPresent()) {
                    for (int partitions : partitionCounts.isEmpty() ? List.of(4) : partitionCounts) {
                        suite.inPod(pod.get(), part.getKey(), partitions, part.getValue());
                    }
                } else if (part.getKey() == Workload.THREADS) {
                    new ThreadsRun(testbed, suite, console, scale)
                            .run(
                                    programs.isEmpty() ? List.of(ThreadsRun.Program.values()) : programs,
                                    threadCounts.isEmpty() ? THREAD_COUNTS : threadCounts,
                                    part.getValue());
                } else if (isBacklog(part.getKey())) {
                    suite.backlog(part.getKey(), part.getValue());
                } else {
                    suite.run(part.getKey(), part.getValue());
                }
            }
            suite.printNexmarkMeans();
            return suite.allPassed();
        }
    }

    private Map<Workload, List<Engine>> plan() {
        List<Workload> workloads = Stream.of(
                        workloadArguments, workloadOptions, nexmark ? Workload.NEXMARK : List.<Workload>of())
                .flatMap(List::stream)
                .toList();
        List<Engine> chosen = engineNames.equals(List.of("all"))
                ? List.of(Engine.values())
                : engineNames.stream().distinct().map(BenchJob::engine).toList();
        if (podMebibytes.isPresent()) {
            if (!Workload.POD.containsAll(workloads)) {
                throw new UsageException("--pod runs only the workloads " + Workload.POD);
            }
            workloads = workloads.isEmpty() ? Workload.POD : workloads;
            chosen = chosen.isEmpty() ? List.of(Engine.KS_DEFAULT, Engine.STREAMWRIGHT_KAFKA) : chosen;
        }
        if (workloads.isEmpty()) {
            workloads = backlog
                    ? Workload.BACKLOG
                    : quick
                            ? Workload.QUICK
                            : List.copyOf(EnumSet.complementOf(
                                    EnumSet.of(Workload.SCATTERED, Workload.THREADS, Workload.WIDE)));
        }
        if (chosen.isEmpty() && quick) {
            chosen = List.of(Engine.KS_TUNED, Engine.STREAMWRIGHT_KAFKA, Engine.STREAMWRIGHT_EMBEDDED);
        }
        if (workloads.contains(Workload.THREADS) && Set.copyOf(workloads).size() > 1) {
            throw new UsageException("the workload threads has a larger heap, so run it without others");
        }
        if (workloads.contains(Workload.WIDE) && Set.copyOf(workloads).size() > 1) {
            throw new UsageException("the workload wide has a method of its own, so run it without others");
        }
        Map<Workload, List<Engine>> plan = new EnumMap<>(Workload.class);
        for (Workload workload : workloads) {
            Collection<Engine> engines = chosen.isEmpty() ? workload.defaultEngines() : chosen;
            plan.put(
                    workload,
                    engines.stream()
                            .filter(isBacklog(workload) ? workload::supportsBacklog : workload::supports)
                            .filter(engine -> workload != Workload.FAILURES || hasCell(engine))
                            .toList());
        }
        plan.values().removeIf(List::isEmpty);
        if (plan.isEmpty()) {
            throw new UsageException("none of the engines " + chosen + " runs " + workloads
                    + (cells.isEmpty() ? "" : " with the cells " + cells));
        }
        return plan;
    }

    private boolean isBacklog(Workload workload) {
        return podMebibytes.isPresent() || (backlog && Workload.NEXMARK.contains(workload));
    }

    private boolean hasCell(Engine engine) {
        return failureKinds().stream().anyMatch(kind -> FailureRun.supports(engine, kind));
    }

    private List<FailureKind> failureKinds() {
        return cells.isEmpty() ? List.of(FailureKind.values()) : cells;
    }

    private List<Input> ledgerInputs(int seconds) {
        List<Integer> counts = partitionCounts.isEmpty() ? LEDGER_PARTITIONS : partitionCounts;
        return counts.stream()
                .map(count -> LedgerRun.input(count, rate.orElse(defaultRate(count)), seconds))
                .toList();
    }

    /** Returns a rate that Kafka Streams sustains on two cores. A transaction costs in proportion to its partitions. */
    private static int defaultRate(int partitions) {
        return Math.min(2_000, 25_600 / partitions);
    }

    private static Workload workload(String name) {
        if (name.equalsIgnoreCase("skips")) {
            return Workload.FAILURES;
        }
        return Stream.of(Workload.values())
                .filter(workload -> workload.toString().equalsIgnoreCase(name.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> new CommandLine.TypeConversionException(
                        "unknown workload '" + name + "'; choose from " + List.of(Workload.values())));
    }

    private static Engine engine(String name) {
        return Stream.of(Engine.values())
                .filter(engine -> engine.toString().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("unknown engine '" + name + "'; choose from " + List.of(Engine.values())));
    }
}
