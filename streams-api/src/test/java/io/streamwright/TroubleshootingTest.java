package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The messages that the page quotes are those of the code. */
final class TroubleshootingTest {
    private static final Pattern QUOTATION = Pattern.compile("(?m)^\\| `([^`]* [^`]*)` \\|");

    /** The end of a string literal that another continues. */
    private static final Pattern SEAM = Pattern.compile("\"\\s*\\+\\s*\"");

    /** What stands for a name or a number in a message: a placeholder, or an expression between two literals. */
    private static final String ARGUMENT = "[^;]{1,160}?";

    @Test
    void everyQuotation_isInTheCode() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String root : List.of("src/main/java", "../streams-runtime/src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.add(SEAM.matcher(Files.readString(file).replaceAll("(?m)^\\s*(/\\*|\\*|//).*$", ""))
                            .replaceAll(""));
                }
            }
        }
        List<String> quotations = QUOTATION
                .matcher(Files.readString(Path.of("../docs/operate/troubleshooting.md")))
                .results()
                .map(found -> found.group(1))
                .toList();

        assertThat(quotations).hasSizeGreaterThan(40);
        assertThat(quotations.stream()
                        .filter(quotation ->
                                sources.stream().noneMatch(patternOf(quotation).asPredicate())))
                .isEmpty();
    }

    private static Pattern patternOf(String quotation) {
        return Pattern.compile(
                Splitter.on('…').splitToStream(quotation).map(Pattern::quote).collect(Collectors.joining(ARGUMENT)));
    }
}
