package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.TopicReader;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Java that the README shows, so that it stays true. */
@Timeout(120)
final class ReadmeApplicationTest {
    private static final Path README = Path.of("../README.md");
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

    @TempDir
    Path directory;

    @Test
    void readmeApplication_countsTheWordsOfItsExample() throws Exception {
        // given
        compile(JAVA_BLOCK
                .matcher(Files.readString(README, UTF_8))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
        String address = "embedded:" + directory.resolve("data");
        // when
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            loader.loadClass("WordCount").getMethod("main", String[].class).invoke(null, (Object)
                    new String[] {address});
        }
        // then
        assertThat(counts(address)).isEqualTo(Map.of("to", 2L, "be", 2L, "or", 1L, "not", 1L));
    }

    private void compile(String source) throws Exception {
        Path file = Files.writeString(directory.resolve("WordCount.java"), source, UTF_8);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        List<String> options =
                List.of("-proc:none", "-d", directory.toString(), "-classpath", System.getProperty("java.class.path"));
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            boolean compiled = compiler.getTask(complaints, files, null, options, null, files.getJavaFileObjects(file))
                    .call();
            assertThat(compiled).as("%s%nof%n%s", complaints, source).isTrue();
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
