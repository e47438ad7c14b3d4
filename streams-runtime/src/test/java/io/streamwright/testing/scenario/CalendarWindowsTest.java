package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Windows;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** User-defined windows whose length differs from their nominal size. */
final class CalendarWindowsTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final long GRACE_MS = 600_000;

    @ParameterizedTest
    @CsvSource({
        "SUPPRESSED,2026-03-29",
        "SUPPRESSED,2026-10-25",
        "ON_WINDOW_CLOSE,2026-03-29",
        "ON_WINDOW_CLOSE,2026-10-25"
    })
    void dayOfAClockChange_closesAtItsOwnEndWithAllRecords(Finals finals, LocalDate day) {
        long start = startOf(day);
        long end = startOf(day.plusDays(1));
        try (Scenario scenario = new Scenario(builder ->
                Finals.write(finals.count(Finals.grouped(builder, "S").windowedBy(new Days()))))) {
            assertThat(scenario.after("S(a,x)@" + start, "S(a,x)@" + (end - 2), "S(z,x)@" + (end + GRACE_MS - 1)))
                    .isEmpty();
            scenario.driver().crash();
            scenario.driver().restart();

            assertThat(scenario.after("S(a,x)@" + (end - 1), "S(z,x)@" + (end + GRACE_MS)))
                    .containsExactly("a[" + start + "," + end + "]=3@" + (end - 1));
        }
    }

    private static long startOf(LocalDate day) {
        return day.atStartOfDay(BERLIN).toInstant().toEpochMilli();
    }

    private static final class Days extends Windows<TimeWindow> {
        @Override
        public Map<Long, TimeWindow> windowsFor(long timestamp) {
            LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(timestamp), BERLIN);
            return Map.of(startOf(day), new TimeWindow(startOf(day), startOf(day.plusDays(1))));
        }

        @Override
        public long size() {
            return Duration.ofDays(1).toMillis();
        }

        @Override
        public long gracePeriodMs() {
            return GRACE_MS;
        }
    }
}
