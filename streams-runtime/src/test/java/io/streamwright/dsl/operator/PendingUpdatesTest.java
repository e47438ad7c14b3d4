package io.streamwright.dsl.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One update for each key leaves with the commit. */
final class PendingUpdatesTest {
    @RegisterExtension
    final InsideTask task = new InsideTask().withStore("rows", Serdes.String()).withStore("arrays", Serdes.ByteArray());

    private PendingUpdates<String, String> updates;
    private TableStore<String, String> store;

    @BeforeEach
    void createCache() {
        updates = new PendingUpdates<>(task.context(), true);
        store = task.context().getStateStore("rows");
    }

    private void add(PendingUpdates<String, String> pending, Record<String, Change<String>> update) {
        add(pending, store, update);
    }

    private static <K> void add(
            PendingUpdates<K, String> pending, TableStore<K, String> rows, Record<K, Change<String>> update) {
        StoredRow<K, String> before = rows.write(update.key(), update.value().oldValue(), 1, null);
        String value = update.value().newValue();
        pending.send(
                update, value, update.timestamp(), before, rows.write(update.key(), value, update.timestamp(), before));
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
        updates.emitPending();
        // then
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("k", "d", "a", 3)));
    }

    @Test
    void updatesOfSeveralKeys_leaveInTheOrderOfTheirLastWrites() {
        // given
        add(updates, update("first", "1", null, 1));
        add(updates, update("second", "2", null, 2));
        add(updates, update("first", "3", "1", 3));
        // when
        updates.emitPending();
        // then
        assertThat(task.takeForwarded())
                .isEqualTo(List.of(update("second", "2", null, 2), update("first", "3", null, 3)));
    }

    @Test
    void rowThatCameAndWent_isNoUpdate() {
        // given
        add(updates, update("k", "a", null, 1));
        add(updates, update("k", null, "a", 2));
        // when
        updates.emitPending();
        // then
        assertThat(task.takeForwarded()).isEmpty();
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
        task.onForward(record -> known.add(known("first") + "," + known("second")));
        updates.emitPending();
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
        updates.emitPending();
        // then
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("k", "a", "a", 2)));
    }

    @Test
    void emittedUpdates_doNotComeAgain() {
        // given
        add(updates, update("k", "a", null, 1));
        updates.emitPending();
        task.takeForwarded();
        // when
        add(updates, update("k", "b", "a", 2));
        updates.emitPending();
        // then
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("k", "b", "a", 2)));
    }

    @Test
    void updateThatComesInDuringTheEmission_waitsForTheNext() {
        // given a topology that feeds back once
        add(updates, update("k", "a", null, 1));
        boolean[] fedBack = {false};
        task.onForward(record -> {
            if (!fedBack[0]) {
                fedBack[0] = true;
                add(updates, update("late", "x", null, 2));
            }
        });
        // when
        updates.emitPending();
        // then
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("k", "a", null, 1)));
        updates.emitPending();
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("late", "x", null, 2)));
    }

    @Test
    void keyThatIsUpdatedAgainDuringTheEmission_continuesFromTheForwardedValue() {
        add(updates, update("k", "b", "a", 1));
        task.onForward(record -> {
            if (record.timestamp() == 1) {
                add(updates, update("k", "c", "b", 2));
            }
        });

        updates.emitPending();
        assertThat(task.takeForwarded()).containsExactly(update("k", "b", "a", 1));
        assertThat(known("k")).isEqualTo("b");
        add(updates, update("k", "d", "c", 3));
        updates.emitPending();

        assertThat(task.takeForwarded()).containsExactly(update("k", "d", "b", 3));
    }

    @Test
    void failureDownstream_leavesTheOtherUpdatesCached() {
        updates = new PendingUpdates<>(contextFailingFor("failing"), true);
        add(updates, update("failing", "a", null, 1));
        add(updates, update("other", "b", null, 2));

        assertThatThrownBy(updates::emitPending).hasMessage("downstream");
        task.takeForwarded();
        updates.emitPending();

        assertThat(task.takeForwarded()).containsExactly(update("other", "b", null, 2));
    }

    /** Throws before the task sees the record, because a task refuses further records after a child has failed. */
    @SuppressWarnings("unchecked") // the proxy has the types of its delegate
    private ProcessorContext<String, Change<String>> contextFailingFor(String key) {
        InvocationHandler failing = (proxy, method, arguments) -> {
            if (method.getName().equals("emit")
                    && key.equals(new String(
                            ((Supplier<HeldResult>) arguments[0]).get().key(), UTF_8))) {
                throw new IllegalStateException("downstream");
            }
            return method.invoke(task.context(), arguments);
        };
        Class<?>[] types = {ProcessorContext.class, OperatorNotes.class};
        return (ProcessorContext<String, Change<String>>)
                Proxy.newProxyInstance(getClass().getClassLoader(), types, failing);
    }

    @Test
    void oldValuesThatNobodyAskedFor_areLeftOut() {
        // given
        PendingUpdates<String, String> withoutOldValues = new PendingUpdates<>(task.context(), false);
        add(withoutOldValues, update("k", null, "a", 1));
        // when
        withoutOldValues.emitPending();
        // then
        assertThat(task.takeForwarded()).isEqualTo(List.of(update("k", null, null, 1)));
    }

    @Test
    void headersOfTheLastWrite_leaveWithTheUpdate() {
        // given
        RecordHeaders headers = new RecordHeaders();
        headers.add("trace", new byte[] {7});
        add(updates, update("k", "a", null, 1));
        add(updates, new Record<>("k", new Change<>("b", "a"), 2, headers));
        // when
        updates.emitPending();
        // then
        assertThat(task.takeForwarded().get(0).headers().lastHeader("trace").value())
                .containsExactly(7);
    }

    @Test
    void arraysAsKeys_areToldApartByContent() {
        // given
        PendingUpdates<byte[], String> byArray = new PendingUpdates<>(task.context(), true);
        TableStore<byte[], String> arrayStore = task.context().getStateStore("arrays");
        add(byArray, arrayStore, new Record<>(bytes("k"), new Change<>("a", null), 1));
        add(byArray, arrayStore, new Record<>(bytes("other"), new Change<>("x", null), 2));
        add(byArray, arrayStore, new Record<>(bytes("k"), new Change<>("b", "a"), 3));
        // when
        byArray.emitPending();
        // then
        assertThat(task.takeForwarded())
                .extracting(record -> new String((byte[]) record.key(), StandardCharsets.UTF_8) + "="
                        + ((Change<?>) record.value()).newValue())
                .containsExactly("other=x", "k=b");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
