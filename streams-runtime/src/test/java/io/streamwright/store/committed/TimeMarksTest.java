package io.streamwright.store.committed;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.store.committed.TimeMarks.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class TimeMarksTest {
    private static final long KEPT_MS = 10_000;

    @Test
    void randomCommits_expireNoLiveRecord_andKeepFewOthers() {
        var random = new SplittableRandom(1);
        List<Long> times = new ArrayList<>(); // by offset
        TimeMarks marks = TimeMarks.NONE;
        long observedMs = 0;
        while (observedMs < 10 * KEPT_MS) {
            observedMs += random.nextLong(3) * random.nextLong(20);
            times.add(observedMs);
            marks = marks.after(new Mark(times.size(), observedMs), observedMs - KEPT_MS);

            int expired = (int) marks.expiredOffset();
            if (expired > 0) {
                assertThat(times.get(expired - 1)).isLessThan(observedMs - KEPT_MS);
            }
            assertThat(times.get(expired)).isGreaterThan(observedMs - KEPT_MS - KEPT_MS / 7);
        }
    }

    @Test
    void windowsThatNeverExpire_needFewMarks() {
        TimeMarks marks = TimeMarks.NONE;
        for (long offset = 1; offset <= 1_000; offset++) {
            marks = marks.after(new Mark(offset, offset), 0);
        }

        assertThat(marks.expiredOffset()).isZero();
        assertThat(marks.marks()).hasSizeLessThan(20).endsWith(new Mark(1_000, 1_000));
    }
}
