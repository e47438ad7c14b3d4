package io.streamwright.store;

import static io.streamwright.store.ModelRun.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionStore;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.BuiltInSessionStore;
import io.streamwright.state.spec.StoreLocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** Under random operations, a session store agrees with a sorted map of sessions. */
@Tag("slow")
final class SessionModelTest {
    private static final long RETENTION_MS = 150_000;
    private static final long STEP_MS = 20_000;

    /** Keys that are prefixes of others, also when followed by the first bytes of a timestamp. */
    private static final List<Bytes> KEYS = Stream.of(
                    "", "00", "0000", "61", "610000", "6100000000000000", "ff", "ffff")
            .map(hex -> Bytes.wrap(HexFormat.of().parseHex(hex)))
            .toList();

    enum Kind {
        PUT,
        PUT_AGAIN,
        REMOVE,
        FETCH_SESSION,
        FIND_OF_KEY,
        FIND_OF_KEYS,
        FETCH_OF_KEY,
        FETCH_OF_KEYS,
        FIND_BY_END,
        ALL,
        SEAL,
        COMMIT,
        COMMIT_AT_ONCE,
        ROLLBACK,
        RESTART
    }

    /** An operation; times count in steps. */
    record Step(Kind kind, int key, int otherKey, int time, int otherTime) {
        long startMs() {
            return Math.min(time, otherTime) * STEP_MS;
        }

        long endMs() {
            return Math.max(time, otherTime) * STEP_MS;
        }
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Integer> key = Arbitraries.integers().between(0, KEYS.size() - 1);
        Arbitrary<Integer> time = Arbitraries.integers().between(0, 30);
        return Combinators.combine(Arbitraries.of(Kind.class), key, key, time, time)
                .as(Step::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(150);
    }

    @Property
    void persistentStore_keepsWhatTheModelKeeps(@ForAll("steps") List<Step> steps) throws IOException {
        check(new BuiltInSessionStore(STORE, StoreLocation.PERSISTENT, RETENTION_MS, false), steps);
    }

    @Property
    void persistentStoreInOrderOfTime_keepsWhatTheModelKeeps(@ForAll("steps") List<Step> steps) throws IOException {
        check(new BuiltInSessionStore(STORE, StoreLocation.PERSISTENT, RETENTION_MS, true), steps);
    }

    @Property
    void inMemoryStore_keepsWhatTheModelKeeps(@ForAll("steps") List<Step> steps, @ForAll boolean timeOrdered)
            throws IOException {
        check(new BuiltInSessionStore(STORE, StoreLocation.IN_MEMORY, RETENTION_MS, timeOrdered), steps);
    }

    private static void check(BuiltInSessionStore supplier, List<Step> steps) throws IOException {
        try (Run run = new Run(supplier, steps.size() % 2 == 0)) {
            steps.forEach(run::step);
        }
    }

    /** A session of a key, in the order in which those of one key come. */
    private record Session(Bytes key, long start, long end) implements Comparable<Session> {
        @Override
        public int compareTo(Session other) {
            return Comparator.comparing(Session::key)
                    .thenComparingLong(Session::end)
                    .thenComparingLong(Session::start)
                    .compare(this, other);
        }

        Windowed<Bytes> windowed() {
            return new Windowed<>(key, new SessionWindow(start, end));
        }

        @Override
        public String toString() {
            return HexFormat.of().formatHex(key.get()) + "@" + start + "-" + end;
        }
    }

    /** The expected contents of a store. */
    private record Content(TreeMap<Session, String> sessions, long observed) {
        boolean isLive(Session session) {
            return session.end > observed - RETENTION_MS;
        }

        Content with(Session session, String value) {
            if (!isLive(session)) {
                return this;
            }
            TreeMap<Session, String> changed = new TreeMap<>(sessions);
            if (value == null) {
                changed.remove(session);
            } else {
                changed.put(session, value);
            }
            return new Content(changed, Math.max(observed, session.end));
        }

        TreeMap<Session, String> live(Predicate<Session> asked) {
            TreeMap<Session, String> live = new TreeMap<>(sessions);
            live.keySet().removeIf(session -> !isLive(session) || !asked.test(session));
            return live;
        }
    }

    /** The store and the model beside it. */
    private static final class Run extends ModelRun<SessionStore<Bytes, byte[]>, Content> {
        Run(BuiltInSessionStore supplier, boolean evicts) throws IOException {
            super(
                    Stores.sessionStoreBuilder(supplier, Serdes.Bytes(), Serdes.ByteArray()),
                    evicts,
                    new Content(new TreeMap<>(), -1));
        }

