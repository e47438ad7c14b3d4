package io.streamwright.migration;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedMap;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What releases up to 1daf23ee have left in a deployment topic, under keys that are none of today's {@link Keys}. Immutable.
 *
 * <p><b>Rule: readers see today's values in its place, and the first transaction that writes the topic converts it.</b> That transaction
 * has those values, then the {@linkplain #closing guard and the tombstones}, so each part of it leaves the same values. Events stay as they are,
 * since dead letters name their offsets.
 *
 * <p>Release 1daf23ee would skip today's entries, and take the application for new. The guard keeps it out: it is a drain that this release
 * takes for damaged, which stops its starts and its commands.
 */
public final class OlderRecord {
    public static final OlderRecord NONE = new OlderRecord(Map.of(), false, false, false);

    /** The release quotes the second field in its refusal. */
    private static final String GUARD = "drain this-application-was-upgraded,use-a-later-release ";

    private final Map<String, String> texts;
    private final boolean hasEntries;
    private final boolean hasHistory;
    private final boolean isGuarded;
    private final Supplier<Map<String, Entry>> entries = Suppliers.memoize(this::read);

    private OlderRecord(Map<String, String> texts, boolean hasEntries, boolean hasHistory, boolean isGuarded) {
        this.texts = ImmutableSortedMap.copyOf(texts);
        this.hasEntries = hasEntries;
        this.hasHistory = hasHistory;
        this.isGuarded = isGuarded;
    }

    /** Begins to add further records. */
    public Reader next() {
        return new Reader(this);
    }

    /** Returns today's entries of the deployment record, by their keys. */
    public Map<String, Entry> entries() {
        return entries.get();
    }

    private Map<String, Entry> read() {
        Map<String, Entry> all =
                new HashMap<>(Deployment.EMPTY.withState(OlderState.read(texts)).entries());
        texts.forEach(
                (key, value) -> OlderEntries.ofRecord(key, value).ifPresent(entry -> all.put(entry.key(), entry)));
        return Map.copyOf(all);
    }

    /**
     * Returns what the history inherits, until the conversion has recorded that. A witness accompanied the beginning of the history, and a start of
     * release 43e9629b removed it. That release also recorded the id of its ledger.
     */
    public Entry.Inherited inherited() {
        return isGuarded
                ? Entry.Inherited.NOTHING
                : new Entry.Inherited(
                        OlderEntries.behind(OlderEntries.ORPHAN, texts.getOrDefault(OlderEntries.LEDGER, ""))
                                .filter(id -> !id.equals("superseded"))
                                .map(id -> id.equals(Uuid.ZERO_UUID.toString()) ? "" : id),
                        hasHistory && !texts.containsKey(OlderEntries.WITNESS));
    }

    /** Returns whether the topic has entries that are not converted yet. */
    public boolean awaitsConversion() {
        return isGuarded ? !texts.isEmpty() : hasEntries;
    }

    /** Returns the end of the conversion. A topic without such entries needs the guard too. */
    public List<Entry> closing() {
        List<Entry> closing = new ArrayList<>();
        if (!isGuarded) {
            closing.add(new Entry.Damaged(OlderEntries.DRAIN, GUARD, "it keeps earlier releases out"));
        }
        texts.keySet().forEach(key -> closing.add(new Entry.Removal(key)));
        return closing;
    }

    /** Adds records in the order of their offsets. Confined to one thread. */
    public static final class Reader {
        private final OlderRecord before;
        private final Map<String, String> texts;
        private boolean hasEntries;
        private boolean hasHistory;
        private boolean isGuarded;
        private boolean hasChanged;

        private Reader(OlderRecord before) {
            this.before = before;
            this.texts = new HashMap<>(before.texts);
            this.hasEntries = before.hasEntries;
            this.hasHistory = before.hasHistory;
            this.isGuarded = before.isGuarded;
        }

        /** Returns whether a record is none of today's. The key of a description was its store's name, which can begin like theirs. */
        public boolean takes(String key, @Nullable String value) {
            return !key.startsWith(Keys.PREFIX)
                    || (value == null ? texts.containsKey(key) : value.matches("(?s).*\norphaned=(true|false)"));
        }

        /**
         * Returns today's entry if the record is a request or an event. A pause has ended with the instances that it was for.
         *
         * @throws IllegalArgumentException if it is a damaged description, or no entry at all. Nothing is added then
         */
        public Optional<Entry> add(String key, @Nullable String value) {
            if (value != null && OlderEntries.isOfState(key)) {
                var _ = OlderState.read(Map.of(key, value));
            }
            hasChanged = true;
            hasEntries = true;
            String text = Objects.requireNonNullElse(value, "");
            if (key.equals(OlderEntries.DRAIN)) {
                isGuarded = text.equals(GUARD);
                return isGuarded ? Optional.empty() : OlderEntries.request(key, text);
            }
            if (key.startsWith(OlderEntries.HISTORY_PREFIX)
                    && !List.of(OlderEntries.WITNESS, OlderEntries.PAUSE, OlderEntries.ROLE)
                            .contains(key)) {
                Event event = OlderEvents.read(text);
                hasHistory |= event instanceof Event.Begin;
                return Optional.of(new Entry.Noted(key, event));
            }
            texts.compute(key, (_, _) -> value);
            return key.equals(OlderEntries.ROLE) ? OlderEntries.request(key, text) : Optional.empty();
        }

        public OlderRecord result() {
            return hasChanged ? new OlderRecord(texts, hasEntries, hasHistory, isGuarded) : before;
        }
    }
}
