package io.streamwright.examples.deadletters;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.Console;
import io.streamwright.examples.FileJob;
import io.streamwright.examples.LineFile;
import io.streamwright.examples.Topics;
import io.streamwright.examples.quakes.Quake;
import io.streamwright.examples.quakes.QuakeLines;
import io.streamwright.log.LogClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import picocli.CommandLine.Command;

/** Processes a file of earthquakes, sending malformed lines to a dead letter topic. */
@Command(
        name = "dead-letters",
        header = "Sends malformed lines to a dead letter topic and processes the rest.",
        description = """
                Copies a file of earthquakes to the topic 'quake-lines'. Lines that are malformed or out of range go to
                'quake-dead-letters' with their offset and the cause, in the same transaction as the results on 'quakes'
                and 'strongest-quakes'. The exit code is 1 if a line is lost or duplicated. See docs/errors/errors.md.
                A second run reads only the rows that were appended to the file, even if the first was killed.
                """)
public final class DeadLettersJob extends FileJob {

    private static final int TOP = 5;
    private static final int MAX_SHOWN = 20;
    private static final int LINE_WIDTH = 60;

    public DeadLettersJob(Console console) {
        super(console, QuakeTopology.APPLICATION_ID, "earthquakes.csv");
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        // The report lists the dropped records.
        Launcher.quiet("errors", "error");
        Launcher.quiet("task.fault", "error");
        LineFile raw = input.readLines();
        LineFile file = new LineFile(raw.path(), new QuakeLines().convertLeniently(raw.lines()));
        return process(file, "lines", _ -> null, QuakeTopology.topology(), QuakeTopology.TOPICS);
    }

    @Override
    protected Properties configured(Properties settings) {
        return QuakeTopology.with(settings);
    }

    @Override
    protected boolean report(LogClient log) {
        List<DeadLetter> deadLetters = DeadLetter.readAll(log, QuakeTopology.DEAD_LETTERS);
        console.printLine("");
        console.printLine("dead letters:");
        deadLetters.stream()
                .limit(MAX_SHOWN)
                .forEach(deadLetter -> console.printLine(
                        "  %s  %s%n      %s", deadLetter.source(), deadLetter.reason(), shortened(deadLetter.line())));
        if (deadLetters.size() > MAX_SHOWN) {
            console.printLine("  and %,d more", deadLetters.size() - MAX_SHOWN);
        }
        console.printLine("");
        console.printLine("the strongest earthquakes:");
        Topics.lastValues(log, QuakeTopology.STRONGEST, Serdes.String(), Serdes.Double()).entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(TOP)
                .forEach(quake -> console.printLine("  %4.1f  %s", quake.getValue(), quake.getKey()));
        console.printLine("");
        return isComplete(log, deadLetters);
    }

    private static String shortened(String line) {
        if (line.isBlank()) {
            return "(an empty line)";
        }
        return line.length() <= LINE_WIDTH ? line : line.substring(0, LINE_WIDTH) + " ...";
    }

    /** Checks that headers, quakes and dead letters add up to the input, with no duplicate dead letters. */
    private boolean isComplete(LogClient log, List<DeadLetter> deadLetters) {
        List<String> lines = values(log, QuakeTopology.LINES);
        long headers = lines.stream().filter(Quake::isHeader).count();
        long quakes = values(log, QuakeTopology.QUAKES).size();
        Set<String> sources = new HashSet<>();
        deadLetters.forEach(deadLetter -> sources.add(deadLetter.source()));
        boolean complete =
                lines.size() == headers + quakes + deadLetters.size() && sources.size() == deadLetters.size();
        console.printLine(
                "%s %,d lines: %,d processed, %,d dead letters, header lines: %,d",
                complete ? "ok:" : "FAILED:", lines.size(), quakes, deadLetters.size(), headers);
        return complete;
    }

    private static List<String> values(LogClient log, String topic) {
        List<String> values = new ArrayList<>();
        Topics.forEach(log, topic, Serdes.String(), Serdes.String(), record -> values.add(record.value()));
        return values;
    }
}
