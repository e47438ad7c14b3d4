package io.streamwright.examples.quakes;

import com.google.common.base.CharMatcher;
import io.streamwright.cli.input.CsvHeader;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts the rows of one file to the layout of the topics, with one spelling per region. Not thread-safe. */
public final class QuakeLines {
    static final List<String> REQUIRED_COLUMNS = List.of("time_ms", "id", "region", "mag", "lat", "depth_km");

    /** The first spelling wins, so that appending to the file changes no key. */
    private final Map<String, String> regions = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    String toLine(CsvHeader.Row row) {
        String region = regions.computeIfAbsent(
                CharMatcher.whitespace()
                        .collapseFrom(Normalizer.normalize(row.get("region"), Normalizer.Form.NFKC), ' '),
                first -> first);
        return Quake.LAYOUT.formatRow(column -> column.equals("region") ? region : row.get(column));
    }

    /** Converts the lines that fit the file's header, and keeps the others for the application to reject. */
    public List<String> convertLeniently(List<String> lines) {
        CsvHeader header = lines.stream()
                .flatMap(line -> CsvHeader.parse(line, Optional.empty()).stream())
                .filter(candidate -> candidate.missing(REQUIRED_COLUMNS).isEmpty())
                .findFirst()
                .orElse(Quake.LAYOUT);
        return lines.stream().map(line -> convertOrKeep(header, line)).toList();
    }

    private String convertOrKeep(CsvHeader header, String line) {
        try {
            CsvHeader.Row row = header.parseRow(line);
            return row.cells().equals(header.names()) ? Quake.LAYOUT.formatRow(column -> column) : toLine(row);
        } catch (IllegalArgumentException malformed) {
            return line;
        }
    }
}
