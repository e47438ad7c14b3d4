package io.streamwright.examples.chaos;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.streamwright.examples.broker.KafkaLauncher;
import io.streamwright.examples.ledger.CommittedRecords;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.serialization.BytesDeserializer;

/**
 * Reads committed records with {@code kafka-console-consumer}, so that the audit does not rely on this library's
 * reader. Topics are read concurrently, one process each.
 *
 * <p>Confined to the auditing thread.
 */
final class ConsoleConsumers implements CommittedRecords, AutoCloseable {
    private static final String MAIN_CLASS = "org.apache.kafka.tools.consumer.ConsoleConsumer";
    /** A topic counts as fully read after this long without a record. */
    private static final String QUIET_MS = "10000";
    /** Written as {@code \x09} where it is part of a key or value. */
    private static final String SEPARATOR = "\t";

    private static final int HEX = 16;

    private final Path directory;
    private final Map<String, Process> processes = new HashMap<>();

    private ConsoleConsumers(Path directory) {
        this.directory = directory;
    }

    /** Starts one consumer per topic, with its output and log files in {@code directory}. */
    static ConsoleConsumers start(String address, List<String> topics, Path directory) throws IOException {
        ConsoleConsumers started = new ConsoleConsumers(directory);
        for (String topic : topics) {
            ProcessBuilder process = KafkaLauncher.process(
                    MAIN_CLASS,
                    List.of(
                            "--bootstrap-server=" + address,
                            "--topic=" + topic,
                            "--from-beginning",
                            "--isolation-level=read_committed",
                            "--timeout-ms=" + QUIET_MS,
                            "--formatter-property=print.key=true",
                            "--formatter-property=key.separator=" + SEPARATOR,
                            "--formatter-property=key.deserializer=" + BytesDeserializer.class.getName(),
                            "--formatter-property=value.deserializer=" + BytesDeserializer.class.getName()));
            process.redirectOutput(started.file(topic, ".txt").toFile());
            process.redirectError(started.file(topic, ".log").toFile());
            started.processes.put(topic, process.start());
        }
        return started;
    }

    private Path file(String topic, String ending) {
        return directory.resolve("console-consumer-" + topic + ending);
    }

    @Override
    public void read(String topic, BiConsumer<byte[], byte[]> reading) throws IOException, InterruptedException {
        Process process = processes.get(topic);
        if (process == null) {
            throw new IllegalArgumentException("no consumer reads topic " + topic);
        }
        int exitCode = process.waitFor();
        long records = 0;
        try (BufferedReader lines = Files.newBufferedReader(file(topic, ".txt"), US_ASCII)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int end = line.indexOf(SEPARATOR);
                reading.accept(bytes(line.substring(0, end)), bytes(line.substring(end + SEPARATOR.length())));
                records++;
            }
        }
        String total = "Processed a total of " + records + " messages";
        if (exitCode != 0 || !Files.readString(file(topic, ".log")).contains(total)) {
            throw new IllegalStateException("the console consumer of topic " + topic + " failed after " + records
                    + " records, with exit code " + exitCode + "; its log is " + file(topic, ".log"));
        }
    }

    /** Reads what {@code Bytes.toString()} writes: printable characters, and the others as {@code \xHH}. */
    static byte[] bytes(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int index = 0;
        while (index < text.length()) {
            if (text.charAt(index) == '\\') {
                bytes.write(Integer.parseInt(text, index + 2, index + 4, HEX));
                index += 4;
            } else {
                bytes.write(text.charAt(index++));
            }
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
    }
}
