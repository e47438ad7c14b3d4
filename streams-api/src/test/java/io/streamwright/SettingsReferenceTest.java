package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

/** Generates the tables of {@code docs/reference/settings.md} from the definitions. */
final class SettingsReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/settings.md");
    private static final String COMMAND = "mvn test -pl streams-api -Dtest=SettingsReferenceTest -Ddocs.update=true";
    private static final String MARKER = "<!-- The rest is generated: " + COMMAND + " -->\n";
    private static final Map<String, String> HEAP_DEPENDENT_DEFAULTS = Map.of(
            StreamsConfig.STATE_MEMORY_MAX_BYTES_CONFIG,
            "a quarter of the heap",
            StreamsConfig.STATESTORE_UNCOMMITTED_MAX_BYTES_CONFIG,
            "64 MiB, at most a tenth of the heap",
            "embedded.tail.cache.bytes",
            "64 MiB, at most an eighth of the heap");

    @Test
    void reference_matchesTheDefinitions() throws IOException {
        String page = Files.readString(PAGE);
        var expected = new StringBuilder(page.substring(0, page.indexOf(MARKER)) + MARKER);
        StreamsConfigDef.GROUPS.forEach((title, settings) -> {
            expected.append("\n## " + title + "\n\n| setting | default | values | description |\n|---|---|---|---|\n");
            settings.forEach(setting -> expected.append("| `%s` | %s | %s | %s |\n"
                    .formatted(setting.name(), defaultOf(setting), valuesOf(setting), setting.documentation())));
        });
        if (Boolean.getBoolean("docs.update")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(PAGE).as("regenerate it with " + COMMAND).hasContent(expected.toString());
    }

    private static String defaultOf(Setting setting) {
        Object value = setting.values().defaultValue();
        if (value == null) {
            return setting.values().isRequired() ? "**required**" : "unset";
        }
        String text = value instanceof List<?>
                ? ConfigDef.convertToString(value, setting.values().type())
                : value instanceof Class<?> type ? type.getSimpleName() : value.toString();
        return HEAP_DEPENDENT_DEFAULTS.getOrDefault(setting.name(), text.isEmpty() ? "empty" : "`" + text + "`");
    }

    /** Shortens the wording of error messages to fit a table. */
    private static String valuesOf(Setting setting) {
        return setting.values()
                .rule()
                .allowed()
                .replaceFirst("^an object that implements [a-z.]+(\\w+).*", "`$1` class or instance")
                .replaceFirst("^a class on the class path that implements [a-z.]+(\\w+).*", "`$1` class")
                .replaceFirst("^a whole number from (-?\\d+).*", "from $1")
                .replace(Rule.topicName().allowed(), "a topic name");
    }
}