        void step(Step step) {
            Bytes key = KEYS.get(step.key);
            Bytes otherKey = KEYS.get(step.otherKey);
            Session session = new Session(key, step.startMs(), step.endMs());
            long time = step.time * STEP_MS;
            long otherTime = step.otherTime * STEP_MS;
            switch (step.kind) {
                case PUT, PUT_AGAIN -> put(session, nextValue());
                case REMOVE -> remove(session);
                case FETCH_SESSION -> fetchSession(session);
                case FIND_OF_KEY -> findOfKey(key, time, otherTime);
                case FIND_OF_KEYS -> {
                    findOfKeys(key, otherKey, time, otherTime);
                    findOfKeys(key, null, time, otherTime);
                    findOfKeys(null, otherKey, time, otherTime);
                }
                case FETCH_OF_KEY ->
                    checkOfKey(store.fetch(key), store.backwardFetch(key), found -> found.key.equals(key));
                case FETCH_OF_KEYS ->
                    check(
                            store.fetch(key, otherKey),
                            store.backwardFetch(key, otherKey),
                            found -> isBetween(key, found.key, otherKey));
                case FIND_BY_END -> findByEnd(time, otherTime);
                case ALL -> checkAll();
                case SEAL -> seal();
                case COMMIT -> commit();
                case COMMIT_AT_ONCE -> commitAtOnce();
                case ROLLBACK -> rollback();
                case RESTART -> restart();
            }
        }

        private void put(Session session, String value) {
            store.put(session.windowed(), value.getBytes(StandardCharsets.UTF_8));
            current = current.with(session, value);
        }

        private void remove(Session session) {
            store.remove(session.windowed());
            current = current.with(session, null);
        }

        private void fetchSession(Session session) {
            byte[] value = store.fetchSession(session.key, session.start, session.end);
            assertThat(value == null ? null : new String(value, StandardCharsets.UTF_8))
                    .isEqualTo(current.live(session::equals).get(session));
        }

        private void findOfKey(Bytes key, long earliestEnd, long latestStart) {
            checkOfKey(
                    store.findSessions(key, earliestEnd, latestStart),
                    store.backwardFindSessions(key, earliestEnd, latestStart),
                    found -> found.key.equals(key) && found.end >= earliestEnd && found.start <= latestStart);
        }

        private void findOfKeys(Bytes first, Bytes last, long earliestEnd, long latestStart) {
            check(
                    store.findSessions(first, last, earliestEnd, latestStart),
                    store.backwardFindSessions(first, last, earliestEnd, latestStart),
                    found -> isBetween(first, found.key, last)
                            && found.end >= earliestEnd
                            && found.start <= latestStart);
        }

        private static boolean isBetween(Bytes first, Bytes key, Bytes last) {
            return (first == null || first.compareTo(key) <= 0) && (last == null || key.compareTo(last) <= 0);
        }

        private void findByEnd(long earliestEnd, long latestEnd) {
            List<Map.Entry<Session, String>> found = entries(store.findSessions(earliestEnd, latestEnd));
            found.sort(Map.Entry.comparingByKey());
            assertThat(found).isEqualTo(expected(session -> earliestEnd <= session.end && session.end <= latestEnd));
        }

        @Override
        void checkAll() {
            check(store.fetch(null, null), store.backwardFetch(null, null), session -> true);
        }

        private List<Map.Entry<Session, String>> expected(Predicate<Session> asked) {
            return current.live(asked).entrySet().stream()
                    .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                    .toList();
        }

        private void checkOfKey(
                KeyValueIterator<Windowed<Bytes>, byte[]> forward,
                KeyValueIterator<Windowed<Bytes>, byte[]> backward,
                Predicate<Session> asked) {
            assertThat(entries(forward)).isEqualTo(expected(asked));
            assertThat(entries(backward).reversed()).isEqualTo(expected(asked));
        }

        private void check(
                KeyValueIterator<Windowed<Bytes>, byte[]> forward,
                KeyValueIterator<Windowed<Bytes>, byte[]> backward,
                Predicate<Session> asked) {
            List<Map.Entry<Session, String>> found = entries(forward);
            assertThat(entries(backward).reversed()).isEqualTo(found);
            List<Map.Entry<Session, String>> sorted = new ArrayList<>(found);
            // stable: sessions of one key come in the order of time
            sorted.sort(Comparator.comparing(entry -> entry.getKey().key));
            assertThat(sorted).isEqualTo(expected(asked));
        }

        private static List<Map.Entry<Session, String>> entries(KeyValueIterator<Windowed<Bytes>, byte[]> iterator) {
            List<Map.Entry<Session, String>> entries = new ArrayList<>();
            try (iterator) {
                while (iterator.hasNext()) {
                    Windowed<Bytes> peeked = iterator.peekNextKey();
                    KeyValue<Windowed<Bytes>, byte[]> next = iterator.next();
                    assertThat(next.key).isEqualTo(peeked);
                    Session session = new Session(
                            next.key.key(),
                            next.key.window().start(),
                            next.key.window().end());
                    entries.add(Map.entry(session, new String(next.value, StandardCharsets.UTF_8)));
                }
            }
            return entries;
        }
    }
}
