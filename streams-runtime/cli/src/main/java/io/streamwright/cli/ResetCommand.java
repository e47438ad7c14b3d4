package io.streamwright.cli;

import com.google.common.base.Splitter;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.ResetPlan;
import io.streamwright.reset.StartingPoint;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link ApplicationReset}. */
@Command(
        name = "reset",
        header = "Resets the offsets, internal topics and local state of a stopped application.",
        description = {
            "A position such as --to-earliest moves the offsets of the --input-topics, or of all inputs if none is given.",
            "Without either, the offsets are kept. Output topics are kept. Instances on other machines rebuild their logged",
            "stores by themselves; a warning names any store that needs cleanUp() there. Try --dry-run first."
        })
public class ResetCommand implements Runnable {
    private final StandardStreams streams;

    @Mixin
    LogOptions options = new LogOptions();

    @Option(names = "--application-id", paramLabel = "ID", description = "The application.")
    Optional<String> applicationId = Optional.empty();

    @Option(names = "--state-dir", paramLabel = "DIR", description = "Its state.dir on this machine.")
    Optional<String> stateDirectory = Optional.empty();

    @Option(names = "--new-application", description = "Accept an id that has never run, to set its start offsets.")
    boolean isNew;

    @Option(
            names = "--input-topics",
            paramLabel = "TOPIC",
            arity = "1..*",
            description = "The input topics whose offsets are moved, by default to their beginning.")
    List<String> inputTopics = new ArrayList<>();

    @Option(
            names = "--internal-topics",
            paramLabel = "TOPIC",
            arity = "1..*",
            description = "The internal topics to delete (default: all).")
    List<String> internalTopics = new ArrayList<>();

    @Option(
            names = "--intermediate-topics",
            paramLabel = "TOPIC",
            arity = "1..*",
            description = ApplicationOptions.INTERMEDIATE)
    List<String> intermediateTopics = new ArrayList<>();

    @Option(names = "--accept", paramLabel = "NAME", description = ApplicationOptions.ACCEPT)
    List<String> accepted = new ArrayList<>();

    @Option(names = "--accept-replayed", description = ApplicationOptions.ACCEPT_REPLAYED)
    boolean acceptsReplayed;

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    boolean dryRun;

    @Mixin
    StartingPointOptions start = new StartingPointOptions();

    public ResetCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            ApplicationReset reset = acceptsReplayed ? reset().acceptingReplayed() : reset();
            ResetPlan plan = reset.plan();
            if (!isNew) {
                reset.requireKnownApplication();
            }
            report(dryRun ? plan : reset.run());
        });
    }

    /** Adds defaults to the settings, which include {@code application.id}. */
    protected void addDefaults(Properties settings) {
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, options.address());
    }

    private ApplicationReset reset() {
        Properties settings = options.settings();
        applicationId.ifPresent(id -> settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id));
        stateDirectory.ifPresent(directory -> settings.put(StreamsConfig.STATE_DIR_CONFIG, directory));
        if (!settings.containsKey(StreamsConfig.APPLICATION_ID_CONFIG)) {
            throw new UsageException("specify --application-id, or a --config-file with application.id");
        }
        ApplicationOptions.removeClasses(settings);
        addDefaults(settings);
        Optional<StartingPoint> point = start.point();
        ApplicationReset reset = inputTopics.isEmpty() && point.isPresent()
                ? ApplicationReset.of(settings).readingAllInputs(point.get())
                : ApplicationReset.of(settings).reading(split(inputTopics), point.orElse(StartingPoint.earliest()));
        reset = reset.withIntermediateTopics(split(intermediateTopics));
        for (String name : accepted) {
            reset = reset.accepting(name);
        }
        return internalTopics.isEmpty() ? reset : reset.deletingOnly(split(internalTopics));
    }

    /** Accepts separate arguments as well as the comma-separated lists that Kafka's reset tool takes. */
    private static Set<String> split(List<String> topics) {
        return Set.copyOf(Splitter.on(',').trimResults().omitEmptyStrings().splitToList(String.join(",", topics)));
    }

    private void report(ResetPlan plan) {
        PrintStream out = streams.out();
        String outcome = internalTopics.isEmpty() && plan.keptOffsets().isEmpty() ? "reset" : "only partly reset";
        out.println("application " + plan.applicationId()
                + (dryRun ? " would be " + outcome + " (dry run):" : " was " + outcome + ":"));
        Stream.concat(plan.lines().stream(), plan.keptLines().stream()).forEach(line -> out.println("  " + line));
        if (!plan.keptOffsets().isEmpty()) {
            out.println("to process all input again, run this with --to-earliest and without --input-topics");
        }
    }
}
