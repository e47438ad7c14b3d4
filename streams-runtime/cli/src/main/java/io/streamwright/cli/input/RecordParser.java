package io.streamwright.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Preconditions;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} that turn text into records. */
public final class RecordParser {
    private static final int MAX_DOUBTS = 10;
    private static final String NAME_COLUMNS = "; if the file has no header, name its columns with --columns";
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "lines, jsonl, json or csv (default: by file extension, otherwise lines).")
    Optional<Format> format = Optional.empty();

    @Option(names = "--key", paramLabel = "NAME", description = "The JSON field or CSV column that holds the key.")
    Optional<String> keyField = Optional.empty();

    @Option(
            names = "--value",
            paramLabel = "NAME",
            description = "The field or column that holds the value (default: the whole row, as JSON).")
    Optional<String> valueField = Optional.empty();

    @Option(
            names = "--timestamp",
            paramLabel = "NAME",
            description = "The field or column that holds the time, in epoch milliseconds or ISO 8601.")
    Optional<String> timestampField = Optional.empty();

    @Option(
            names = "--timestamp-unit",
            paramLabel = "UNIT",
            description = "For a time that is a number: s, ms, us or ns since the epoch, or date for 20260531.")
    Optional<TimestampUnit> timestampUnit = Optional.empty();

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "For CSV without a header: the names of the columns.")
    List<String> columns = new ArrayList<>();

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "For lines: the text between key and value; \\t is a tab.")
    Optional<String> keySeparator = Optional.empty();

    @Option(
            names = "--delimiter",
            paramLabel = "CHAR",
            description = "For CSV: the delimiter (default: comma, semicolon, tab or |, detected).")
    Optional<String> delimiter = Optional.empty();

    @Option(names = "--skip-lines", paramLabel = "N", description = "Ignore the first N lines, such as a title.")
    @Between(min = 0)
    int skipLines;

    @Option(
            names = "--encoding",
            paramLabel = "CHARSET",
            description = "The encoding of the input (default: UTF-8). Records are written in UTF-8.")
    Charset encoding = UTF_8;

    /**
     * Passes each record of a stream to the consumer, as soon as it has been read.
     *
     * @param warnings receives doubts about the input that do not stop the parsing
     * @throws UsageException with file and line, if the input is malformed or the consumer throws {@link IllegalArgumentException}
     */
    public void parse(String name, InputStream in, Consumer<String> warnings, Consumer<InputRecord> consumer)
            throws IOException {
        parse(name, in, warnings, Optional.empty(), consumer);
    }

    /**
     * Like the other {@code parse}, but can refuse a row that is hardly data, such as a total, instead of warning of it.
     *
     * @param refusal ends the message of that error
     */
    public void parse(
            String name,
            InputStream in,
            Consumer<String> warnings,
            Optional<String> refusal,
            Consumer<InputRecord> records)
            throws IOException {
        Format chosen = format.orElseGet(() -> Format.ofFile(name));
        checkOptions(chosen);
        TextInput text =
                new TextInput(name, in, encoding, "; name its encoding, for example with --encoding windows-1252");
        while (text.lineNumber() < skipLines) {
            if (text.readLine() == null) {
                return;
            }
        }
        Set<String> reported = new HashSet<>();
        Consumer<String> doubts = doubt -> {
            if (refusal.isPresent()) {
                throw text.error(doubt + refusal.get());
            }
            if (reported.size() < MAX_DOUBTS && reported.add(doubt)) {
                warnings.accept(text.atLine(doubt));
            }
        };
        var hasOddKey = new AtomicBoolean();
        Consumer<InputRecord> consumer = record -> {
            Optional.ofNullable(record.key())
                    .flatMap(Numbers::wholeInOtherForm)
                    .filter(_ -> !hasOddKey.getAndSet(true))
                    .ifPresent(whole ->
                            warnings.accept(text.atLine("as text, the key " + record.key() + " differs from the key "
                                    + whole + "; if such keys are ids, export them as whole numbers")));
            Optional.ofNullable(record.key())
                    .flatMap(key -> StrayRows.doubtAbout(key, chosen == Format.CSV || chosen == Format.LINES))
                    .ifPresent(doubts);
            records.accept(record);
        };
        if (chosen == Format.CSV) {
            var rows = new StrayRows();
            readCsv(text, warnings, row -> {
                if (rows.isEmpty() && !columns.isEmpty() && row.header().isNamedIn(row.cells())) {
                    doubts.accept("this line looks like a header, and differs from --columns");
                }
                rows.add(row.cells());
                consumer.accept(ofFields(row::cell, () -> toJson(row)));
            });
            if (rows.endsWithSum()) {
                warnings.accept(name + ": the last row is read as data, but has the sum of the rows above it");
            }
            return;
        }
        try {
            if (chosen == Format.JSON) {
                JsonInput.read(text, value -> consumer.accept(ofJson(value)));
                return;
            }
            for (String line = text.readLine(); line != null; line = text.readLine()) {
                if (chosen == Format.LINES && keySeparator.isEmpty()) {
                    consumer.accept(new InputRecord(null, line, OptionalLong.empty()));
                } else if (!line.isBlank()) {
                    consumer.accept(chosen == Format.LINES ? ofKeyedLine(line) : ofJson(line));
                }
            }
        } catch (IllegalArgumentException invalid) {
            throw text.error(String.valueOf(invalid.getMessage()));
        }
    }

    private void readCsv(TextInput text, Consumer<String> warnings, Consumer<CsvHeader.Row> rows) throws IOException {
        Optional<Character> given =
                delimiter.map(character -> withTabs(character).charAt(0));
        if (!columns.isEmpty()) {
            CsvInput.readRows(text, CsvInput.headerOf(text, columns, given), rows);
            return;
        }
        Optional<CsvHeader> header = CsvInput.findHeader(text, fields(), given, NAME_COLUMNS);
        if (header.isPresent()) {
            if (header.get().looksLikeData()) {
                warnings.accept(text.atLine("this line is read as the header, but looks like data" + NAME_COLUMNS));
            }
            CsvInput.readRows(text, header.get(), rows);
        }
    }

    private void checkOptions(Format chosen) {
        if (timestampUnit.isPresent() && timestampField.isEmpty()) {
            throw new UsageException("--timestamp-unit needs --timestamp");
        }
        if (!columns.isEmpty() && chosen != Format.CSV) {
            throw new UsageException("--columns needs --format csv");
        }
        List<String> unknown = CsvHeader.of(columns.toArray(String[]::new)).missing(fields());
        if (!columns.isEmpty() && !unknown.isEmpty()) {
            throw new UsageException("--columns lacks " + String.join(", ", unknown));
        }
        if (chosen == Format.LINES && !fields().isEmpty()) {
            throw new UsageException(
                    "--key, --value and --timestamp need --format jsonl, json or csv; for lines, use --key-separator");
        }
        if (chosen != Format.LINES && keySeparator.isPresent()) {
            throw new UsageException("--key-separator needs --format lines; for a field or column, use --key");
        }
        if (delimiter.isPresent()
                && (chosen != Format.CSV || withTabs(delimiter.get()).length() != 1)) {
            throw new UsageException("--delimiter takes one character and needs --format csv");
        }
    }

    private List<String> fields() {
        return Stream.of(keyField, valueField, timestampField)
                .flatMap(Optional::stream)
                .toList();
    }

    private static String withTabs(String text) {
        return text.replace("\\t", "\t");
    }

    private InputRecord ofKeyedLine(String line) {
        String separator = withTabs(keySeparator.orElseThrow());
        int end = line.indexOf(separator);
        Preconditions.checkArgument(end >= 0, "the key separator '%s' is missing", separator);
        return new InputRecord(line.substring(0, end), line.substring(end + separator.length()), OptionalLong.empty());
    }

    private InputRecord ofJson(String line) {
        try {
            JsonNode object = JSON.readTree(line);
            return ofFields(name -> field(object, name), line::strip);
        } catch (JsonProcessingException invalid) {
            throw new IllegalArgumentException(
                    "expected one JSON value per line: " + JsonInput.reason(invalid)
                            + "; for an array or indented JSON, use --format json",
                    invalid);
        }
    }

    private static @Nullable String field(JsonNode object, String name) {
        JsonNode field = name.startsWith("/") ? object.at(name) : object.path(name);
        Preconditions.checkArgument(!field.isMissingNode(), "field %s is missing", name);
        if (field.isNull()) {
            return null;
        }
        return field.isTextual() ? field.textValue() : field.toString();
    }

    private static String toJson(CsvHeader.Row row) {
        ObjectNode object = JSON.createObjectNode();
        for (int index = 0; index < row.cells().size(); index++) {
            String name = row.header().names().get(index);
            String cell = row.cells().get(index);
            if (!name.isEmpty() || !cell.isEmpty()) {
                object.put(name.isEmpty() ? "column" + (index + 1) : name, cell);
            }
        }
        return object.toString();
    }

    private InputRecord ofFields(Fields fields, Supplier<String> wholeRow) {
        return new InputRecord(
                keyField.isPresent() ? fields.get(keyField.get()) : null,
                valueField.isPresent() ? fields.get(valueField.get()) : wholeRow.get(),
                timestampField.stream()
                        .mapToLong(name -> TimestampUnit.epochMs(String.valueOf(fields.get(name)), timestampUnit))
                        .findFirst());
    }

    private interface Fields {
        @Nullable
        String get(String name);
    }

    enum Format {
        LINES,
        JSONL,
        JSON,
        CSV;

        static Format ofFile(String name) {
            return switch (name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
                case "csv", "tsv" -> CSV;
                case "jsonl", "ndjson" -> JSONL;
                case "json" -> JSON;
                default -> LINES;
            };
        }
    }
}
