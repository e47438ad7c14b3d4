package io.streamwright.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterators;
import io.streamwright.shadow.Fingerprint.Age;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyComparisonTest {
    /** A record is the first letter of its age, and then its value or a dash for a tombstone. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | D1 D2    | D2    | {AGREES=1}
            false | D1 D2    | D2 D1 | {DIFFERS=1}
            false | D2       | D1 R2 | {AGREES=1}
            false | D2 R4    | D1 R3 | {UNDECIDED=1}
            false | D2 L4    | D1 L3 | {DIFFERS=1}
            false | L4       | D1    | {UNDECIDED=1}
            false | D1 R2    | ''    | {MISSING_IN_SHADOW=1}
            false | D1 D-    | D1    | {MISSING_IN_ORIGINAL=1}
            false | D1 D-    | ''    | {AGREES=1}
            false | E1       | D1    | {AGREES=1}
            false | E1 D-    | ''    | {MISSING_IN_SHADOW=1}
            false | E1 R2    | ''    | {}
            true  | D1 D1    | D1 R1 | {AGREES=2}
            true  | D1 D1 D1 | D1    | {AGREES=1, MISSING_IN_SHADOW=2}
            true  | D1       | D1 D1 | {AGREES=1, MISSING_IN_ORIGINAL=1}
            true  | E1 D1 R1 | D1    | {AGREES=1}
            """)
    void recordsOfOneKey_giveTheirFindings(boolean isEvent, String original, String shadow, String expected) {
        List<Fingerprint> prints = new ArrayList<>();
        for (boolean isCopy : List.of(false, true)) {
            for (String record : Splitter.on(' ').omitEmptyStrings().split(isCopy ? shadow : original)) {
                Age age = Map.of('E', Age.EARLY, 'D', Age.DUE, 'R', Age.RECENT, 'L', Age.LATE)
                        .get(record.charAt(0));
                byte[] value = record.endsWith("-") ? null : record.substring(1).getBytes(UTF_8);
                prints.add(Fingerprint.of(
                        new byte[1], value, isEvent, new Fingerprint.Place(isCopy, age, 0, prints.size(), 0)));
            }
        }

        assertThat(new TreeMap<>(new KeyComparison(Iterators.peekingIterator(prints.iterator()), false).findings()))
                .hasToString(expected);
    }
}
