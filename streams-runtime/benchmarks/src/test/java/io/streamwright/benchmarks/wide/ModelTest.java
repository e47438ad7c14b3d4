package io.streamwright.benchmarks.wide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

final class ModelTest {
    private static final Backlog BACKLOG = Backlog.Shape.PLAIN.of(1_000);

    @Test
    void resultsInAnotherOrder_pass() {
        assertThat(copy(BACKLOG.events().reversed()).summary()).isEqualTo(Model.COPY.expected(BACKLOG));
    }

    @Test
    void duplicateInPlaceOfALostResult_fails() {
        List<Event> results = new ArrayList<>(BACKLOG.events());
        results.set(0, results.getLast());

        assertThatThrownBy(() -> copy(results).summary().verifyEqualTo(Model.COPY.expected(BACKLOG)))
                .hasMessage("some of the 1000 results are wrong");
    }

    @Test
    void resultWithAnotherHeader_fails() {
        Event first = BACKLOG.events().getFirst();
        Tally tally = copy(BACKLOG.events().subList(1, BACKLOG.records()));
        tally.put(
                Longs.toByteArray(first.key()), BACKLOG.valueOf(first), List.of(new RecordHeader("more", new byte[0])));

        assertThat(tally.summary()).isNotEqualTo(Model.COPY.expected(BACKLOG));
    }

    @Test
    void updatesOfATable_onlyTheLastCounts() {
        Tally tally = Model.SUMS.newTally();
        Map<Long, Long> sums = new HashMap<>();
        BACKLOG.events().forEach(event -> tally.put(event.key(), sums.merge(event.key(), event.value(), Long::sum)));

        assertThat(tally.summary()).isEqualTo(Model.SUMS.expected(BACKLOG));
    }

    private static Tally copy(List<Event> events) {
        Tally tally = Model.COPY.newTally();
        events.forEach(event -> tally.put(event.key(), event.value()));
        return tally;
    }
}
