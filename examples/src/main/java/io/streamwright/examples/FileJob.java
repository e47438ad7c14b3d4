package io.streamwright.examples;

import io.streamwright.Topology;
import io.streamwright.log.LogClient;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A job that passes the new lines of a CSV file through a topology, and then reports on its output. */
public abstract class FileJob extends Job {
    private final String applicationId;

    @Mixin
    protected CsvFileOption input;

    @Mixin
    AppOptions options = new AppOptions();

    protected FileJob(Console console, String applicationId, String sampleName) {
        super(console);
        this.applicationId = applicationId;
        this.input = new CsvFileOption(console, sampleName);
    }

    /**
     * Runs the job, and returns whether the results are right.
     *
     * @param unit what the summary calls the lines
     * @param topics the topics to create, of which the first gets the lines
     */
    protected boolean process(
            LineFile file, String unit, Function<String, @Nullable String> key, Topology topology, List<String> topics)
            throws InterruptedException {
        Progress progress = options.progress(console);
        DataDirectory data = options.dataDirectory(console, applicationId);
        Properties settings = configured(data.settings(applicationId, options.workers()));
        try (Inspection inspection = options.inspection(console);
                LogClient log = data.openLog(applicationId)) {
            int partitions = options.createTopics(log, topics);
            int lines;
            try (WatchedApp app = WatchedApp.start(topology, settings, progress, inspection)) {
                lines = file.copyTo(log, topics.getFirst(), key);
                app.finish("reading");
                app.stayForInspection();
            }
            console.printLine(
                    "%s: %,d %s, %,d of them new", file.path(), file.lines().size(), unit, lines);
            boolean isRight = report(log);
            console.printLine(
                    "topics: %s (%d partitions each) in %s", String.join(", ", topics), partitions, data.logAddress());
            return isRight;
        }
    }

    /** Adds the job's own settings. */
    protected Properties configured(Properties settings) {
        return settings;
    }

    /** Prints the results, and returns whether they are right. */
    protected abstract boolean report(LogClient log);
}
