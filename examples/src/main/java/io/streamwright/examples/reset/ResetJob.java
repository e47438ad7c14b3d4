package io.streamwright.examples.reset;

import io.streamwright.StreamsConfig;
import io.streamwright.examples.Arguments;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.Option;
import io.streamwright.examples.UsageException;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.ResetPlan;
import io.streamwright.reset.StartingPoint;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The command-line interface to {@link ApplicationReset}. */
public final class ResetJob implements Job {
    static final Option CONFIG =
            Option.value("--config-file", "FILE", "properties that the application runs with; options go before them");
    static final Option APPLICATION = Option.value("--application-id", "ID", "the application");
    static final Option LOG = Option.value(
            "--bootstrap-server", "ADDRESS", "host:port of a broker, or embedded:DIR for a log in a directory");
    static final Option STATE = Option.value("--state-dir", "DIR", "where it keeps its state on this machine");
    static final Option DATA =
            Option.value("--data", "DIR", "the data directory of an example job (default: data/ID in the project)");
    static final Option NEW =
            Option.flag("--new-application", "accept an id that the log does not know, to set its start offsets");
    static final Option INPUT = Option.values("--input-topics", "TOPIC", "topics that are to be read again");
    static final Option INTERNAL =
            Option.values("--internal-topics", "TOPIC", "internal topics to be deleted (default: all of them)");
    static final Option TO_EARLIEST =
            Option.flag("--to-earliest", "read input from its start (default with --input-topics)");
    static final Option TO_LATEST = Option.flag("--to-latest", "read input from its end");
    static final Option TO_OFFSET = Option.value("--to-offset", "N", "read input from this offset");
    static final Option TO_DATETIME =
            Option.value("--to-datetime", "TIME", "read input from this time, such as 2026-05-31T18:30:00.000 (UTC)");
    static final Option BY_DURATION =
            Option.value("--by-duration", "DURATION", "read input from so long ago, such as P7D or PT90M");
    static final Option SHIFT_BY =
            Option.value("--shift-by", "N", "read input from so many offsets later; earlier, if N is negative");
    static final Option DRY_RUN = Option.flag("--dry-run", "say what would be done, and do nothing");

    private static final String EMBEDDED = "embedded:";
    private static final List<Option> POINTS =
            List.of(TO_EARLIEST, TO_LATEST, TO_OFFSET, TO_DATETIME, BY_DURATION, SHIFT_BY);

    @Override
    public String name() {
        return "reset";
    }

    @Override
    public String summary() {
        return "lets any stopped application begin anew: offsets, internal topics, local state";
    }

    @Override
    public String description() {
        return """
                Deletes the application's internal topics and its state on this machine, and moves the offsets of the
                --input-topics. A position such as --to-earliest without --input-topics moves those of all inputs; with
                neither, offsets stay. It refuses while the application runs.
                Output topics stay, and so does state on other machines: delete that before the next start.
                Try --dry-run first; docs/kafka.md has more.""";
    }

    @Override
    public List<Option> options() {
        return Stream.concat(
                        Stream.of(CONFIG, APPLICATION, LOG, STATE, DATA, NEW, INPUT, INTERNAL, DRY_RUN),
                        POINTS.stream())
                .toList();
    }

    @Override
    public boolean run(Arguments arguments, Console console) throws IOException {
        try {
            ApplicationReset reset = reset(arguments, console);
            ResetPlan plan = reset.plan();
            if (!arguments.has(NEW)) {
                reset.requireKnownApplication();
            }
            boolean isDry = arguments.has(DRY_RUN);
            report(isDry ? plan : reset.run(), isDry, arguments.has(INTERNAL), console);
            return true;
        } catch (ConfigException
                | GroupMaxSizeReachedException
                | InvalidConfigurationException
                | UnknownTopicOrPartitionException
                | IllegalArgumentException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    private static void report(ResetPlan plan, boolean isDry, boolean selectsTopics, Console console) {
        String outcome = selectsTopics || !plan.keptOffsets().isEmpty() ? "only partly reset" : "reset";
        console.say(
                "application %s %s:",
                plan.applicationId(), isDry ? "would be " + outcome + " (dry run)" : "was " + outcome);
        Stream.concat(plan.lines().stream(), plan.keptLines().stream()).forEach(line -> console.say("  %s", line));
        if (!plan.keptOffsets().isEmpty()) {
            console.say(
                    "to process all input again, run this with %s and without %s", TO_EARLIEST.name(), INPUT.name());
        }
    }

    private static ApplicationReset reset(Arguments arguments, Console console) throws IOException {
        Properties settings = new Properties();
        if (arguments.has(CONFIG)) {
            Path file = Path.of(arguments.text(CONFIG).orElseThrow());
            if (!Files.isReadable(file)) {
                throw new UsageException(CONFIG.name() + ": there is no file " + file + " that can be read");
            }
            try (Reader text = Files.newBufferedReader(file)) {
                settings.load(text);
            }
        }
        arguments.text(APPLICATION).ifPresent(id -> settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id));
        arguments.text(LOG).ifPresent(address -> settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, address));
        arguments.text(STATE).ifPresent(directory -> settings.put(StreamsConfig.STATE_DIR_CONFIG, directory));
        require(settings, StreamsConfig.APPLICATION_ID_CONFIG, APPLICATION);
        findExampleJob(settings, arguments, console);
        Set<String> input = topics(arguments, INPUT);
        ApplicationReset reset = !arguments.has(INPUT) && POINTS.stream().anyMatch(arguments::has)
                ? ApplicationReset.of(settings).readingAllInputs(point(arguments))
                : ApplicationReset.of(settings).reading(input, point(arguments));
        return arguments.has(INTERNAL) ? reset.deletingOnly(topics(arguments, INTERNAL)) : reset;
    }

