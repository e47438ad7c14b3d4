package io.streamwright.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StrayRowsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.jsonl | {"id":1001.0} {"id":1002.0} | 1
            a.json  | [{"id":1e3}]                | 1
            a.csv   | id 1001.00                  | 1
            a.csv   | id;n 1,001E+03;1            | 1
            a.csv   | id 1001 007 1.5 12e3 1.0.0  | 0
            """)
    void wholeKeyHasAFractionOrExponent_isWarnedOfOnce(String file, String lines, int expected) throws IOException {
        var parser = new RecordParser();
        parser.keyField = Optional.of("id");
        List<String> warnings = new ArrayList<>();

        parser.parse(
                file, new ByteArrayInputStream(lines.replace(' ', '\n').getBytes(UTF_8)), warnings::add, record -> {});

        assertThat(warnings).hasSize(expected).allMatch(warning -> warning.contains("differs from the key 100"));
    }

    @Test
    void tableHasTotalsAndEmptyKeys_allRowsAreReadWithWarnings() throws IOException {
        var parser = new RecordParser();
        parser.keyField = Optional.of("name");
        List<String> warnings = new ArrayList<>();
        List<InputRecord> records = new ArrayList<>();

        parser.parse(
                "a.csv",
                new ByteArrayInputStream("name,n\n,1\n,2\nSUM,4\nYhteensä,7".getBytes(UTF_8)),
                warnings::add,
                records::add);

        assertThat(records).hasSize(4);
        assertThat(warnings)
                .containsExactly(
                        "a.csv:2: the key is empty",
                        "a.csv:4: the row with the key 'SUM' looks like a total",
                        "a.csv: the last row is read as data, but has the sum of the rows above it");
    }
}
