package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.LocalBroker;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** The broker, topics and directories that trials run on. Owned by the driver's main thread. */
final class Testbed implements AutoCloseable {

    private final Path directory;
    private final List<String> jvmOptions;
    private final Map<String, String> overrides;
    private final int seconds;
    private final int sustainedSeconds;
    private final Map<Input, String> loadedTopics = new HashMap<>();
    private final Thread cleanUpAtExit = new Thread(this::cleanUp, "clean-up");
    private @Nullable LocalBroker broker;
    private int trials;

    /** Takes over a directory, which is deleted at the end, also after Ctrl-C. */
    Testbed(Path directory, List<String> jvmOptions, Map<String, String> overrides, int seconds, int sustainedSeconds) {
        this.directory = directory;
        this.jvmOptions = jvmOptions;
        this.overrides = overrides;
        this.seconds = seconds;
        this.sustainedSeconds = sustainedSeconds;
        Runtime.getRuntime().addShutdownHook(cleanUpAtExit);
    }

    Map<String, String> overrides() {
        return overrides;
    }

    Path newDirectory(String name) throws IOException {
        return Files.createTempDirectory(directory, name);
    }

    int seconds() {
        return seconds;
    }

    int sustainedSeconds() {
        return sustainedSeconds;
    }

    /** Runs a {@link BrokerWarmUp}, and returns the number of its transactions. */
    int warmUpBroker() throws IOException, InterruptedException {
        String topic = "warm-up";
        try (LogClient log = Logs.open(broker().address(), Map.of())) {
            log.topics().create(new TopicSpec(topic, BrokerWarmUp.PARTITIONS, Map.of()));
            int transactions = BrokerWarmUp.run(broker().address(), topic);
            log.topics().delete(topic);
            return transactions;
        }
    }

    /** Creates the topics of a trial and loads its backlog, unless the broker has it already. */
    Trial prepare(Engine engine, Trial.Mode mode, Input input, Map<String, String> workloadSettings)
            throws IOException, InterruptedException {
        trials++;
        String id = "trial" + trials;
        Path home = Files.createDirectory(directory.resolve(id));
        Map<String, String> settings = new HashMap<>(workloadSettings);
        settings.putAll(overrides);
        boolean shared = mode.hasBacklog() && !engine.isEmbedded();
        String topic = shared ? loadedTopics.getOrDefault(input.content(), "input" + trials) : id + "-input";
        String address = engine.isEmbedded() ? "embedded:" + home.resolve("log") : broker().address();
        Trial trial = new Trial(
                id,
                engine,
                mode,
                input,
                address,
                topic,
                home,
                engine.isEmbedded() ? 0 : broker().pid(),
                settings,
                mode == Trial.Mode.SUSTAINED || mode == Trial.Mode.FAILING ? sustainedSeconds : seconds);
        try (LogClient log = Logs.open(address, EngineSettings.TUNED_PRODUCER)) {
            Consumer<String> create = name -> log.topics().create(new TopicSpec(name, input.partitions(), Map.of()));
            create.accept(trial.outputTopic());
            if (mode == Trial.Mode.REHEARSED) {
                create.accept(trial.rehearsal().outputTopic());
            }
            if (mode == Trial.Mode.FAILING) {
                create.accept(trial.copyTopic());
            }
            if (engine == Engine.PLAIN_CLIENTS) {
                create.accept(trial.plainRepartitionTopic());
                create.accept(trial.plainChangelogTopic());
            }
            if (!loadedTopics.containsValue(topic)) {
                create.accept(topic);
                if (mode.hasBacklog()) {
                    create.accept(trial.secondInputTopic());
                    create.accept(trial.thirdInputTopic());
                    try (TopicWriter<byte[], byte[]> first = openWriter(log, topic);
                            TopicWriter<byte[], byte[]> second = openWriter(log, trial.secondInputTopic());
                            TopicWriter<byte[], byte[]> third = openWriter(log, trial.thirdInputTopic())) {
                        input.dataset().generate(first::write, second::write);
                        input.dataset().generateThird(third::write);
                    }
                }
            }
        }
        if (shared) {
            loadedTopics.put(input.content(), topic);
        }
        return trial;
    }

    /** Returns the settings of a new application that runs in this process, on an engine's log. */
    Properties newApplication(Engine engine) throws IOException, InterruptedException {
        String id = "trial" + ++trials;
        Path home = Files.createDirectory(directory.resolve(id));
        Properties settings = new Properties();
        settings.put("application.id", id);
        settings.put("bootstrap.servers", engine.isEmbedded() ? "embedded:" + home.resolve("log") : broker().address());
        settings.put("state.dir", home.resolve("state").toString());
        settings.putAll(overrides);
        return settings;
    }

    private static TopicWriter<byte[], byte[]> openWriter(LogClient log, String topic) {
        return TopicWriter.open(log, topic, new ByteArraySerializer(), new ByteArraySerializer(), topic + "-loader");
    }

    /** Returns the broker, which the first call starts. */
    LocalBroker broker() throws IOException, InterruptedException {
        if (broker == null) {
            broker = LocalBroker.start(
                    directory.resolve("broker"),
                    FreePorts.next(),
                    List.of("-Xms1g", "-Xmx1g"),
                    Map.of("log.segment.delete.delay.ms", "0", "log.initial.task.delay.ms", "0"));
        }
        return broker;
    }

    TrialProcess launch(Trial trial) throws IOException {
        return launch(List.of(trial));
    }

    TrialProcess launch(List<Trial> inOneJvm) throws IOException {
        return new TrialProcess(inOneJvm, jvmOptions);
    }

    /** Starts a JVM that runs a main class with the class path of an engine. */
    TrialProcess launch(Engine engine, Class<?> main, List<String> arguments) throws IOException {
        return new TrialProcess(engine, newDirectory("jvm"), jvmOptions, main, arguments);
    }

    /** Checks that the committed output is correct and accounts for at least this many steps. */
    void check(Trial trial, long steps) {
        check(trial, trial.input().dataset(), steps);
    }

    void check(Trial trial, Dataset processed, long steps) {
        try (TopicReader<byte[], byte[]> output = trial.openOutput()) {
            long committed = processed.check(output.readAll());
            verify(committed >= steps, "the output accounts for only %s of %s steps", committed, steps);
        } catch (OutOfMemoryError e) {
            throw new IllegalStateException(
                    "checking the output needs more heap than the benchmark's own process has; lower --scale, or raise -Xmx in STREAMWRIGHT_JAVA_OPTIONS",
                    e);
        }
    }

    /** Deletes everything that a trial wrote. */
    void discard(Trial trial) throws IOException {
        if (!trial.engine().isEmbedded()) {
            try (LogClient log = Logs.open(trial.address(), Map.of())) {
                log.topics().names().stream()
                        .filter(topic -> topic.startsWith(trial.id() + "-"))
                        .forEach(log.topics()::delete);
            }
        }
        MoreFiles.deleteRecursively(trial.directory(), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(cleanUpAtExit);
        cleanUp();
    }

    private void cleanUp() {
        ProcessHandle.current().children().forEach(child -> {
            child.destroyForcibly();
            child.onExit().join();
        });
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
