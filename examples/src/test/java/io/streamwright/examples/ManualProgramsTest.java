package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicReader;
import io.streamwright.testing.TopologyTestDriver;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the programs that the manual shows, so that they stay true. */
@Timeout(120)
@Tag("slow")
final class ManualProgramsTest {
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^ *```java\\n(.*?)^ *```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern CLASS_NAME = Pattern.compile("^(?:public )?class (\\w+)", Pattern.MULTILINE);
    private static final Pattern IMPORT = Pattern.compile("^import .*$", Pattern.MULTILINE);

    /** The code of these pages is compiled and run as the runtime's recipes, which leaves only their imports. */
    private static final Set<String> RECIPE_PAGES =
            Set.of("errors.md", "error-recipes.md", "testing.md", "dsl.md", "calls.md", "processors.md");

    private static final String IMPLIED_IMPORTS = """
            import static io.streamwright.errors.ErrorCategory.*;
            import static io.streamwright.errors.TransactionErrorResponse.*;
            import io.streamwright.*;
            import io.streamwright.errors.CategoryTransactionErrorHandler;
            import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
            import io.streamwright.json.*;
            import io.streamwright.kstream.*;
            import io.streamwright.micrometer.*;
            import io.streamwright.processor.TaskId;
            import io.streamwright.processor.api.ProcessorContext;
            import io.streamwright.processor.assignment.*;
            import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
            import io.streamwright.query.*;
            import io.streamwright.runtime.*;
            import io.streamwright.savepoint.*;
            import io.streamwright.state.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import org.apache.kafka.common.metrics.Sensor;
            import org.apache.kafka.common.serialization.*;
            """;

    /** Surrounds a snippet of statements with the names that it may take for granted. */
    private static final String SNIPPET = """
            class Snippet%d {
                record Order(long placedAtMs) {}
                record Sale(int units) {}
                record Total(long cents) {}
                StreamsBuilder builder;
                StreamsApp app;
                Properties settings;
                ProcessorContext<String, String> context;
                Serde<Order> orderSerde;
                KStream<String, Sale> sales;
                KTable<String, Total> totals;
                javax.sql.DataSource dataSource;
                io.micrometer.core.instrument.MeterRegistry registry;

                void run() throws Exception {
            %s
                }
            }
            """;

    @TempDir
    Path directory;

    @Test
    void wordCount_countsTheWordsOfItsExample() throws Exception {
        // given
        compile(blocks(Path.of("../docs/develop/topics.md")));
        String address = "embedded:" + directory.resolve("data");

        // when
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            Class<?> program = loader.loadClass("WordCount");
            Method main = program.getDeclaredMethod("main", String[].class);
            main.setAccessible(true);
            main.invoke(program.getConstructor().newInstance(), (Object) new String[] {address});
        }

        // then
        assertThat(counts(address)).isEqualTo(Map.of("to", 2L, "be", 2L, "or", 1L, "not", 1L));
    }

    @Test
    void everyJavaBlock_compiles() throws IOException {
        List<String> sources = new ArrayList<>();
        for (Path page : pages()) {
            String imports = IMPLIED_IMPORTS;
            for (String block : blocks(page)) {
                if (IMPORT.matcher(block).replaceAll("").isBlank()) {
                    imports += block;
                    sources.add(imports + SNIPPET.formatted(sources.size(), ""));
                } else if (IMPORT.matcher(block).find()) {
                    sources.add(block);
                } else if (!RECIPE_PAGES.contains(page.getFileName().toString())) {
                    boolean isClass = CLASS_NAME.matcher(block).find();
                    sources.add(imports + (isClass ? block : SNIPPET.formatted(sources.size(), block)));
                }
            }
        }

        compile(sources);
    }

    @Test
    void ordersOfTheTimeExample_giveTheOutputInItsTable() throws IOException {
        List<String[]> rows = Files.readAllLines(Path.of("../docs/develop/time.md")).stream()
                .filter(line -> line.startsWith("| 12:"))
                .map(line -> line.split(" *\\| *", -1))
                .toList();
        assertThat(rows).isNotEmpty();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofSeconds(10)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream()
                .to("counts");

        try (var driver = new TopologyTestDriver(builder.build())) {
            var orders = driver.createInputTopic("orders", new StringSerializer(), new StringSerializer());
            var counts = driver.createOutputTopic("counts", new StringDeserializer(), new LongDeserializer());
            for (String[] row : rows) {
                orders.pipeInput("ann", "book", Instant.parse("2026-01-01T" + row[1] + "Z"));

                assertThat(counts.readValuesToList()).as(row[1]).hasToString("[" + row[4] + "]");
            }
        }
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            return Stream.concat(Stream.of(Path.of("../README.md")), files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    private static List<String> blocks(Path page) throws IOException {
        return JAVA_BLOCK
                .matcher(Files.readString(page, UTF_8))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private void compile(List<String> sources) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (String source : sources) {
            String name = CLASS_NAME
                    .matcher(source)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            paths.add(Files.writeString(directory.resolve(name + ".java"), source, UTF_8));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        List<String> options =
                List.of("-proc:none", "-d", directory.toString(), "-classpath", System.getProperty("java.class.path"));
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            boolean compiled = compiler.getTask(
                            complaints, files, null, options, null, files.getJavaFileObjectsFromPaths(paths))
                    .call();
            assertThat(compiled).as("%s", complaints).isTrue();
        }
    }

    private static Map<String, Long> counts(String address) {
        Map<String, Long> counts = new HashMap<>();
        try (TopicReader<String, Long> reader =
                TopicReader.open(address, "counts", new StringDeserializer(), new LongDeserializer())) {
            reader.readAll().forEach(record -> counts.put(record.key(), record.value()));
        }
        return counts;
    }
}
