package io.streamwright.benchmarks.features;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.cli.Streamwright;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.TopicReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** Copies between a topic and a text file, with the command line or with a plain client. A line has a key, a tab and a value. */
final class Commands {
    private static final String SEPARATOR = "\t";

    private Commands() {}

    /** Returns a program that times a copy from a file to the output topic. */
    static Row.Timed producing(Copy copy) {
        return (cell, stopwatch, results) -> {
            Path file = Files.write(
                    cell.directory().resolve("input.txt"),
                    Lists.transform(cell.backlog().events(), event -> event.key() + SEPARATOR + event.value()));
            stopwatch.start();
            copy.run(cell, file);
            Cost cost = stopwatch.elapsed();
            try (var output = TopicReader.open(
                    cell.address(), cell.outputTopic(), new LongDeserializer(), new LongDeserializer())) {
                output.readAll().forEach(record -> results.put(record.key(), record.value()));
            }
            return cost;
        };
    }

    /** Returns a program that times a copy from the input topic to a file. */
    static Row.Timed consuming(Copy copy) {
        return (cell, stopwatch, results) -> {
            Path file = cell.directory().resolve("output.txt");
            stopwatch.start();
            copy.run(cell, file);
            Cost cost = stopwatch.elapsed();
            Files.readAllLines(file).forEach(line -> results.put(keyOf(line), valueOf(line)));
            return cost;
        };
    }

    static void produce(Cell cell, Path file) {
        run(cell, System.out, "produce", cell.outputTopic(), file.toString(), "--key-separator", SEPARATOR, "--quiet");
    }

    static void producePlainly(Cell cell, Path file) throws IOException {
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cell.address()), new LongSerializer(), new LongSerializer());
                Stream<String> lines = Files.lines(file)) {
            lines.forEach(line -> {
                var _ = producer.send(new ProducerRecord<>(
                        cell.outputTopic(), keyOf(line), valueOf(line))); // a failed send fails the check
            });
        }
    }

    static void consume(Cell cell, Path file) throws IOException {
        try (PrintStream out = open(file)) {
            run(cell, out, "consume", cell.inputTopics().getFirst());
        }
    }

    static void consumePlainly(Cell cell, Path file) throws IOException {
        try (PrintStream out = open(file);
                var input = new PlainReader(cell, cell.inputTopics().getFirst())) {
            while (input.hasMore()) {
                input.poll().forEach(record -> out.println(record.key() + SEPARATOR + record.value()));
            }
        }
    }

    private static void run(Cell cell, PrintStream out, String... command) {
        String[] arguments = Stream.concat(
                        Stream.of(command),
                        Stream.of("-b", cell.address(), "--key-type", "long", "--value-type", "long"))
                .toArray(String[]::new);
        int exitCode = Streamwright.run(new StandardStreams(InputStream.nullInputStream(), out, System.err), arguments);
        verify(exitCode == 0, "%s has ended with exit code %s", command[0], exitCode);
    }

    private static PrintStream open(Path file) throws IOException {
        return new PrintStream(new BufferedOutputStream(Files.newOutputStream(file)), false, UTF_8);
    }

    private static long keyOf(String line) {
        return Long.parseLong(line, 0, line.indexOf(SEPARATOR), 10);
    }

    private static long valueOf(String line) {
        return Long.parseLong(line, line.indexOf(SEPARATOR) + 1, line.length(), 10);
    }

    /** One way to copy. */
    interface Copy {
        void run(Cell cell, Path file) throws IOException;
    }
}
