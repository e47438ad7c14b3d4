package io.streamwright.runtime.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.streamwright.store.RowEdits;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * The content of a {@link DeploymentTopic}, without the history.
 *
 * <p>The entries about the whole application begin as the description of an orphaned topic does. So an earlier release reads them
 * without complaint, and removes them at its start, before they can become outdated.
 *
 * @param others the entries that describe no store, by their keys
 */
public record Deployment(Map<String, StoreRecord> stores, Map<String, String> others) {
    public static final Deployment EMPTY = new Deployment(Map.of(), Map.of());

    private static final String TOPICS = "application topics";
    private static final String MARK = "application mark";
    private static final String LEDGER = "application ledger";
    private static final String NO_LEDGER = "superseded";
    static final String HISTORY = "application history ";
    static final String ORPHAN =
            "shape=repartition topic\ntopic=\ntopic.id=\nwritten.to=\ninputs=\nsources=\norphaned=true\n";

    public Deployment {
        stores = ImmutableSortedMap.copyOf(Maps.filterKeys(stores, key -> !isAboutApplication(key)));
        others = ImmutableSortedMap.copyOf(others);
    }

    static boolean isAboutApplication(String key) {
        return key.equals(TOPICS) || key.equals(MARK) || key.equals(LEDGER) || key.startsWith(HISTORY);
    }

    /** Returns the stores whose forwarded edits have not been orphaned. */
    Set<String> editedStores() {
        return Maps.filterValues(stores, store -> store.holdsEdits() && !store.isOrphaned()).keySet().stream()
                .flatMap(name -> RowEdits.editedBy(name).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    public Optional<RecordedTopics> topics() {
        return entry(TOPICS).map(RecordedTopics::parse);
    }

    Optional<RepairMark> mark() {
        return entry(MARK).flatMap(RepairMark::parse);
    }

    /** Returns the id of the {@link LedgerTopic} that release 43e9629b has seen, which is empty on brokers without ids. */
    public Optional<String> formerLedgerId() {
        return entry(LEDGER)
                .filter(id -> !id.equals(NO_LEDGER))
                .map(id -> id.equals(Uuid.ZERO_UUID.toString()) ? "" : id);
    }

    /** Returns a copy that makes the commands of release 43e9629b ask first, since their ledger lacks a rewind. */
    public Deployment rewound() {
        return with(LEDGER, NO_LEDGER);
    }

    /** A restore by an earlier release rewrites an entry without its content. */
    private Optional<String> entry(String key) {
        return Optional.ofNullable(others.get(key))
                .filter(text -> text.startsWith(ORPHAN))
                .map(text -> text.substring(ORPHAN.length()));
    }

    public Deployment withTopics(RecordedTopics topics) {
        return with(TOPICS, topics.toText());
    }

    public Deployment marked(RepairMark mark, RecordedTopics topics) {
        return withTopics(topics).with(MARK, mark.toText());
    }

    private Deployment with(String key, String text) {
        Map<String, String> all = new HashMap<>(others);
        all.put(key, ORPHAN + text);
        return new Deployment(stores, all);
    }

    Map<String, String> entries() {
        Map<String, String> all = new TreeMap<>(others);
        stores.forEach((name, store) -> all.put(name, new String(store.toBytes(), UTF_8)));
        return all;
    }
}
