package io.streamwright.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.BuiltInKeyValueStore;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.FollowerRole;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.store.changelog.RestoreTracker;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.snapshot.Bucket;
import io.streamwright.store.snapshot.SnapshotManifest;
import io.streamwright.store.snapshot.Snapshots;
import io.streamwright.testing.Warnings;
import io.streamwright.topology.RecordBuffer;
import io.streamwright.topology.TimeOrderedBuffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each instance here starts on an empty disk, and its transfers run when the test says so. */
final class SnapshotsTest {
    private static final String STORE = "store";
    private static final TopicPartition CHANGELOG = TaskSetup.changelogOf(STORE);
    private static final Duration INTERVAL = Duration.ofMinutes(15);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Serde<String> TEXT = Serdes.String();

    @TempDir
    private Path directory;

    private final FakeLog log = new FakeLog();
    private final FakeLog.Partition changelog = log.partition(CHANGELOG);
    private final ManualClock clock = new ManualClock(System.currentTimeMillis()); // files have real dates
    private final Queue<Runnable> transfers = new ArrayDeque<>();
    private StoreBuilder<?> builder = TaskSetup.strings(StoreLocation.PERSISTENT, STORE);
    private String applicationId = "app";
    private Bucket bucket;
    private int disks;

    @BeforeEach
    void createBucket() {
        log.tombstoneRetentionMs = OptionalLong.of(DAY.toMillis());
        bucket = Bucket.at(directory.resolve("bucket").toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(OS.WINDOWS)
    void directoryOfTheApplication_isClosedToOtherUsers(boolean existed) throws IOException {
        Path own = directory.resolve("bucket/app");
        if (existed) {
            Files.setPosixFilePermissions(Files.createDirectories(own), PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        bucket.put("app/store/0/object", Files.writeString(directory.resolve("object"), "rows"));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own)))
                .endsWith("---");
    }

    static Stream<Kind<?>> kinds() {
        var persistent = (BuiltInKeyValueStore) TaskSetup.supplier(StoreLocation.PERSISTENT, STORE);
        Headers headers = new RecordHeaders().add("trace", new byte[] {1});
        return Stream.of(
                new Kind<KeyValueStore<String, String>>(
                        "in memory",
                        TaskSetup.strings(StoreLocation.IN_MEMORY, STORE),
                        (store, key, time) -> store.put(key, "v" + time)),
                new Kind<TimestampedKeyValueStore<String, String>>(
                        "indexed by time",
                        Stores.timestampedKeyValueStoreBuilder(persistent.withRowsByTime(), TEXT, TEXT),
                        (store, key, time) -> store.put(key, ValueAndTimestamp.make("v", time))),
                new Kind<TimestampedWindowStoreWithHeaders<String, String>>(
                        "windows with headers",
                        Stores.timestampedWindowStoreWithHeadersBuilder(
                                Stores.persistentTimestampedWindowStoreWithHeaders(STORE, DAY, SECOND, false),
                                TEXT,
                                TEXT),
                        (store, key, time) -> store.put(key, ValueTimestampHeaders.make("v", time, headers), time)),
                new Kind<WindowStore<String, String>>(
                        "duplicates",
                        Stores.windowStoreBuilder(Stores.inMemoryWindowStore(STORE, DAY, SECOND, true), TEXT, TEXT),
                        (store, key, time) -> store.put(key, "v", time)),
                new Kind<SessionStore<String, String>>(
                        "sessions",
                        Stores.sessionStoreBuilder(Stores.persistentSessionStore(STORE, DAY), TEXT, TEXT),
                        (store, key, time) -> store.put(new Windowed<>(key, new SessionWindow(time, time)), "v")),
                new Kind<VersionedKeyValueStore<String, String>>(
                        "versions",
                        Stores.versionedKeyValueStoreBuilder(
                                Stores.persistentVersionedKeyValueStore(STORE, DAY), TEXT, TEXT),
                        (store, key, time) -> store.put(key, "v", time)),
                new Kind<TimeOrderedBuffer<String, String>>(
                        "suppression",
                        new BufferStoreSpec<>(STORE, TEXT, TEXT, true, Map.of(), false).builder(),
                        (store, key, time) -> {
                            store.advance(time);
                            store.put(
                                    time,
                                    new TimeOrderedBuffer.Update<>(key, "v", null, time, headers, Optional.empty()));
                        }),
                new Kind<RecordBuffer<String, String>>(
                        "join buffer",
                        RecordBufferSpec.builder(STORE, TEXT, TEXT),
                        (store, key, time) -> store.put(new Record<>(key, "v", time, headers), Optional.empty())));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void snapshotAndTail_giveTheEntriesOfTheWriter(Kind<?> kind) {
        builder = kind.builder();
        try (Instance writer = new Instance().restored()) {
            IntStream.range(0, 20).forEach(step -> kind.write(writer, "k" + step % 7, step * 1_000L));
            writer.upload();
            kind.write(writer, "k1", 18_500);

            try (Instance next = new Instance().restored()) {
                assertThat(next.stores.restoredRecords()).isOne();
                assertThat(next.entries()).isEqualTo(writer.entries());
                assertThat(next.stores
                                .named(STORE)
                                .checkpoints()
                                .marks()
                                .marks()
                                .size())
                        .isEqualTo(writer.stores
                                .named(STORE)
                                .checkpoints()
                                .marks()
                                .marks()
                                .size());
            }
        }
    }

    @Test
    void loadedStore_continuesFromItsDiskAfterARestart() {
        snapshotOf("a", "b");
        assertRestores(0, "a", "b");
        changelog.record("a", null);
        disks--;
        bucket = failingIn("get");

        assertRestores(1, "b");
    }

    @Test
    void interruptedRestoreOfALongChangelog_continuesWithASnapshot() {
        changelog.record("a", "1");
        IntStream.range(0, 60_000).forEach(offset -> changelog.invisible());
        log.recordsPerPoll(5_000);
        snapshotOf("b");
        try (var interrupted = new Instance()) {
            interrupted.step();
            clock.advance(Duration.ofSeconds(3));
            interrupted.step();
            assertThat(interrupted.keys()).containsExactly("a");
        }
        runTransfers();
        disks--;

        assertRestores(0, "a", "b");
    }

    @Test
    void crashBetweenTablesAndPosition_leavesAnEmptyStore() throws IOException {
        snapshotOf("a");
        try (var crashed = new Instance()) {
            CommittedStorage.Load load = crashed.stores.named(STORE).storage().prepareLoad(files(".sst"));
            assertThatThrownBy(() -> load.into(STORE, 1, null)).isInstanceOf(NullPointerException.class);
        }
        disks--;

        try (var restarted = new Instance()) {
            assertThat(restarted.keys()).isEmpty();
        }
    }

    @Test
    void tableThatRocksDbRefuses_leavesAnEmptyStore() throws IOException {
        try (Instance instance = new Instance().restored()) {
            instance.put("a");
            StoreSnapshots store = instance.stores.snapshotsOf(STORE).orElseThrow();
            CommittedStorage.Load load =
                    store.prepareLoad(List.of(Files.write(directory.resolve("table"), new byte[99])));

            assertThat(store.load(
                            new SnapshotManifest(9, new Checkpoint(log.topicId, 0, 9), List.of(), 0), List.of(load)))
                    .isPresent();
            assertThat(instance.keys()).isEmpty();
            assertThat(instance.stores.position(STORE)).isZero();
        }
    }

    @Test
    void standby_loadsASnapshotAndFollows() {
        snapshotOf("a", "b");
        try (var standby = new Instance();
                var follower = new ChangelogFollower(
                        log,
                        new PartitionLookups(log),
                        "app",
                        FollowerRole.STANDBY,
                        new RestoreTracker(RestoreProgress.NONE, standby.stores.view()),
                        clock)) {
            TaskReplica.allOf(standby.stores).forEach(follower::add);
            follower.step(Duration.ZERO);
            changelog.record("a", null);
            runTransfers();
            IntStream.range(0, 3).forEach(step -> follower.step(Duration.ZERO));

            assertThat(standby.keys()).containsExactly("b");
            assertThat(standby.stores.restoredRecords()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({
        ".sst, cut",
        ".sst, flipped",
        ".sst, missing",
        ".manifest, cut",
        ".manifest, flipped",
        ".manifest, empty",
        ".manifest, missing",
        ".manifest, swapped"
    })
    @Tag("slow")
    void damagedSnapshot_givesWayToTheOneBefore(String suffix, String damage) throws IOException {
        snapshotOf("a", "b");
        snapshotOf("c");
        Path newest = files(suffix).get(1);
        byte[] bytes = Files.readAllBytes(newest);
        switch (damage) {
            case "cut" -> Files.write(newest, Arrays.copyOf(bytes, bytes.length - 1));
            case "empty" -> Files.write(newest, new byte[0]);
            case "missing" -> Files.delete(newest);
            case "swapped" ->
                Files.write(newest, Files.readAllBytes(files(suffix).get(0)));
            default -> {
                bytes[20] ^= 1;
                Files.write(newest, bytes);
            }
        }

        assertRestores(1, "a", "b", "c");
        assertRestores(0, "a", "b", "c"); // it was replaced
    }

    @Test
    void snapshotOfARecreatedTopic_isIgnored() {
        snapshotOf("a");
        log.topicId = new Uuid(2, 2);
        changelog.truncateTo(0);
        changelog.record("x", "1").record("y", "1");

        assertRestores(2, "x", "y");
    }

    @Test
    void snapshotOlderThanTheTombstones_isNotDownloaded() {
        snapshotOf("a", "b");
        changelog.record("a", null).compactAway(0, 4);
        clock.advance(DAY);
        List<Object> read = new ArrayList<>();
        bucket = before("get", read::add);

        assertRestores(1, "b");
        assertThat(read).singleElement().asString().endsWith(".manifest");
    }

    @Test
    void tombstoneExpiresDuringTheDownload_storeIsRebuilt() {
        snapshotOf("a", "b");
        changelog.record("a", null);
        try (var instance = new Instance()) {
            instance.step();
            runTransfers();
            changelog.compactAway(0, 4);
            clock.advance(DAY);

            assertThat(instance.restored().keys()).containsExactly("b");
        }
    }

    @Test
    void snapshotBeforeTheStartOfTheChangelog_isIgnored() {
        snapshotOf("a");
        changelog.record("a", null).record("b", "1").startAt(3);

        assertRestores(1, "b");
    }

    @Test
    void snapshotOfRecordsThatTheLogHasLost_isDeletedBeforeTheLogRegrows() {
        snapshotOf("a", "lost");
        changelog.truncateTo(2);
        assertRestores(1, "a");
        changelog.record("x", "1").record("y", "1");

        assertRestores(2, "a", "x", "y");
    }

    @Test
    void snapshotInAnotherValueFormat_isIgnored() {
        snapshotOf("a");
        builder = TaskSetup.timestamped(StoreLocation.PERSISTENT, STORE);

        assertRestores(1, "a");
    }

    @Test
    void lruStore_hasNoSnapshots() throws IOException {
        builder = Stores.keyValueStoreBuilder(Stores.lruMap(STORE, 2), TEXT, TEXT);
        snapshotOf("a");

        assertThat(files("")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "get", "put"})
    void failingBucket_warnsOnceAndLeavesTheChangelog(String call) {
        bucket = failingIn(call);
        snapshotOf("a");

        assertThat(Warnings.of("io.streamwright.store.snapshot.SnapshotReports", () -> assertRestores(1, "a")))
                .singleElement()
                .asString()
                .contains("forbidden", "state.snapshot.location");
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "99, 6"})
    void slowBucket_isOvertakenOrLoadedLate(int polls, int records) {
        snapshotOf("a", "b", "c", "d", "e", "f");
        try (var instance = new Instance()) {
            instance.step();
            assertThat(instance.stores.restoredRecords()).isZero();
            clock.advance(Duration.ofSeconds(3));
            IntStream.range(0, polls).forEach(poll -> instance.step());
            assertThat(instance.stores.restoredRecords()).isEqualTo(records);
            runTransfers();

            assertThat(instance.restored().keys()).containsExactly("a", "b", "c", "d", "e", "f");
            assertThat(instance.stores.restoredRecords()).isEqualTo(records);
        }
    }

    @ParameterizedTest
    @EnumSource
    void commitDuringAnUpload_isLeftOut(StoreLocation location) throws IOException {
        builder = Stores.timestampedKeyValueStoreBuilder(
                ((BuiltInKeyValueStore) TaskSetup.supplier(location, STORE)).withRowsByTime(), TEXT, TEXT);
        IntStream.range(0, 5_000).forEach(row -> changelog.record("k" + row, "1"));
        log.recordsPerPoll(1_000);
        Queue<Runnable> duringUpload = new ArrayDeque<>();
        bucket = before("put", name -> Optional.ofNullable(duringUpload.poll()).ifPresent(Runnable::run));
        try (var writer = new Instance()) {
            List<Object> uploaded = new ArrayList<>();
            duringUpload.add(() -> {
                uploaded.add(writer.entries());
                TaskSetup.<KeyValueStore<String, ?>>store(writer.stores, STORE).delete("k1");
                writer.commit();
                writer.stores.named(STORE).storage().spill(STORE, true);
            });
            writer.restored();
            changelog.truncateTo(5_000);

            try (Instance next = new Instance().restored()) {
                assertThat(next.stores.restoredRecords()).isZero();
                assertThat(uploaded).containsExactly(next.entries());
            }
        }
    }

    @Test
    void closeDuringAnUpload_leavesNoSnapshot() throws IOException {
        builder = Stores.timestampedKeyValueStoreBuilder(
                ((BuiltInKeyValueStore) TaskSetup.supplier(StoreLocation.PERSISTENT, STORE)).withRowsByTime(),
                TEXT,
                TEXT);
        changelog.record("a", "1");
        List<Instance> open = new ArrayList<>();
        bucket = before("put", name -> open.get(0).close());
        open.add(new Instance());

        open.get(0).restored();

        assertThat(files("")).singleElement().asString().endsWith(".0.sst");
    }

    @Test
    void manyUploads_leaveTheTwoNewest() throws IOException {
        List.of("a", "b", "c", "d").forEach(this::snapshotOf);

        assertThat(files("")).hasSize(4);
        assertRestores(0, "a", "b", "c", "d");
    }

    /** A row has 1 kB. The fake log keeps its records on the heap, which needs half of the store's size. */
    @Test
    void onePercentChangesInEachInterval_uploadsAverageAtMostATenthOfTheStore() {
        int rows = Integer.getInteger("snapshot.rows", 2_000);
        int intervals = 25;
        var random = new Random(1);
        List<byte[]> values = Stream.generate(() -> new byte[1_000]).limit(997).toList();
        values.forEach(random::nextBytes);
        builder = TaskSetup.bytes(StoreLocation.PERSISTENT, STORE);
        for (int row = 0; row < rows; row++) {
            changelog.record(Ints.toByteArray(row), values.get(row % values.size()), 0, new Header[0]);
        }
        log.recordsPerPoll(1_000);
        var uploadedBytes = new AtomicLong();
        bucket = Proxies.around(Bucket.class, bucket, (method, arguments, call) -> {
            uploadedBytes.addAndGet(
                    method.equals("put") ? ((Path) arguments[1]).toFile().length() : 0);
            return call.get();
        });

        try (Instance writer = new Instance().restored()) {
            long storeBytes = uploadedBytes.getAndSet(0);
            KeyValueStore<Bytes, byte[]> store = TaskSetup.store(writer.stores, STORE);
            for (int interval = 0; interval < intervals; interval++) {
                for (int row = interval; row < rows; row += 100) {
                    store.put(Bytes.wrap(Ints.toByteArray(row)), values.get(random.nextInt(values.size())));
                }
                writer.commit();
                writer.upload();
            }

            System.out.printf(
                    "store: %d bytes, mean upload in an interval: %d bytes%n",
                    storeBytes, uploadedBytes.get() / intervals);
            assertThat(uploadedBytes.get() / intervals).isBetween(1L, storeBytes / 10);
            try (Instance next = new Instance().restored()) {
                assertThat(next.stores.restoredRecords()).isLessThan(rows / 5);
                KeyValueStore<Bytes, byte[]> loaded = TaskSetup.store(next.stores, STORE);
                for (int row = 0; row < rows; row++) {
                    Bytes key = Bytes.wrap(Ints.toByteArray(row));
                    assertThat(loaded.get(key)).isEqualTo(store.get(key));
                }
            }
        }
    }

    @Test
    void shortTail_snapshotIsReplacedAtHalfOfTheTombstoneRetention() throws IOException {
        log.tombstoneRetentionMs = OptionalLong.of(4 * INTERVAL.toMillis());
        IntStream.range(0, 50).forEach(row -> changelog.record("k" + row, "1"));

        snapshotOf("a");
        assertThat(files(".manifest")).hasSize(1);

        snapshotOf();
        assertThat(files(".manifest")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {".manifest", ".sst"})
    void connectionBreaksWithinAnObject_onlyThatObjectIsRequestedAgain(String suffix) {
        snapshotOf("a", "b");
        List<Object> requested = new ArrayList<>();
        bucket = Proxies.around(Bucket.class, bucket, (method, arguments, call) -> {
            if (!method.equals("get")) {
                return call.get();
            }
            boolean breaks = arguments[0].toString().endsWith(suffix) && !requested.contains(arguments[0]);
            requested.add(arguments[0]);
            return breaks ? breakingAfter(10) : call.get();
        });

        assertRestores(0, "a", "b");

        assertThat(requested).hasSize(3);
    }

    private static ReadableByteChannel breakingAfter(int bytes) {
        var unconnected = new PipedInputStream(); // each read throws an IOException
        return Channels.newChannel(new SequenceInputStream(new ByteArrayInputStream(new byte[bytes]), unconnected));
    }

    @Test
    void unchangedStore_isUploadedAgainOnlyAfterADay() throws IOException {
        snapshotOf("a");
        snapshotOf();
        assertThat(files(".manifest")).hasSize(1);

        clock.advance(DAY);
        assertRestores(0, "a");
        assertThat(files(".manifest")).hasSize(2);
    }

    @Test
    void abandonedSnapshots_areDeletedOnlyForTheOwnApplication() throws IOException {
        applicationId = "app-2";
        snapshotOf("a");
        applicationId = "app";
        assertRestores(1, "a");
        Files.writeString(directory.resolve("bucket/app/notes.txt"), "");
        log.topicId = new Uuid(2, 2);
        changelog.truncateTo(0);
        clock.advance(Duration.ofDays(8));

        assertRestores(0);

        assertThat(bucket.list("app/")).containsExactly("app/notes.txt");
        assertThat(bucket.list("app-2/")).hasSize(2);
    }

    @Test
    void s3WithoutItsModule_namesTheArtifact() {
        assertThatThrownBy(() -> Bucket.at("s3://state?region=us-east-1&endpoint=http://127.0.0.1:1"))
                .hasMessageContaining("streams-s3");
    }

    /** Commits each key, which takes two offsets, and lets a snapshot become due. */
    private void snapshotOf(String... keys) {
        try (Instance writer = new Instance().restored()) {
            Stream.of(keys).forEach(writer::put);
            writer.upload();
        }
    }

    private void assertRestores(int records, String... keys) {
        try (Instance instance = new Instance().restored()) {
            assertThat(instance.keys()).containsExactly(keys);
            assertThat(instance.stores.restoredRecords()).as("records read").isEqualTo(records);
            assertThat(instance.disk
                            .resolve(Snapshots.SCRATCH_DIRECTORY)
                            .toFile()
                            .list())
                    .isNullOrEmpty();
        }
    }

    private List<Path> files(String suffix) throws IOException {
        return bucket.list("app/").stream()
                .filter(name -> name.endsWith(suffix))
                .sorted()
                .map(directory.resolve("bucket")::resolve)
                .toList();
    }

    private Bucket failingIn(String call) {
        return before(call, name -> {
            throw new UncheckedIOException(new IOException("forbidden"));
        });
    }

    private Bucket before(String watched, Consumer<Object> action) {
        return Proxies.around(Bucket.class, bucket, (method, arguments, call) -> {
            if (method.equals(watched)) {
                action.accept(arguments[0]);
            }
            return call.get();
        });
    }

    private void runTransfers() {
        while (!transfers.isEmpty()) {
            transfers.remove().run();
        }
    }

    private final class Instance implements AutoCloseable {
        final Path disk = directory.resolve("disk" + disks++);
        final TaskSetup setup = new TaskSetup(disk.resolve("task")).logged(builder);
        final Snapshots snapshots =
                new Snapshots(bucket, applicationId, disk, INTERVAL.toMillis(), transfers::add, clock);
        final Restorer restorer =
                new Restorer(log, new PartitionLookups(log), RestoreProgress.NONE, Optional.of(snapshots));
        final TaskStores stores;
        final RestoreProcess process;

        Instance() {
            setup.clock = clock;
            stores = setup.open();
            process = restorer.start(stores, Map.of(), CompletableFuture.completedFuture(null));
        }

        /** Like a worker, steps only if the process is not waiting. */
        boolean step() {
            return (!process.isWaiting() && process.step()) || (restorer.poll(Duration.ZERO) && process.step());
        }

        Instance restored() {
            for (int steps = 0; !step(); steps++) {
                assertThat(steps).isLessThan(100 + changelog.endOffset());
                runTransfers();
            }
            process.close();
            runTransfers();
            return this;
        }

        void put(String key) {
            TaskSetup.<KeyValueStore<String, String>>store(stores, STORE).put(key, "1");
            commit();
        }

        void commit() {
            stores.writeChanges(
                    (partition, timestamp, key, value, headers) -> changelog.record(key, value, timestamp, headers));
            stores.seal();
            stores.commit(Map.of(CHANGELOG, (long) changelog.endOffset()));
            changelog.invisible();
        }

        void upload() {
            clock.advance(INTERVAL);
            stores.flushIfDue();
            runTransfers();
        }

        List<String> keys() {
            return entries().get(STORE).keySet().stream()
                    .map(key -> new String(key.get(), UTF_8))
                    .toList();
        }

        Map<String, Map<Bytes, Bytes>> entries() {
            OpenStore store = stores.named(STORE);
            return Maps.toMap(store.bytes().parts(), part -> {
                Map<Bytes, Bytes> entries = new TreeMap<>();
                try (BytesIterator all = store.storage().store(part).iterate(KeyRange.ALL, true)) {
                    for (; all.isValid(); all.advance()) {
                        entries.put(all.key(), Bytes.wrap(all.value()));
                    }
                }
                return entries;
            });
        }

        @Override
        public void close() {
            try (snapshots;
                    stores;
                    restorer) {
                process.close();
            }
        }
    }

    record Kind<S>(String name, StoreBuilder<?> builder, Write<S> write) {
        private void write(Instance instance, String key, long timeMs) {
            instance.setup.timestamp = timeMs;
            write.to(TaskSetup.store(instance.stores, STORE), key, timeMs);
            instance.commit();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    interface Write<S> {
        void to(S store, String key, long timeMs);
    }
}
