package io.streamwright.harness.chaos;

import io.streamwright.cli.launch.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Fetches brokers of other versions than the one that the harness was built with. */
final class KafkaReleases {
    private KafkaReleases() {}

    /**
     * Returns the class path of a release of Kafka, which Maven fetches the first time.
     *
     * @param home the project's directory
     * @throws UsageException if Maven cannot fetch that version
     */
    static String classPath(String version, Path home) throws IOException, InterruptedException {
        if (!version.matches("[0-9]+(\\.[0-9]+){2}")) {
            throw new UsageException("'" + version + "' is not a version of Kafka, such as 3.9.2");
        }
        Path harness = home.resolve("streams-runtime/harness");
        Path written = Files.createDirectories(harness.resolve("target")).resolve("broker-" + version + ".classpath");
        if (!Files.exists(written)) {
            Path log = written.resolveSibling("broker-" + version + ".log");
            Process maven = new ProcessBuilder(
                            "mvn",
                            "--batch-mode",
                            "-Dkafka.broker.version=" + version,
                            "-Dkafka.broker.file=" + written,
                            "antrun:run@write-broker-class-path")
                    .directory(harness.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            if (maven.waitFor() != 0) {
                throw new UsageException("Maven could not fetch Kafka " + version + "; its messages are in " + log);
            }
        }
        return Files.readString(written);
    }
}
