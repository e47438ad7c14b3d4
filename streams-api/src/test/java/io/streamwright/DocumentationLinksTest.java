package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DocumentationLinksTest {
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([\\w./-]*)(?:#([\\w-]+))?\\)");
    private static final Pattern NAMED_PAGE = Pattern.compile("docs/[\\w/-]+\\.md");
    private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+Test)(?:#(\\w+))?`");

    @Test
    void everyRelativeLink_hasATarget() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Path.of("../README.md")));
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            Matcher link = RELATIVE_LINK.matcher(Files.readString(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!Files.exists(target)
                        || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatTheLibraryNames_exists() throws IOException {
        List<String> named = new ArrayList<>();
        for (String sources : List.of("src/main/java", "../streams-runtime/src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    NAMED_PAGE.matcher(Files.readString(file)).results().forEach(page -> named.add(page.group()));
                }
            }
        }
        assertThat(named).isNotEmpty().allMatch(page -> Files.exists(Path.of("..", page)));
    }

    @Test
    void everyGuarantee_namesTestsThatExist() throws IOException {
        List<String> guarantees = Files.readAllLines(Path.of("../docs/start/guarantees.md")).stream()
                .filter(line -> line.startsWith("|"))
                .filter(line -> !line.endsWith("| test |") && !line.startsWith("|---")) // the headers
                .toList();
        List<Path> tests;
        try (Stream<Path> files = Files.walk(Path.of("../streams-runtime/src/test/java"))) {
            tests = files.toList();
        }

        assertThat(guarantees).isNotEmpty().allMatch(NAMED_TEST.asPredicate());
        Matcher named = NAMED_TEST.matcher(String.join("\n", guarantees));
        while (named.find()) {
            Path source = tests.stream()
                    .filter(file -> file.endsWith(named.group(1) + ".java"))
                    .findAny()
                    .orElseThrow(() -> new AssertionError("there is no " + named.group()));
            if (named.group(2) != null) {
                assertThat(Files.readString(source)).as(named.group()).containsPattern("void \\w*" + named.group(2));
            }
        }
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .strip()
                        .replace(' ', '-'))
                .toList();
    }
}
