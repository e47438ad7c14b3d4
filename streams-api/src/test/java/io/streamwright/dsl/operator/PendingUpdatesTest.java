package io.streamwright.dsl.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.dsl.fake.FakeContext;
import io.streamwright.dsl.fake.FakeTableStore;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.StoredRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

/** One update for each key leaves with the commit. */
final class PendingUpdatesTest {
    private final FakeContext<String, Change<String>> context = new FakeContext<>();
    private final PendingUpdates<String, String> updates = new PendingUpdates<>(context, true);
    private final FakeTableStore<String, String> store = new FakeTableStore<>("rows", Serdes.String(), Serdes.String());

    private void add(PendingUpdates<String, String> pending, Record<String, Change<String>> update) {
        add(pending, store, update);
    }

    private static <K> void add(
            PendingUpdates<K, String> pending, FakeTableStore<K, String> rows, Record<K, Change<String>> update) {
        StoredRow<K, String> before = rows.write(update.key(), update.value().oldValue(), 1, null);
        pending.add(update, RowUpdate.write(rows, update.key(), update.value().newValue(), update.timestamp(), before));
    }

    private static Record<String, Change<String>> update(String key, String newValue, String oldValue, long timestamp) {
        return new Record<>(key, new Change<>(newValue, oldValue), timestamp);
    }

    @Test
    void severalUpdatesOfAKey_leaveAsOne_fromTheOldestOldToTheNewestNewValue() {
        // given
        add(updates, update("k", "b", "a", 1));
        add(updates, update("k", "c", "b", 5));
        add(updates, update("k", "d", "c", 3));
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("k", "d", "a", 3)));
    }

    @Test
    void updatesOfSeveralKeys_leaveInTheOrderOfTheirLastWrites() {
        // given
        add(updates, update("first", "1", null, 1));
        add(updates, update("second", "2", null, 2));
        add(updates, update("first", "3", "1", 3));
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded())
                .isEqualTo(List.of(update("second", "2", null, 2), update("first", "3", null, 3)));
    }

    @Test
    void rowThatCameAndWent_isNoUpdate() {
        // given
        add(updates, update("k", "a", null, 1));
        add(updates, update("k", null, "a", 2));
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded()).isEmpty();
    }

    @Test
    void rowThatWaits_isKnownDownstreamAsItWas_untilItIsForwarded() {
        // given two keys that wait
        add(updates, update("first", "b", "a", 5));
        add(updates, update("first", "c", "b", 6));
        add(updates, update("second", "1", null, 7));
        assertThat(updates.lastForwarded(store.row("first")).read()).isEqualTo(ValueAndTimestamp.make("a", 1));
        assertThat(known("third")).isNull();
        // when
        List<String> known = new ArrayList<>();
        context.forwardingTo((record, child) -> known.add(known("first") + "," + known("second")));
        updates.emit();
        // then
        assertThat(known).containsExactly("c,null", "c,1");
    }

    private String known(String key) {
        return updates.lastForwarded(store.row(key)).value();
    }

    @Test
    void rowThatIsTheSameAgain_isAnUpdate() {
        // given
        add(updates, update("k", "b", "a", 1));
        add(updates, update("k", "a", "b", 2));
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("k", "a", "a", 2)));
    }

    @Test
    void emittedUpdates_doNotComeAgain() {
        // given
        add(updates, update("k", "a", null, 1));
        updates.emit();
        context.takeForwarded();
        // when
        add(updates, update("k", "b", "a", 2));
        updates.emit();
        // then
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("k", "b", "a", 2)));
    }

    @Test
    void updateThatComesInDuringTheEmission_waitsForTheNext() {
        // given a topology that feeds back once
        add(updates, update("k", "a", null, 1));
        boolean[] fedBack = {false};
        context.forwardingTo((record, child) -> {
            if (!fedBack[0]) {
                fedBack[0] = true;
                add(updates, update("late", "x", null, 2));
            }
        });
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("k", "a", null, 1)));
        updates.emit();
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("late", "x", null, 2)));
    }

    @Test
    void keyThatIsUpdatedAgainDuringTheEmission_continuesFromTheForwardedValue() {
        add(updates, update("k", "b", "a", 1));
        context.forwardingTo((record, child) -> {
            if (record.timestamp() == 1) {
                add(updates, update("k", "c", "b", 2));
            }
        });

        updates.emit();
        assertThat(context.takeForwarded()).containsExactly(update("k", "b", "a", 1));
        assertThat(known("k")).isEqualTo("b");
        add(updates, update("k", "d", "c", 3));
        updates.emit();

        assertThat(context.takeForwarded()).containsExactly(update("k", "d", "b", 3));
    }

    @Test
    void failureDownstream_leavesTheOtherUpdatesCached() {
        add(updates, update("failing", "a", null, 1));
        add(updates, update("other", "b", null, 2));
        context.forwardingTo((record, child) -> {
            if (record.key().equals("failing")) {
                throw new IllegalStateException("downstream");
            }
        });

        assertThatThrownBy(updates::emit).hasMessage("downstream");
        context.takeForwarded();
        updates.emit();

        assertThat(context.takeForwarded()).containsExactly(update("other", "b", null, 2));
    }

    @Test
    void oldValuesThatNobodyAskedFor_areLeftOut() {
        // given
        PendingUpdates<String, String> withoutOldValues = new PendingUpdates<>(context, false);
        add(withoutOldValues, update("k", null, "a", 1));
        // when
        withoutOldValues.emit();
        // then
        assertThat(context.takeForwarded()).isEqualTo(List.of(update("k", null, null, 1)));
    }

    @Test
    void headersOfTheLastWrite_leaveWithTheUpdate() {
        // given
        RecordHeaders headers = new RecordHeaders();
        headers.add("trace", new byte[] {7});
        add(updates, update("k", "a", null, 1));
        add(updates, new Record<>("k", new Change<>("b", "a"), 2, headers));
        // when
        updates.emit();
        // then
        assertThat(context.takeForwarded().get(0).headers().lastHeader("trace").value())
                .containsExactly(7);
    }

    @Test
    void arraysAsKeys_areToldApartByContent() {
        // given
        FakeContext<byte[], Change<String>> arrays = new FakeContext<>();
        PendingUpdates<byte[], String> byArray = new PendingUpdates<>(arrays, true);
        FakeTableStore<byte[], String> arrayStore = new FakeTableStore<>("rows", Serdes.ByteArray(), Serdes.String());
        add(byArray, arrayStore, new Record<>(bytes("k"), new Change<>("a", null), 1));
        add(byArray, arrayStore, new Record<>(bytes("other"), new Change<>("x", null), 2));
        add(byArray, arrayStore, new Record<>(bytes("k"), new Change<>("b", "a"), 3));
        // when
        byArray.emit();
        // then
        assertThat(arrays.takeForwarded())
                .extracting(record -> new String(record.key(), StandardCharsets.UTF_8) + "="
                        + record.value().newValue())
                .containsExactly("other=x", "k=b");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
