package io.streamwright.harness.chaos;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.harness.broker.KafkaLauncher;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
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
    private static final long QUIET_MS = 10_000;

    /** The same for a second attempt. On a busy machine the first can end before the consumer has joined its group. */
    private static final long PATIENT_QUIET_MS = 60_000;
    /** Written as {@code \x09} where it is part of a key or value. */
    private static final String SEPARATOR = "\t";

    private static final int HEX = 16;

    private final String address;
    private final CommittedRecords ownReader;
    private final Path directory;
    private final Map<String, Process> processes = new HashMap<>();

    private ConsoleConsumers(String address, CommittedRecords ownReader, Path directory) {
        this.address = address;
        this.ownReader = ownReader;
        this.directory = directory;
    }

    /**
     * Starts one consumer per topic, with its output and log files in {@code directory}.
     *
     * @param ownReader only tells whether a consumer has ended early
     */
    static ConsoleConsumers start(String address, CommittedRecords ownReader, List<String> topics, Path directory)
            throws IOException {
        ConsoleConsumers started = new ConsoleConsumers(address, ownReader, directory);
        for (String topic : topics) {
            started.launch(topic, QUIET_MS);
        }
        return started;
    }

    private Process launch(String topic, long quietMs) throws IOException {
        ProcessBuilder process = KafkaLauncher.process(
                MAIN_CLASS,
                List.of(
                        "--bootstrap-server=" + address,
                        "--topic=" + topic,
                        "--from-beginning",
                        "--isolation-level=read_committed",
                        "--timeout-ms=" + quietMs,
                        "--formatter-property=print.key=true",
                        "--formatter-property=key.separator=" + SEPARATOR,
                        "--formatter-property=key.deserializer=" + BytesDeserializer.class.getName(),
                        "--formatter-property=value.deserializer=" + BytesDeserializer.class.getName()));
        process.redirectOutput(file(topic, ".txt").toFile());
        process.redirectError(file(topic, ".log").toFile());
        Process started = process.start();
        processes.put(topic, started);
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
        var expected = new AtomicLong();
        ownReader.read(topic, (key, value) -> expected.incrementAndGet());
        if (!hasProcessed(topic, expected.get())) {
            exitCode = launch(topic, PATIENT_QUIET_MS).waitFor();
        }
        long records = 0;
        try (BufferedReader lines = Files.newBufferedReader(file(topic, ".txt"), US_ASCII)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int end = line.indexOf(SEPARATOR);
                reading.accept(bytes(line.substring(0, end)), bytes(line.substring(end + SEPARATOR.length())));
                records++;
            }
        }
        if (exitCode != 0 || !hasProcessed(topic, records)) {
            throw new IllegalStateException("the console consumer of topic " + topic + " failed after " + records
                    + " records, with exit code " + exitCode + "; its log is " + file(topic, ".log"));
        }
    }

    private boolean hasProcessed(String topic, long records) throws IOException {
        return Files.readString(file(topic, ".log")).contains("Processed a total of " + records + " messages");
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
