package io.streamwright.cli;

import com.google.common.base.CaseFormat;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Preflight;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.reset.check.ClusterCheck;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link ClusterCheck}. */
@Command(
        name = "check",
        header = "Says what works for an application's user on its cluster, and which ACLs are missing.",
        description = {
            "It changes nothing, and the application may run. The exit code is 1 if the application cannot run."
        })
final class CheckCommand implements Callable<Integer> {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Option(
            names = "--input-topics",
            paramLabel = "TOPIC",
            split = ",",
            description = "Its inputs, if it has not recorded them yet.")
    Set<String> inputs = new TreeSet<>();

    @Option(names = "--output-topics", paramLabel = "TOPIC", split = ",", description = "Its outputs, likewise.")
    Set<String> outputs = new TreeSet<>();

    private final PrintStream out;

    CheckCommand(StandardStreams streams) {
        this.out = streams.out();
    }

    @Override
    public Integer call() {
        List<ClusterCheck.Result> results = new ArrayList<>();
        ApplicationOptions.explaining(() -> {
            var settings = new StreamsConfig(application.settings(Optional.empty()));
            settings.checkApplicationId();
            try (ApplicationLog target = ApplicationLog.target(
                    settings.getString(StreamsConfig.APPLICATION_ID_CONFIG), application.log.open())) {
                target.noteOnRole().ifPresent(out::println);
                var check = new ClusterCheck(target, settings, inputs, outputs);
                results.addAll(check.ofProcessing());
                results.addAll(check.ofCommands());
            }
        });
        results.forEach(this::print);
        List<String> grants = results.stream()
                .flatMap(result -> result.missing().stream())
                .map(CheckCommand::argumentsOf)
                .distinct()
                .toList();
        if (!grants.isEmpty()) {
            out.println();
            out.println("To grant a missing ACL, run kafka-acls.sh --add --allow-principal User:NAME with:");
            grants.forEach(grant -> out.println("  " + grant));
        }
        return results.getFirst().isRefused() ? 1 : 0;
    }

    private void print(ClusterCheck.Result result) {
        out.println(result.purpose() + ": "
                + (result.isRefused() ? "refused" : result.unknown().isEmpty() ? "works" : "may work"));
        result.missing().forEach(acl -> out.println("  missing: " + acl));
        result.findings().forEach(finding -> out.println("  " + finding));
        result.unknown().forEach(unknown -> out.println("  unknown: " + unknown));
    }

    private static String argumentsOf(Preflight.Acl acl) {
        return "--operation "
                + CaseFormat.UPPER_UNDERSCORE.to(
                        CaseFormat.UPPER_CAMEL, acl.operation().name()) + " --"
                + CaseFormat.UPPER_UNDERSCORE.to(
                        CaseFormat.LOWER_HYPHEN, acl.type().name()) + " '"
                + acl.name().replace("'", "'\\''") + "'"
                + (acl.isPrefix() ? " --resource-pattern-type prefixed" : "");
    }
}