    /** The example jobs keep their state in their data directory, not in the default {@code state.dir}. */
    private static void findExampleJob(Properties settings, Arguments arguments, Console console) {
        String id = settings.getProperty(StreamsConfig.APPLICATION_ID_CONFIG);
        Path data = arguments
                .text(DATA)
                .map(Path::of)
                .orElse(console.home().resolve("data").resolve(id));
        if (arguments.has(DATA)) {
            settings.putIfAbsent(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, new DataDirectory(data).logAddress());
        }
        require(settings, StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, LOG);
        StreamsConfig config = new StreamsConfig(settings);
        if (arguments.has(DATA) || !Files.isDirectory(config.stateDirectory().resolve(id))) {
            layout(config.bootstrapServers(), data)
                    .map(DataDirectory::state)
                    .filter(state -> Files.isDirectory(state.resolve(id)))
                    .ifPresent(state -> settings.putIfAbsent(StreamsConfig.STATE_DIR_CONFIG, state.toString()));
        }
    }

    /** Returns the data directory of a job that uses this log; empty if no job would. */
    private static Optional<DataDirectory> layout(String address, Path data) {
        if (!address.startsWith(EMBEDDED)) {
            return Optional.of(DataDirectory.onKafka(data, address));
        }
        Path log =
                Path.of(address.substring(EMBEDDED.length())).toAbsolutePath().normalize();
        return Optional.ofNullable(log.getParent())
                .map(DataDirectory::new)
                .filter(job -> job.logAddress().equals(EMBEDDED + log));
    }

    private static void require(Properties settings, String setting, Option option) {
        if (!settings.containsKey(setting)) {
            throw new UsageException(
                    "say " + option.name() + ", or name a file with " + setting + " by " + CONFIG.name());
        }
    }

    /** Accepts separate arguments as well as the comma-separated lists that Kafka's reset tool takes. */
    private static Set<String> topics(Arguments arguments, Option option) {
        return arguments.texts(option).stream()
                .flatMap(names -> Stream.of(names.split(",")))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static StartingPoint point(Arguments arguments) {
        List<Option> said = POINTS.stream().filter(arguments::has).toList();
        if (said.size() > 1) {
            throw new UsageException("one of " + said.stream().map(Option::name).collect(Collectors.joining(" and "))
                    + " is enough: input is read from one place");
        }
        if (arguments.has(TO_LATEST)) {
            return StartingPoint.latest();
        }
        if (arguments.has(TO_OFFSET)) {
            return StartingPoint.offset(
                    arguments.number(TO_OFFSET, 0, Long.MAX_VALUE).orElseThrow());
        }
        if (arguments.has(SHIFT_BY)) {
            return StartingPoint.shiftedBy(arguments
                    .number(SHIFT_BY, Integer.MIN_VALUE, Integer.MAX_VALUE)
                    .orElseThrow());
        }
        if (arguments.has(TO_DATETIME)) {
            return StartingPoint.time(read(arguments, TO_DATETIME, ResetJob::instant));
        }
        if (arguments.has(BY_DURATION)) {
            return StartingPoint.ago(read(arguments, BY_DURATION, Duration::parse));
        }
        return StartingPoint.earliest();
    }

    /** A time without a zone is in UTC. */
    private static Instant instant(String text) {
        boolean hasZone = text.matches(".*T.*(Z|[+-]\\d\\d:?\\d\\d)");
        return hasZone
                ? OffsetDateTime.parse(text).toInstant()
                : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
    }

    private static <T> T read(Arguments arguments, Option option, Function<String, T> parser) {
        String text = arguments.text(option).orElseThrow();
        try {
            return parser.apply(text);
        } catch (DateTimeException wrong) {
            throw new UsageException(option.name() + ": '" + text + "' cannot be read; " + option.meaning());
        }
    }
}
