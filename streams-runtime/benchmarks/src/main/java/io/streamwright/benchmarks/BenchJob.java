package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.examples.Arguments;
import io.streamwright.examples.Console;
import io.streamwright.examples.Job;
import io.streamwright.examples.Main;
import io.streamwright.examples.Option;
import io.streamwright.examples.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The command line of {@code examples/run bench}. */
public final class BenchJob implements Job {
    private static final Option WORKLOADS = Option.values(
            "--workloads", "NAME", "the workloads to run; may also directly follow 'bench' (default: all)");
    private static final Option QUICK =
            Option.flag("--quick", "one run of the four main workloads, with ks-tuned as the only peer");
    private static final Option RUNS = Option.value("--runs", "N", "runs of each engine on each workload (default: 3)");
    private static final Option ENGINES =
            Option.values("--engines", "NAME", "the engines to run, or 'all' (default: depends on the workload)");
    private static final Option SECONDS =
            Option.value("--seconds", "N", "length of a measurement; warm-up takes twice as long (default: 5)");
    private static final Option SCALE = Option.value("--scale", "PERCENT", "size of the inputs (default: 100)");
    private static final Option JVM =
            Option.values("--jvm", "OPTION", "options for the measured JVM, such as a profiler");
    private static final Option SET = Option.values("--set", "KEY=VALUE", "settings for the measured engines");
    private static final Option DATA =
            Option.value("--data", "DIR", "parent of the temporary directory (default: data in the project)");

    public static void main(String[] args) {
        List<String> words = new ArrayList<>(List.of(args));
        if (!words.isEmpty() && !words.get(0).startsWith("-")) {
            words.add(0, WORKLOADS.name());
        }
        System.exit(Main.launch(new BenchJob(), words));
    }

    @Override
    public String name() {
        return "bench";
    }

    @Override
    public String summary() {
        return "compares Streamwright with Kafka Streams, Apache Flink and plain Kafka clients";
    }

    @Override
    public String description() {
        return "Prints Markdown tables; progress goes to standard error. docs/benchmarks.md describes the method.\nWorkloads: "
                + List.of(Workload.values()) + "\nEngines: " + List.of(Engine.values());
    }

    @Override
    public List<Option> options() {
        return List.of(WORKLOADS, QUICK, RUNS, ENGINES, SECONDS, SCALE, JVM, SET, DATA);
    }

    @Override
    public boolean run(Arguments arguments, Console console) throws IOException, InterruptedException {
        Map<Workload, List<Engine>> plan = plan(arguments);
        int runs = (int) arguments.number(RUNS, 1, 100).orElse(arguments.has(QUICK) ? 1 : 3);
        int seconds = (int) arguments.number(SECONDS, 1, 600).orElse(5);
        int scale = (int) arguments.number(SCALE, 1, 2000).orElse(100);
        Map<String, String> settings = settings(arguments);
        Path parent = arguments
                .text(DATA)
                .map(Path::of)
                .orElse(console.home().resolve("data"))
                .toAbsolutePath();
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), "bench-");
        console.say(
                "%d cores, %s %s, Java %s; runs: %d, seconds: %d, scale: %d %%",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Runtime.version(),
                runs,
                seconds,
                scale);
        try (Testbed testbed = new Testbed(directory, arguments.texts(JVM), settings, seconds)) {
            Suite suite = new Suite(testbed, console, runs, scale);
            if (plan.values().stream()
                            .flatMap(List::stream)
                            .filter(engine -> !engine.isEmbedded())
                            .count()
                    > 1) {
                suite.warmUpBroker();
            }
            for (Map.Entry<Workload, List<Engine>> part : plan.entrySet()) {
                suite.run(part.getKey(), part.getValue());
            }
            return suite.allPassed();
        }
    }

    private static Map<Workload, List<Engine>> plan(Arguments arguments) {
        List<Workload> workloads = named(arguments.texts(WORKLOADS), Workload.values(), "workload");
        List<Engine> chosen = arguments.texts(ENGINES).equals(List.of("all"))
                ? List.of(Engine.values())
                : named(arguments.texts(ENGINES), Engine.values(), "engine");
        if (workloads.isEmpty()) {
            workloads = arguments.has(QUICK) ? Workload.QUICK : List.of(Workload.values());
        }
        if (chosen.isEmpty() && arguments.has(QUICK)) {
            chosen = List.of(Engine.KS_TUNED, Engine.STREAMWRIGHT_KAFKA, Engine.STREAMWRIGHT_EMBEDDED);
        }
        Map<Workload, List<Engine>> plan = new EnumMap<>(Workload.class);
        for (Workload workload : workloads) {
            Collection<Engine> engines = chosen.isEmpty() ? workload.defaultEngines() : chosen;
            plan.put(workload, engines.stream().filter(workload::supports).toList());
        }
        plan.values().removeIf(List::isEmpty);
        if (plan.isEmpty()) {
            throw new UsageException("none of the engines " + chosen + " runs " + workloads);
        }
        return plan;
    }

    private static <T> List<T> named(List<String> names, T[] known, String kind) {
        return names.stream()
                .distinct()
                .map(name -> Stream.of(known)
                        .filter(value -> value.toString().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new UsageException(
                                "unknown " + kind + " '" + name + "'; choose from " + Arrays.toString(known))))
                .toList();
    }

    private static Map<String, String> settings(Arguments arguments) {
        Map<String, String> settings = new HashMap<>();
        for (String setting : arguments.texts(SET)) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new UsageException("--set takes KEY=VALUE, not '" + setting + "'");
            }
            settings.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        return settings;
    }
}
