package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.store.committed.StoreInvariantException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restoring brings a store to the committed end of its changelog, and never further than that or less. */
final class RestoreProcessTest {
    private static final String STORE = "store";
    private static final TopicPartition CHANGELOG = TaskSetup.changelogOf(STORE);
    private static final int MAX_STEPS = 1_000;

    @TempDir
    private Path directory;

    private final FakeLog log = new FakeLog();
    private final Progress progress = new Progress();
    private TaskSetup setup;

    @BeforeEach
    void oneStore() {
        setup = new TaskSetup(directory).logged(TaskSetup.strings(StoreLocation.PERSISTENT, STORE));
    }

    /** Records its calls. */
    private static final class Progress implements RestoreProgress {
        private final List<String> events = new ArrayList<>();

        @Override
        public void started(String store, TopicPartition changelog, long startOffset, long endOffset) {
            events.add("started " + store + " " + startOffset + ".." + endOffset);
        }

        @Override
        public void restored(String store, TopicPartition changelog, long nextOffset, long records) {
            events.add("restored " + store + " " + records + " up to " + nextOffset);
        }

        @Override
        public void finished(String store, TopicPartition changelog, long records) {
            events.add("finished " + store + " " + records);
        }

        @Override
        public void suspended(String store, TopicPartition changelog, long records) {
            events.add("suspended " + store + " " + records);
        }
    }

    private void restore(TaskStores stores) {
        restore(stores, Map.of());
    }

    private void restore(TaskStores stores, Map<TopicPartition, OffsetAndMetadata> offsets) {
        try (SingleRestore process = new SingleRestore(log, stores, offsets, progress)) {
            int steps = 0;
            while (!process.step()) {
                assertThat(++steps).isLessThan(MAX_STEPS);
            }
        }
    }

    private static Map<String, String> content(TaskStores stores) {
        Map<String, String> content = new TreeMap<>();
        KeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
        try (KeyValueIterator<String, String> all = store.all()) {
            while (all.hasNext()) {
                KeyValue<String, String> entry = all.next();
                content.put(entry.key, entry.value);
            }
        }
        return content;
    }

    @Test
    void freshStore_isRestoredToTheEnd() {
        // given
        log.partition(CHANGELOG)
                .record("a", "1")
                .record("b", "2")
                .record("a", "3")
                .record("b", null)
                .invisible();
        try (TaskStores stores = setup.open()) {
            // when
            restore(stores);
            // then
            assertThat(content(stores)).containsOnly(Map.entry("a", "3"));
            assertThat(stores.position(STORE)).isEqualTo(5);
            assertThat(progress.events)
                    .containsExactly(
                            "started store 0..5",
                            "restored store 3 up to 3",
                            "restored store 1 up to 5",
                            "finished store 4");
        }
    }

    @Test
    void completeStore_readsNothing() {
        log.partition(CHANGELOG).record("a", "1").invisible();
        try (TaskStores stores = setup.open()) {
            restore(stores);
        }
        progress.events.clear();
        // when it is opened again after a clean close
        try (TaskStores stores = setup.open()) {
            restore(stores);
            // then
            assertThat(progress.events).containsExactly("started store 2..2", "finished store 0");
            assertThat(content(stores)).containsEntry("a", "1");
        }
    }

