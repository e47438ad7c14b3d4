package io.streamwright.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The central files of docs/architecture.md know nothing of the features that change an application. The test reads their words,
 * since a flag or a method can carry such knowledge without an import.
 */
final class CentralFilesTest {
    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| \\d \\| `([\\w.]+)` \\|");
    private static final Pattern WORD_BOUNDARY = Pattern.compile("[^A-Za-z]+|(?<=[a-z])(?=[A-Z])");
    private static final Pattern FEATURE =
            Pattern.compile("(?i)(fill|edit|replay|drain|cut|shadow|savepoint)(s|ed|ing)?");

    static List<String> centralClasses() throws IOException {
        List<String> classes = TABLE_ROW
                .matcher(Files.readString(SourceTree.root().resolve("docs/architecture.md")))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(classes).hasSize(8);
        return classes;
    }

    @ParameterizedTest
    @MethodSource("centralClasses")
    @ValueSource(strings = {"task.WorkSources", "task.UnitAccounts"})
    void centralFile_namesNoFeature(String name) throws IOException {
        String path = "streams-runtime/src/main/java/io/streamwright/" + name.replace('.', '/') + ".java";

        assertThat(Files.readAllLines(SourceTree.root().resolve(path)))
                .filteredOn(CentralFilesTest::namesFeature)
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits.isDraining()", "Hold.REPLAYS", "FillRouter router;", "// a shadow's task"})
    void featureInCodeOrComment_isFound(String line) {
        assertThat(namesFeature(line)).isTrue();
    }

    private static boolean namesFeature(String line) {
        return WORD_BOUNDARY.splitAsStream(line.replace("mailbox.drain(", "")).anyMatch(FEATURE.asMatchPredicate());
    }
}
