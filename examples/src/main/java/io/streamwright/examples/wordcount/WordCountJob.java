package io.streamwright.examples.wordcount;

import io.streamwright.StreamsConfig;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.Progress;
import io.streamwright.examples.StopSignal;
import io.streamwright.examples.WatchedApp;
import io.streamwright.log.LogClient;
import io.streamwright.runtime.AppProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts the words of text files. */
@Command(
        name = "word-count",
        header = "Counts the words of text files and prints the most frequent ones.",
        description = """
                A word is a run of letters of any alphabet, in lower case. Lines go to the topic 'lines', and counts to
                'counts'. Counts accumulate in the data directory: a second run adds new files and appended lines.
                Each line of a file is counted exactly once, even if the job is killed.
                """)
public final class WordCountJob extends Job {
    private static final int TOP = 20;

    @Mixin
    InputFiles input = new InputFiles();

    @Option(names = "--follow", description = "Keep counting the lines that 'produce' writes, until Ctrl-C.")
    boolean follow;

    @Mixin
    AppOptions options = new AppOptions();

    public WordCountJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        List<Path> files = follow ? input.given() : input.givenOrDefault(console);
        int workers = options.workers();
        Progress progress = options.progress(console);
        DataDirectory data = options.dataDirectory(console, "word-count");
        try (Inspection inspection = options.inspection(console);
                LogClient log = data.openLog("word-count")) {
            int partitions = options.createTopics(log, WordCountTopology.TOPICS);
            if (follow) {
                follow(log, files, data, progress, inspection);
                return true;
            }
            console.printLine("counting the words of %s with %d workers", describe(files), workers);
            long wordsBefore = WordCounts.read(log, WordCountTopology.COUNTS).total();
            Run run = count(log, files, settings(data, workers), progress, inspection);
            WordCounts counts = WordCounts.read(log, WordCountTopology.COUNTS);
            report(run, counts, wordsBefore, files);
            console.printLine(
                    "topics: %s (%d partitions each) in %s",
                    String.join(", ", WordCountTopology.TOPICS), partitions, data.logAddress());
        }
        return true;
    }

    private static String describe(List<Path> files) {
        return files.equals(List.of(InputFiles.STANDARD_INPUT))
                ? "standard input"
                : String.format(Locale.ROOT, "%d file(s), %,d bytes,", files.size(), sizeBytes(files));
    }

    private static long sizeBytes(List<Path> files) {
        return files.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private void follow(LogClient log, List<Path> files, DataDirectory data, Progress progress, Inspection inspection)
            throws IOException, InterruptedException {
        try (StopSignal stop = StopSignal.ofProcess();
                WatchedApp app = WatchedApp.start(
                        WordCountTopology.topology(),
                        data.settings(WordCountTopology.APPLICATION_ID, options.workers()),
                        progress,
                        inspection)) {
            load(log, files, app);
            console.printLine("counting topic 'lines' into 'counts' at %s, until stopped", data.logAddress());
            while (!stop.await(progress.interval())) {
                app.throwFailure();
            }
        }
    }

    private static Properties settings(DataDirectory data, long workers) {
        Properties settings = data.settings(WordCountTopology.APPLICATION_ID, workers);
        // Longer transactions combine more updates per word, which reduces changelog and output records.
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 500);
        return settings;
    }

    private Run count(LogClient log, List<Path> files, Properties settings, Progress progress, Inspection inspection)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        try (WatchedApp app = WatchedApp.start(WordCountTopology.topology(), settings, progress, inspection)) {
            long lines = load(log, files, app);
            app.finish("counting");
            Run run = new Run(lines, (System.nanoTime() - start) / 1e9, app.last());
            app.stayForInspection();
            return run;
        }
    }

    /** Copies the inputs to the topic, and returns the number of new lines. */
    private long load(LogClient log, List<Path> files, WatchedApp app) throws IOException {
        LineLoader loader = new LineLoader(log, WordCountTopology.LINES, () -> app.updateProgress("loading"));
        for (Path file : files) {
            if (file.equals(InputFiles.STANDARD_INPUT)) {
                loader.load(file, console.streams().in());
            } else if (Files.isRegularFile(file)) {
                loader.load(file);
            } else {
                loader.load(file, Files.newInputStream(file));
            }
        }
        return loader.lines();
    }

    private void report(Run run, WordCounts counts, long wordsBefore, List<Path> files) {
        long newWords = counts.total() - wordsBefore;
        counts.top(TOP).forEach(entry -> console.printLine("%7d %s", entry.getValue(), entry.getKey()));
        if (run.lines == 0 && newWords == 0) {
            console.printLine(
                    sizeBytes(files) == 0
                            ? "the input is empty"
                            : "nothing new: all lines of these files were counted before");
        } else {
            console.printLine(
                    "%,d new lines, %,d new words in %.1f s%s, %,d transactions, %,d aborted",
                    run.lines,
                    newWords,
                    run.seconds,
                    Progress.rate(newWords, "words", run.seconds),
                    run.progress.transactions(),
                    run.progress.aborts());
        }
        console.printLine(
                "%,d words in total, %,d distinct",
                counts.total(), counts.byWord().size());
        if (wordsBefore > 0) {
            console.printLine(
                    "%,d of these words are from earlier runs; use another --data to start from zero", wordsBefore);
        }
    }

    private record Run(long lines, double seconds, AppProgress progress) {}
}
