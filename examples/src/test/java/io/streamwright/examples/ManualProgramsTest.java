package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.TopicReader;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

/** Compiles the programs that the manual shows, so that they stay true. */
@Timeout(120)
final class ManualProgramsTest {
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern CLASS_NAME = Pattern.compile("class (\\w+) \\{");

    @TempDir
    Path directory;

    @Test
    void wordCount_countsTheWordsOfItsExample() throws Exception {
        // given
        compile(blocks("docs/topics.md"));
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

    @Test
    void readmeAndTutorial_compile() throws IOException {
        String imports = blocks("docs/topics.md").get(0).split("public class", -1)[0];
        List<String> sources = new ArrayList<>(blocks("docs/getting-started.md"));
        sources.add(
                imports + "class Readme { void main() {" + blocks("README.md").get(0) + "}}");

        compile(sources);
    }

    private static List<String> blocks(String page) throws IOException {
        return JAVA_BLOCK
                .matcher(Files.readString(Path.of("..", page), UTF_8))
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
