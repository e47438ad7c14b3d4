package io.streamwright.migration;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.Events;
import io.streamwright.control.Origin;
import io.streamwright.control.Rewind;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Compares the {@link LedgerTopic}, where release 43e9629b kept its history, with the events that were imported from it. Immutable. */
public final class LedgerImport {
    private final Events known;
    private final Entry.Inherited inherited;
    private final List<Event> unwritten = new ArrayList<>();
    private final NavigableMap<Long, Long> firstPositionsByTimeMs = new TreeMap<>();
    private final long endOffset;
    private final boolean isIntact;

    /**
     * Reads the ledger, unless the ACLs hide it.
     *
     * @param present the position of something that happens now
     */
    public LedgerImport(EngineLog log, String applicationId, Events events, Entry.Inherited inherited, long present) {
        this.known = events.requireReadable();
        this.inherited = inherited;
        LogAdmin topics = log.topics();
        Optional<Long> importedEnd = known.importedEnd();
        if (LedgerTopic.highWatermark(topics, applicationId) == LedgerTopic.HIDDEN) {
            this.endOffset = importedEnd.orElse(Rewind.NO_ENTRY);
            this.isIntact = true;
            return;
        }
        TopicPartition ledger = LedgerTopic.of(applicationId);
        long presentEnd = LedgerTopic.endOffset(topics, applicationId);
        boolean exists = !topics.partitionCounts(Set.of(ledger.topic())).isEmpty();
        String presentId = exists
                ? Origin.textOf(topics.topicIds(Set.of(ledger.topic())).getOrDefault(ledger.topic(), Uuid.ZERO_UUID))
                : "";
        Optional<String> expectedId = importedEnd.isPresent() ? known.ledgerId() : inherited.ledgerId();
        boolean isInOrder = scan(log, ledger, presentEnd, new Event.Ledger(presentId), present);
        if (importedEnd.isEmpty()) {
            unwritten.add(new Event.Imported(presentEnd));
        }
        this.endOffset = importedEnd.orElse(presentEnd);
        this.isIntact = isInOrder
                && (presentEnd == 0 || topics.startOffsets(Set.of(ledger)).containsValue(0L))
                && expectedId
                        .map(id -> exists && Origin.mayBeSame(id, presentId))
                        .orElse(true);
    }

    /** Returns false if an earlier release has rewound the application since the import, at no known position. */
    private boolean scan(EngineLog log, TopicPartition ledger, long presentEnd, Event.Ledger identity, long present) {
        Optional<Long> importedEnd = known.importedEnd();
        boolean lacksIdentity = known.ledgerId().isEmpty();
        return CommittedScan.scan(log, ledger, presentEnd, record -> {
            long position = record.offset() < importedEnd.orElse(Rewind.NO_ENTRY) ? record.offset() : present;
            firstPositionsByTimeMs.merge(record.timestamp(), position, Math::min);
            Optional<Event.Former> event = OlderEvents.inLedger(record);
            if (event.isEmpty() && lacksIdentity && !unwritten.contains(identity)) {
                unwritten.add(identity);
            }
            if (importedEnd.isPresent()) {
                return event.filter(known::lacksRewind).isEmpty();
            }
            event.ifPresent(unwritten::add);
            return true;
        });
    }

    /** Returns false if the ledger is not as the history has left it. */
    public boolean isIntact() {
        return isIntact;
    }

    /**
     * Returns whether a dead letter that names only an offset of the ledger may be from any time since the import. The ledger has stood still
     * since then, so those of a later run of release 43e9629b look like earlier ones.
     */
    public boolean mayBeAfterImport(DeadLetterHeaders headers, long position) {
        return inherited.hasUnorderedLetters()
                && headers.text(DeadLetterHeaders.DEPLOYMENT_OFFSET).isEmpty()
                && !headers.text(DeadLetterHeaders.APPLICATION).isEmpty()
                && Math.max(0, position) >= endOffset;
    }

    /** Returns whether the ledger has a part of the history, or the ACLs hide that. */
    public boolean mayHaveEvents() {
        return endOffset > 0;
    }

    /** Returns the events that complete the import. */
    public List<Event> unwritten() {
        return List.copyOf(unwritten);
    }

    /** Returns those of them that come from the ledger. */
    public List<Event.Former> unimported() {
        return ImmutableList.copyOf(Iterables.filter(unwritten, Event.Former.class));
    }

    /** Returns the first position among all of its records after a time; {@link Rewind#NO_ENTRY} if there is none. */
    public long firstAfter(long timeMs) {
        return firstPositionsByTimeMs.tailMap(timeMs, false).values().stream().reduce(Rewind.NO_ENTRY, Math::min);
    }
}
