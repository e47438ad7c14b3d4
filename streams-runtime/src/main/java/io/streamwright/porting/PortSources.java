package io.streamwright.porting;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ports a source tree from Kafka Streams, in place.
 *
 * <p>This file uses only the JDK, so that {@code java PortSources.java DIRECTORY} runs it without a build.
 */
public final class PortSources {

    static final String VERSION = "0.1.0-SNAPSHOT";

    private static final String USAGE = """
            Usage: java PortSources.java [--dry-run] PATH...
            Rewrites imports, class names and dependencies from Kafka Streams to Streamwright, in place.
            Exit status: 0 done, 1 some lines need manual changes, 2 wrong arguments or an I/O error.""";

    private static final String KAFKA = "org.apache.kafka.streams.";
    private static final String OURS = "io.streamwright.";

    /**
     * Maps Kafka Streams classes that are renamed or in another subpackage to their new names. Keys are relative to
     * {@code org.apache.kafka.streams}, and values to {@code io.streamwright}.
     */
    private static final Map<String, String> MOVED = new TreeMap<>(Map.ofEntries(
            Map.entry("KafkaStreams", "runtime.StreamsApp"),
            Map.entry("TopologyTestDriver", "testing.TopologyTestDriver"),
            Map.entry("TestInputTopic", "testing.TestInputTopic"),
            Map.entry("TestOutputTopic", "testing.TestOutputTopic"),
            Map.entry("test.TestRecord", "testing.TestRecord"),
            Map.entry("processor.api.MockProcessorContext", "testing.MockProcessorContext"),
            Map.entry("processor.MockProcessorContext", "testing.LegacyMockProcessorContext"),
            Map.entry("kstream.internals.TimeWindow", "kstream.TimeWindow"),
            Map.entry("kstream.internals.SessionWindow", "kstream.SessionWindow"),
            Map.entry("kstream.internals.UnlimitedWindow", "kstream.UnlimitedWindow"),
            Map.entry("kstream.internals.WindowedSerializer", "kstream.WindowedSerializer"),
            Map.entry("processor.internals.DefaultKafkaClientSupplier", "DefaultKafkaClientSupplier"),
            Map.entry("state.internals.StateStoreProvider", "state.StateStoreProvider")));

    private static final String API_PACKAGE =
            "(?:(?:kstream|state|query|errors|processor(?:\\.api|\\.assignment(?:\\.assignors)?)?)\\.)?";
    private static final Pattern QUALIFIED_NAME =
            Pattern.compile("(?<![\\w.])" + Pattern.quote(KAFKA) + "((?:[a-z]+\\.)*)([A-Z]\\w*|[*_])");
    private static final Pattern WILDCARD_IMPORT =
            Pattern.compile("import\\s+" + Pattern.quote(KAFKA) + "((?:[a-z]+\\.)*)[*_](;?)");
    private static final Pattern GROUPED_IMPORT =
            Pattern.compile("import\\s+(" + Pattern.quote(KAFKA) + "(?:[a-z]+\\.)*)\\{([\\w\\s,]+)}");

    /**
     * A regular expression that finds string literals, so that rewriting can skip them. It also matches comments and
     * character literals, because they may contain quotes.
     */
    private static final String LITERAL_OR_COMMENT =
            "(?s:\"\"\".*?\"\"\")|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\n]++|\\\\.)*+'|//.*|(?s:/\\*.*?\\*/)";

    private static final Pattern HANDLER_SUPERTYPE = Pattern.compile(
            "(?<![.:])\\b(?:(?:class|interface|enum|record|object)\\s[^{};()=]*?(?:\\([^()]*\\)[^{};()=]*?)??(?:implements\\s|extends\\s|with\\s|[:,])\\s*|new\\s+)"
                    + "(?:\\w+\\.)*(?:Deserialization|Processing|Production)ExceptionHandler\\b(?![.>\\[])");

