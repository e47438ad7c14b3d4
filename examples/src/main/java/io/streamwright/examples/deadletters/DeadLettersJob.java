package io.streamwright.examples.deadletters;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.CsvFileOption;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.LineFile;
import io.streamwright.examples.Progress;
import io.streamwright.examples.WatchedApp;
import io.streamwright.examples.quakes.Quake;
import io.streamwright.examples.quakes.QuakeLines;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.DoubleDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Processes a file of earthquakes, sending malformed lines to a dead letter topic. */
@Command(
        name = "dead-letters",
        header = "Sends malformed lines to a dead letter topic and processes the rest.",
        description = """
                Copies a file of earthquakes to the topic 'quake-lines'. Lines that are malformed or out of range go to
                'quake-dead-letters' with their offset and the cause, in the same transaction as the results on 'quakes'
                and 'strongest-quakes'. The exit code is 1 if a line is lost or duplicated. See docs/errors.md.
                A second run reads only the rows that were appended to the file, even if the first was killed.
                """)
public final class DeadLettersJob extends Job {

    private static final int TOP = 5;
    private static final int MAX_SHOWN = 20;
    private static final int LINE_WIDTH = 60;

    @Mixin
    CsvFileOption input = new CsvFileOption(console, "earthquakes.csv");

    @Mixin
    AppOptions options = new AppOptions();

    public DeadLettersJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        // The report lists the dropped records.
        Launcher.quiet("errors", "error");
        Launcher.quiet("task.fault", "error");
        LineFile raw = input.readLines();
        LineFile file = new LineFile(raw.path(), new QuakeLines().convertLeniently(raw.lines()));
        int workers = options.workers();
        Progress progress = options.progress(console);
        DataDirectory data = options.dataDirectory(console, "dead-letters");
        try (Inspection inspection = options.inspection(console);
                LogClient log = data.openLog("dead-letters")) {
            int partitions = options.createTopics(log, QuakeTopology.TOPICS);
            int lines;
            try (WatchedApp app = WatchedApp.start(
                    QuakeTopology.topology(),
                    QuakeTopology.with(data.settings(QuakeTopology.APPLICATION_ID, workers)),
                    progress,
                    inspection)) {
                lines = file.copyTo(log, QuakeTopology.LINES, line -> null);
                app.finish("reading");
                app.stayForInspection();
            }
            console.printLine(
                    "%s: %,d lines, %,d of them new", file.path(), file.lines().size(), lines);
            boolean right = report(log);
            console.printLine(
                    "topics: %s (%d partitions each) in %s",
                    String.join(", ", QuakeTopology.TOPICS), partitions, data.logAddress());
            return right;
        }
    }

    private boolean report(LogClient log) {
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
        strongest(log).entrySet().stream()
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

    private static Map<String, Double> strongest(LogClient log) {
        Map<String, Double> strongest = new HashMap<>();
        try (TopicReader<String, Double> reader =
                TopicReader.open(log, QuakeTopology.STRONGEST, new StringDeserializer(), new DoubleDeserializer())) {
            for (ConsumerRecord<String, Double> record : reader.readAll()) {
                strongest.put(record.key(), record.value());
            }
        }
        return strongest;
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
        try (TopicReader<String, String> reader =
                TopicReader.open(log, topic, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
