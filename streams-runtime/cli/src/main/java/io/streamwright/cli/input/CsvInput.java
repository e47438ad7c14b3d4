package io.streamwright.cli.input;

import com.google.common.base.Ascii;
import io.streamwright.cli.launch.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/** Reads the rows of a CSV file, skipping title rows, blank rows and repeated headers. */
public final class CsvInput {
    static final String BAD_QUOTES = "a quoted field is not closed, or is followed by other text";

    private static final int MAX_TITLE_LINES = 30;
    private static final Pattern EXCEL_DELIMITER = Pattern.compile("sep=(.)");

    private CsvInput() {}

    /**
     * Passes each row to the consumer, whose {@link IllegalArgumentException} is reported with file and line.
     *
     * @param required the columns by which the header is recognized; if there are none, the first row is the header
     * @param delimiter detected if empty
     * @throws UsageException if the input is malformed
     */
    public static void read(
            TextInput text, List<String> required, Optional<Character> delimiter, Consumer<CsvHeader.Row> consumer)
            throws IOException {
        Optional<CsvHeader> header = findHeader(text, required, delimiter, "");
        if (header.isPresent()) {
            readRows(text, header.get(), consumer);
        }
    }

    /** Returns the header for a file without one: the given names, and the delimiter of the next row. */
    static CsvHeader headerOf(TextInput text, List<String> columns, Optional<Character> delimiter) throws IOException {
        return CsvHeader.parse(text.peekLine(), delimiter)
                .or(() -> CsvHeader.parse(String.join(",", columns), delimiter))
                .orElseThrow(() -> text.error(BAD_QUOTES))
                .named(columns);
    }

    /** Passes the remaining rows to the consumer. */
    static void readRows(TextInput text, CsvHeader header, Consumer<CsvHeader.Row> consumer) throws IOException {
        long headerLine = text.lineNumber();
        List<String> names = header.names();
        for (String name : names) {
            if (!name.isEmpty() && names.indexOf(name) != names.lastIndexOf(name)) {
                throw text.error("the header has column " + name + " twice");
            }
        }
        try (CSVParser parser = header.format().parse(text.remaining())) {
            text.setLineNumber(headerLine + 1);
            for (CSVRecord record : parser) {
                List<String> cells = record.toList();
                cells.forEach(text::checkEncoding);
                if (!isBlank(cells) && !(names.size() > 1 && cells.equals(names))) {
                    consumer.accept(header.row(cells));
                }
                text.setLineNumber(headerLine + parser.getCurrentLineNumber() + 1);
            }
        } catch (IllegalArgumentException invalid) {
            throw text.error(String.valueOf(invalid.getMessage()));
        } catch (UncheckedIOException failure) {
            throw failure.getCause() instanceof CSVException ? text.error(BAD_QUOTES) : failure;
        }
    }

    /**
     * Reads up to and including the header. Returns empty if the input has no rows at all.
     *
     * @param advice ends the message if no line has the required columns
     */
    static Optional<CsvHeader> findHeader(
            TextInput text, List<String> required, Optional<Character> delimiter, String advice) throws IOException {
        UsageException closest = null;
        int fewestMissing = Integer.MAX_VALUE;
        int candidates = 0;
        for (String line = text.readLine(); line != null && candidates < MAX_TITLE_LINES; line = text.readLine()) {
            Optional<CsvHeader> parsed = CsvHeader.parse(line, delimiter);
            if (parsed.isEmpty() && required.isEmpty()) {
                throw text.error(BAD_QUOTES);
            }
            CsvHeader header = parsed.orElse(CsvHeader.of(line));
            if (isBlank(header.names()) || EXCEL_DELIMITER.matcher(line).matches()) {

                continue;
            }
            if (required.isEmpty() && isPaddedTitle(header.names())) {
                throw text.error(
                        "this looks like a title, not a header; skip it with --skip-lines " + text.lineNumber());
            }
            List<String> missing = header.missing(required);
            if (missing.isEmpty()) {
                return Optional.of(header);
            }
            candidates++;
            if (missing.size() < fewestMissing) {
                fewestMissing = missing.size();
                closest = text.error("the header lacks " + String.join(", ", missing) + "; found "
                        + Ascii.truncate(header.names().toString(), 200, "...") + advice);
            }
        }
        if (closest != null) {
            throw closest;
        }
        return Optional.empty();
    }

    /** A spreadsheet saves a title with an empty cell for each further column. */
    private static boolean isPaddedTitle(List<String> cells) {
        return cells.size() > 1 && isBlank(cells.subList(1, cells.size()));
    }

    private static boolean isBlank(List<String> cells) {
        return cells.stream().allMatch(String::isBlank);
    }
}