    /** It ends with a commit marker, with aborted data and its marker, or with a gap where the marker was. */
    @Test
    void changelogEndingWithoutAVisibleRecord_isComplete() {
        log.recordsPerPoll(1)
                .partition(CHANGELOG)
                .record("a", "1")
                .invisible()
                .invisible()
                .invisible();
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(stores.position(STORE)).isEqualTo(4);
            assertThat(progress.events).last().isEqualTo("finished store 1");
        }
    }

    @Test
    void changelogOfNothingButMarkers_isComplete() {
        log.partition(CHANGELOG).invisible().invisible();
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(stores.position(STORE)).isEqualTo(2);
            assertThat(progress.events).last().isEqualTo("finished store 0");
        }
    }

    @Test
    void emptyChangelog_isCompleteAtOnce() {
        log.partition(CHANGELOG);
        try (TaskStores stores = setup.open();
                SingleRestore process = new SingleRestore(log, stores, progress)) {
            assertThat(process.step()).isTrue();
        }
    }

    @Test
    void openTransactionOfAnotherProducer_isWaitedForAndNamed() {
        log.partition(CHANGELOG).record("a", "1").invisible().record("a", "2").stableAt(1);
        try (TaskStores stores = setup.open();
                SingleRestore process = new SingleRestore(log, stores, progress)) {
            assertThat(process.step()).isFalse();
            assertThat(process.step()).isFalse();
            assertThat(process.waitingFor().orElseThrow())
                    .contains("offset 1 of " + CHANGELOG, "ends at 3", "open transaction");

            log.partition(CHANGELOG).stableAt(3);

            assertThat(process.step()).isTrue();
            assertThat(content(stores)).containsEntry("a", "2");
        }
    }

    @Test
    void restoreThatWasClosedInTheMiddle_continuesWhereItWas() {
        // given
        FakeLog.Partition changelog = log.recordsPerPoll(10).partition(CHANGELOG);
        for (int i = 0; i < 100; i++) {
            changelog.record("key " + i, "value " + i);
        }
        // when closed at 30 %
        try (TaskStores stores = setup.open();
                SingleRestore process = new SingleRestore(log, stores, progress)) {
            for (int step = 0; step < 3; step++) {
                assertThat(process.step()).isFalse();
            }
            assertThat(stores.position(STORE)).isEqualTo(30);
        }
        assertThat(progress.events).last().isEqualTo("suspended store 30");
        progress.events.clear();
        // then the next start reads the other 70 %
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(progress.events).startsWith("started store 30..100").endsWith("finished store 70");
            assertThat(content(stores)).hasSize(100).containsEntry("key 17", "value 17");
        }
    }

    @Test
    void storeAheadOfItsChangelog_isRefusedWithBothOffsetsAndTheRemedy() {
        log.partition(CHANGELOG).record("a", "1").record("b", "2").invisible();
        try (TaskStores stores = setup.open()) {
            restore(stores);
        }
        // when the log comes back shorter
        FakeLog shorter = new FakeLog();
        shorter.partition(CHANGELOG).record("a", "1");
        // then
        try (TaskStores stores = setup.open();
                SingleRestore process = new SingleRestore(shorter, stores, progress)) {
            assertThatThrownBy(() -> process.step())
                    .isInstanceOf(StoreInvariantException.class)
                    .hasMessageContainingAll(
                            "store store",
                            "0_1",
                            directory.toString(),
                            "offset 3",
                            "ends at 1",
                            "reset the application")
                    .hasMessageContaining(CHANGELOG.toString());
        }
    }

    @Test
    void changelogThatBeginsLater_isRestoredFromItsStart() {
        log.partition(CHANGELOG)
                .record("a", "1")
                .record("b", "2")
                .record("c", "3")
                .startAt(1);
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(content(stores).keySet()).containsExactly("b", "c");
        }
    }

    @Test
    void storeWhoseTailTheLogNoLongerHolds_isEmptiedAndRestoredFromTheStart() {
        // given a store at offset 2
        log.partition(CHANGELOG).record("gone", "1").record("kept", "2");
        try (TaskStores stores = setup.open()) {
            restore(stores);
        }
        // when the deletion of its key was cut off meanwhile
        log.partition(CHANGELOG)
                .record("gone", null)
                .record("kept", "4")
                .record("new", "5")
                .startAt(3);
        // then
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(content(stores)).containsOnlyKeys("kept", "new");
            assertThat(stores.position(STORE)).isEqualTo(5);
        }
    }

    @Test
    void recordsCutOffWhileRestoring_areFollowedFromTheNewStart() {
        log.recordsPerPoll(1)
                .partition(CHANGELOG)
                .record("a", "1")
                .record("b", "2")
                .record("c", "3");
        try (TaskStores stores = setup.open();
                SingleRestore process = new SingleRestore(log, stores, progress)) {
            process.step();
            // when
            log.partition(CHANGELOG).startAt(2);
            while (!process.step()) {}
            // then
            assertThat(content(stores)).containsOnlyKeys("c");
        }
    }

    @Test
    void sourceTopicAsChangelog_isRestoredUpToWhereTheTaskReadsOn() {
        // given
        TopicPartition source = new TopicPartition("input", 1);
        setup = new TaskSetup(directory)
                .with(new TaskStore(TaskSetup.strings(StoreLocation.PERSISTENT, STORE), Optional.of(source), false));
        log.partition(source).record("a", "1").record("b", "2").record("a", "to be processed");
        log.committed(source, 1); // as a former coordinator would say
        try (TaskStores stores = setup.open()) {
            // when
            restore(stores, Map.of(source, new OffsetAndMetadata(2)));
            // then
            assertThat(content(stores)).containsEntry("a", "1").containsEntry("b", "2");
            assertThat(stores.position(STORE)).isEqualTo(2);
        }
    }

    @Test
    void timestampedStore_takesTheTimestampOfTheRecord() {
        setup = new TaskSetup(directory).logged(TaskSetup.timestamped(StoreLocation.IN_MEMORY, STORE));
        log.partition(CHANGELOG).record("a".getBytes(StandardCharsets.UTF_8), new byte[] {'1'}, 42);
        try (TaskStores stores = setup.open()) {
            restore(stores);
            TimestampedKeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
            assertThat(store.get("a")).isEqualTo(ValueAndTimestamp.make("1", 42));
        }
    }

    @Test
    void severalStores_areRestoredTogether() {
        setup.logged(TaskSetup.strings(StoreLocation.IN_MEMORY, "other"));
        log.recordsPerPoll(2);
        log.partition(CHANGELOG).record("a", "1").record("b", "2").record("c", "3");
        log.partition(TaskSetup.changelogOf("other")).record("x", "1");
        try (TaskStores stores = setup.open()) {
            restore(stores);
            assertThat(progress.events).contains("finished store 3", "finished other 1");
            KeyValueStore<String, String> other = TaskSetup.store(stores, "other");
            assertThat(other.get("x")).isEqualTo("1");
        }
    }
}