    private static final Pattern MAVEN_DEPENDENCY =
            Pattern.compile("(?s)\\s*+<dependency>(.*?)(<exclusions>.*?)??</dependency>");
    private static final Pattern GRADLE_DEPENDENCY = Pattern.compile(
            "(['\"])org\\.apache\\.kafka:kafka-streams(?:-test-utils)?(?::(?:\\$\\{[^}]*}|[^'\":])+)?\\1"
                    + "|group\\s*[:=]\\s*(['\"])org\\.apache\\.kafka\\2\\s*,\\s*name\\s*[:=]\\s*\\2kafka-streams(?:-test-utils)?\\2"
                    + "(?:\\s*,\\s*version\\s*[:=]\\s*[^\\s,)]+)?");

    /**
     * Matches lines that must be ported by hand: uses of Kafka Streams internals, the Scala DSL or libraries compiled
     * against Kafka Streams, and remaining dependencies on its artifacts.
     */
    private static final Pattern NOT_PORTABLE =
            Pattern.compile("org\\.apache\\.kafka\\.streams\\.(?:(?:\\w+\\.)*internals|scala|integration|\\{)"
                    + "|^package org\\.apache\\.kafka\\.streams(?:\\.(?:kstream|state|processor))?;"
                    + "|^import .*(?:StreamsBuilderFactoryBean|EnableKafkaStreams|\\.binder\\.kafka\\.|quarkus\\.kafka\\.streams)"
                    + "|(?:<artifactId>|org\\.apache\\.kafka\\W+)kafka-streams(?:-test-utils|-scala[\\w.]*)?[<:'\"]");

    private static final String XML_COMMENT = "(?s:<!--.*?-->)";
    private static final String LOG_LEVEL = "[=:]\\s*[\"']?(?:trace|debug|info|warn|error|off)[\"']?\\s*";

    /** Matches a dependency on an artifact of Kafka, up to its artifact id. */
    private static final String KAFKA_COORDINATES =
            "<dependency>(?=(?:\\s*<(?:artifactId|version)>[^<]*</\\w+>)*\\s*<groupId>\\s*org\\.apache\\.kafka\\s*<)(?s:.*?)</artifactId>";

    private static final Set<String> SOURCES = Set.of("java", "kt", "scala", "groovy");
    private static final Set<String> OTHER_FILES =
            Set.of("properties", "yml", "yaml", "conf", "xml", "gradle", "kts", "sbt", "toml");
    private static final Set<String> BUILD_OUTPUT = Set.of("target", "build", "out", "node_modules");

    private PortSources() {}

