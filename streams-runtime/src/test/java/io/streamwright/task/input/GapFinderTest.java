package io.streamwright.task.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class GapFinderTest {
    private final List<OffsetGap> gaps = new ArrayList<>();
    private final ManualClock clock = new ManualClock(1_000_000);
    private final GapFinder finder = new GapFinder(gaps::add, clock);

    @Test
    void batchLacksOffsets_reportsTheFirst() {
        finder.fetched(batch(7, 5, 6), 5, 0, false);
        finder.fetched(batch(13, 7, 8, 10, 12), 7, 0, false);

        assertThat(gaps).map(OffsetGap::offset).containsExactly(9L);
    }

    @Test
    void readerHasCaughtUp_reportsGapsWithTheirAge() {
        finder.fetched(batch(6, 5), 5, 0, true);
        finder.fetched(batch(8, 6), 6, 0, true);
        clock.advance(Duration.ofMinutes(1));
        finder.fetched(batch(10, 9), 8, 0, true);

        assertThat(gaps).map(OffsetGap::ageMs).containsExactly(0L, 60_000L);
        assertThat(gaps).map(OffsetGap::recordAgeMs).containsExactly(1_000_000L, 1_060_000L);
    }

    @Test
    void batchHasWaitedThroughAPause_nextGapIsAsOldAsThePause() {
        finder.fetched(batch(6, 5), 5, 0, true);
        clock.advance(Duration.ofMinutes(10));
        finder.fetched(batch(7, 6), 6, 0, false);
        finder.fetched(batch(8, 7), 7, 0, true);
        finder.fetched(batch(10, 9), 8, 0, true);

        assertThat(gaps).map(OffsetGap::ageMs).containsExactly(600_000L);
    }

    @Test
    void partitionEndsWithAGap_hasMarkersFromThenOn() {
        finder.fetched(batch(7, 5), 5, 0, false);
        finder.fetched(batch(9, 8), 7, 0, true);
        finder.fetched(batch(11, 9), 9, 0, true);
        finder.fetched(batch(13, 12), 11, 0, true);

        assertThat(gaps).map(OffsetGap::hasMarkers).containsExactly(false, false, true, true);
    }

    private static FetchedRecords batch(long nextOffset, long... offsets) {
        return new FetchedRecords(
                new TopicPartition("in", 0),
                Arrays.stream(offsets)
                        .mapToObj(offset -> new LogRecord(offset, 0, null, null, LogRecord.NO_HEADERS))
                        .toList(),
                nextOffset);
    }
}
