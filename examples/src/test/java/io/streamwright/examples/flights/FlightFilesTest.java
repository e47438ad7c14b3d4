package io.streamwright.examples.flights;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.cli.input.CsvInput;
import io.streamwright.cli.input.TextInput;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of flights as people and spreadsheets save them. */
final class FlightFilesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "date,delay_min,origin\n2001/01/13 14:56,32,PHX\n\n",
                "\uFEFF\"date\",\"delay_min\",\"origin\"\r\n\"2001/01/13 14:56\",\"32\",\" PHX \"\r\n",
                "date;delay_min;origin;\n2001-01-13T14:56:00;32,0;phx;\n;;;\n",
                "date,delay_min,origin\n2001/01/13 14:56,3.2E+01,PHX",
                "date\tdelay_min\torigin\n2001/1/13 14:56\t+32\tPHX",
                "Date, Delay (min), Origin\n2001/01/13 14:56, 32, \"PHX\"\n",
                "origin,note,delay_min,date\nPHX,\"late,\nagain\",32,2001/01/13 14:56\n",
                "\"Late\" flights, 2001\n\ndate,delay_min,origin\n2001/01/13 14:56,32,PHX\n"
            })
    void variantOfAFile_givesTheSameFlight(String content) throws IOException {
        assertThat(read(content))
                .singleElement()
                .extracting(Flight::departureMs, Flight::delayMinutes, Flight::origin)
                .containsExactly(Instant.parse("2001-01-13T14:56:00Z").toEpochMilli(), 32, "PHX");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nonsense | expected 3 columns, found 1",
                "01/02/2001 14:56,1,PHX | year first",
                "2001/02/30 14:56,1,PHX | is not a time",
                "2001/01/13 14:56,1.000,PHX | delay_min is not a whole number",
                "2001/01/13 14:56,3.25E+01,PHX | delay_min is not a whole number",
                "2001/01/13 14:56,1, | origin is empty",
                "2001/01/13 14:56,1,PHX. | not an airport code"
            })
    void invalidRow_isReportedWithFileLineAndCause(String row, String cause) {
        assertThatThrownBy(() -> read("date,delay_min,origin\n\n" + row))
                .hasMessageStartingWith("f.csv:3: ")
                .hasMessageContaining(cause);
    }

    @Test
    void missingColumn_isNamed() {
        assertThatThrownBy(() -> read("Title\ndate,origin\n"))
                .hasMessageStartingWith("f.csv:2: the header lacks delay_min");
    }

    private static List<Flight> read(String content) throws IOException {
        List<Flight> flights = new ArrayList<>();
        CsvInput.read(
                TextInput.detect("f.csv", content.getBytes(UTF_8)),
                Flight.REQUIRED_COLUMNS,
                Optional.empty(),
                row -> flights.add(Flight.parse(Flight.toLine(row))));
        return flights;
    }
}