    /**
     * Rewrites the files under the given paths from Kafka Streams to Streamwright; {@code --dry-run} only lists them.
     * Exits with 0 if done, 1 if some lines need manual changes, or 2 on wrong arguments or an I/O error.
     */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.println(USAGE);
            return 0;
        }
        List<String> paths = new ArrayList<>(arguments);
        boolean dryRun = paths.remove("--dry-run");
        Optional<String> missing = paths.stream()
                .filter(path -> path.isEmpty() || !Files.exists(Path.of(path)))
                .findFirst();
        if (paths.isEmpty() || missing.isPresent()) {
            missing.ifPresent(path -> err.println("no such file, directory or option: " + path));
            err.println(USAGE);
            return 2;
        }
        try {
            Set<Path> files = new TreeSet<>();
            for (String path : paths) {
                collect(Path.of(path).toRealPath(), files);
            }
            return portAll(files, dryRun, out);
        } catch (IOException e) {
            err.println("cannot port: " + e + ". Correct that and run the command again");
            return 2;
        }
    }

    private static void collect(Path path, Set<Path> files) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            // Elsewhere, "build" may be a package.
            boolean isModule = Stream.of("src", "pom.xml", "build.gradle", "build.gradle.kts")
                    .anyMatch(name -> Files.exists(path.resolve(name)));
            try (var entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) {
                    String name = String.valueOf(entry.getFileName());
                    if (!name.startsWith(".") && !(isModule && BUILD_OUTPUT.contains(name))) {
                        collect(entry, files);
                    }
                }
            }
        } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && (SOURCES.contains(extension(path)) || OTHER_FILES.contains(extension(path)))) {
            files.add(path);
        }
    }

    private static String extension(Path file) {
        return file.toString().substring(file.toString().lastIndexOf('.') + 1);
    }

    private static int portAll(Set<Path> files, boolean dryRun, PrintStream out) throws IOException {
        int changed = 0;
        List<String> manual = new ArrayList<>();
        for (Path file : files) {
            // One character per byte preserves every encoding that extends ASCII.
            String before = Files.readString(file, StandardCharsets.ISO_8859_1);
            String after = port(file, before);
            if (!after.equals(before)) {
                if (!dryRun) {
                    replace(file, after);
                }
                changed++;
                out.println((dryRun ? "would change " : "changed ") + file);
            }
            List<String> lines = after.lines().toList();
            List<String> uses = withoutMentions(file, after).lines().toList();
            for (int index = 0; index < uses.size(); index++) {
                if (NOT_PORTABLE.matcher(uses.get(index)).find()) {
                    manual.add(file + ":" + (index + 1) + ": needs Kafka Streams itself: "
                            + lines.get(index).strip());
                }
            }
        }
        manual.forEach(out::println);
        out.println(changed + " of " + files.size() + (dryRun ? " files would change" : " files changed")
                + (manual.isEmpty() ? "" : "; change the lines above by hand, see docs/from-kafka-streams/porting.md"));
        return manual.isEmpty() ? 0 : 1;
    }

    /**
     * Blanks out the text that can name Kafka Streams without using it: comments, names of loggers, and artifact ids
     * outside dependencies on Kafka. Lines keep their numbers.
     */
    private static String withoutMentions(Path file, String text) {
        String extension = extension(file);
        if (SOURCES.contains(extension) || Set.of("gradle", "kts", "sbt").contains(extension)) {
            return blank("getLogger\\(\\s*\"[^\"]*\"|//.*|(?s:/\\*.*?\\*/)", LITERAL_OR_COMMENT, text);
        }
        if (file.endsWith("pom.xml")) {
            return blank(XML_COMMENT + "|<artifactId>[^<]*", KAFKA_COORDINATES, text);
        }
        return extension.equals("xml")
                ? blank(XML_COMMENT + "|(?i:<(?:async)?(?:logger|category)\\s[^>]*)", "(?!)", text)
                : blank("(?m)^\\s*[#!].*|\\s#.*|(?i:^(?:log4j|logg(?:er|ing)).*|^.*" + LOG_LEVEL + "$)", "(?!)", text);
    }

    /** Blanks out the matches of {@code mention}, except within matches of {@code kept}. */
    private static String blank(String mention, String kept, String text) {
        return replaceAll(
                Pattern.compile("(" + mention + ")|" + kept),
                text,
                match -> match.group(1) == null ? match.group() : match.group().replaceAll("[^\\r\\n]", " "));
    }

    /** Replaces a file's content through a temporary file, so that a failed write leaves the original intact. */
    private static void replace(Path file, String content) throws IOException {
        Path next = Files.createTempFile(file.getParent(), ".port", null);
        try {
            Files.copy(file, next, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            Files.writeString(next, content, StandardCharsets.ISO_8859_1);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    static String port(Path file, String text) {
        String extension = extension(file);
        if (SOURCES.contains(extension)) {
            return text.contains(KAFKA) ? portSource(text) : text;
        }
        if (extension.equals("gradle") || extension.equals("kts")) {
            return GRADLE_DEPENDENCY.matcher(text).replaceAll("\"io.streamwright:streams-runtime:" + VERSION + "\"");
        }
        return file.endsWith("pom.xml") ? portPom(text) : portNames(text);
    }

    /**
     * Replaces the fully qualified names of Kafka Streams API classes in {@code text} with their Streamwright names.
     */
    static String portNames(String text) {
        return replaceAll(QUALIFIED_NAME, text, match -> {
            String name = match.group(1) + match.group(2);
            return MOVED.containsKey(name) || match.group(1).matches(API_PACKAGE)
                    ? OURS + MOVED.getOrDefault(name, name)
                    : match.group();
        });
    }

    private static String portSource(String original) {
        String newline = original.contains("\r\n") ? "\r\n" : "\n";
        String ungrouped = replaceAll(
                GROUPED_IMPORT,
                original,
                match -> Arrays.stream(match.group(2).split(","))
                        .map(name -> "import " + match.group(1) + name.strip())
                        .collect(Collectors.joining(newline)));
        String text = replaceAll(WILDCARD_IMPORT, ungrouped, match -> String.join(newline, expand(match, ungrouped)));
        for (Map.Entry<String, String> moved : MOVED.entrySet()) {
            if (contains(text, "import\\s+" + Pattern.quote(KAFKA + moved.getKey()) + "\\b(?!\\.)")) {
                text = renameImported(text, moved.getKey(), moved.getValue());
            }
        }
        if (text.contains("HandlerResponse") || !contains(text, "\\bhandleError\\s*\\(")) {
            text = replaceAll(
                    Pattern.compile(LITERAL_OR_COMMENT + "|(" + HANDLER_SUPERTYPE + ")"),
                    text,
                    match -> match.group(1) == null ? match.group() : match.group() + ".Legacy");
        }
        return portNames(text);
    }

    /**
     * Returns the imports that replace a wildcard import in the source {@code text}. They include an explicit import
     * for each class that the source uses and that is in a different subpackage in Streamwright.
     */
    private static List<String> expand(MatchResult wildcard, String text) {
        List<String> imports = new ArrayList<>();
        if (!wildcard.group(1).equals("test.")) {
            imports.add(wildcard.group());
        }
        for (String name : MOVED.keySet()) {
            String simple = simpleName(name);
            if (name.equals(wildcard.group(1) + simple)
                    && contains(text, "(?<![\\w.])" + simple + "\\b")
                    && !contains(text, "(?:import\\s+[\\w.]+\\.|class\\s+)" + simple + "\\b(?!\\.)")) {
                imports.add("import " + KAFKA + name + wildcard.group(2));
            }
        }
        return imports;
    }

    /**
     * Renames the uses of the imported class {@code from} to {@code to} in the source {@code text}. Uses the qualified
     * name if the source already has another class of the new simple name.
     */
    private static String renameImported(String text, String from, String to) {
        if (simpleName(from).equals(simpleName(to)) || !contains(text, "\\b" + simpleName(to) + "\\b")) {
            return rename(text, simpleName(from), simpleName(to));
        }
        String withoutImport = text.replaceAll("import\\s+" + Pattern.quote(KAFKA + from) + "(?:;\\R?|\\R)", "");
        return rename(withoutImport, simpleName(from), OURS + to);
    }

    /** Renames a class outside string literals, which may be topic names or an application id. */
    private static String rename(String text, String from, String to) {
        String identifier = "(?<![\\w.$])" + from + "\\b";
        return replaceAll(
                Pattern.compile(LITERAL_OR_COMMENT + "|" + identifier),
                text,
                match -> match.group().startsWith("\"") || match.group().startsWith("'")
                        ? match.group()
                        : match.group().replaceAll(identifier, to));
    }

    private static String portPom(String pom) {
        boolean hasLibrary =
                MAVEN_DEPENDENCY.matcher(pom).results().anyMatch(match -> declares(match, "kafka-streams"));
        return replaceAll(MAVEN_DEPENDENCY, pom, match -> {
            boolean isDriver = declares(match, "kafka-streams-test-utils");
            if (isDriver && hasLibrary) {
                return "";
            }
            if (!isDriver && !declares(match, "kafka-streams")) {
                return match.group();
            }
            return match.group()
                    .replaceFirst("\\s*<version>[^<]*</version>", "")
                    .replaceFirst("<groupId>[^<]*", "<groupId>io.streamwright")
                    .replaceFirst(
                            "(\\s*)<artifactId>[^<]*</artifactId>",
                            "$1<artifactId>streams-runtime</artifactId>$1<version>" + VERSION + "</version>");
        });
    }

    private static boolean declares(MatchResult dependency, String artifact) {
        return contains(dependency.group(1), ">\\s*org\\.apache\\.kafka\\s*<")
                && contains(dependency.group(1), ">\\s*" + artifact + "\\s*<")
                && !contains(dependency.group(), "<classifier>|test-jar");
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static boolean contains(String text, String regex) {
        return Pattern.compile(regex).matcher(text).find();
    }

    private static String replaceAll(Pattern pattern, String text, Function<MatchResult, String> replacement) {
        return pattern.matcher(text).replaceAll(match -> Matcher.quoteReplacement(replacement.apply(match)));
    }
}
