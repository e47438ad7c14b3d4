package io.streamwright.change.command;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.streamwright.control.Event;
import io.streamwright.control.Events;
import io.streamwright.control.Origin;
import io.streamwright.control.Rewind;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.migration.OlderEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Compares the {@link LedgerTopic}, where release 43e9629b kept its history, with the events that were imported from it. Immutable. */
final class LedgerImport {
    private final Events known;
    private final List<Event> unwritten = new ArrayList<>();
    private final NavigableMap<Long, Long> firstPositionsByTimeMs = new TreeMap<>();
    private final long endOffset;
    private final boolean isIntact;

    /**
     * Reads the ledger, unless the ACLs hide it.
     *
     * @param present the position of something that happens now
     */
    LedgerImport(ApplicationLog application, DeploymentImage image, long present) {
        this.known = image.events().requireReadable();
        LogAdmin topics = application.log().topics();
        Optional<Long> importedEnd = known.importedEnd();
        if (LedgerTopic.highWatermark(topics, application.id()) == LedgerTopic.HIDDEN) {
            this.endOffset = importedEnd.orElse(Rewind.NO_ENTRY);
            this.isIntact = true;
            return;
        }
        TopicPartition ledger = LedgerTopic.of(application.id());
        long presentEnd = LedgerTopic.endOffset(topics, application.id());
        boolean exists = !application.partitionsOf(Set.of(ledger.topic())).isEmpty();
        String presentId = exists ? application.topicId(ledger.topic()) : "";
        Optional<String> expectedId =
                importedEnd.isPresent() ? known.ledgerId() : image.inherited().ledgerId();
        boolean isInOrder = scan(application, presentEnd, new Event.Ledger(presentId), present);
        if (importedEnd.isEmpty()) {
            unwritten.add(new Event.Imported(presentEnd));
        }
        this.endOffset = importedEnd.orElse(presentEnd);
        this.isIntact = isInOrder
                && (presentEnd == 0 || application.hasStart(ledger))
                && expectedId
                        .map(id -> exists && Origin.mayBeSame(id, presentId))
                        .orElse(true);
    }

    /** Returns false if an earlier release has rewound the application since the import, at no known position. */
    private boolean scan(ApplicationLog application, long presentEnd, Event.Ledger identity, long present) {
        Optional<Long> importedEnd = known.importedEnd();
        boolean lacksIdentity = known.ledgerId().isEmpty();
        return CommittedScan.scan(application.log(), LedgerTopic.of(application.id()), presentEnd, record -> {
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
    boolean isIntact() {
        return isIntact;
    }

    /** Returns the end of the ledger's part of the history; {@link Rewind#NO_ENTRY} if the ACLs hide that. */
    long endOffset() {
        return endOffset;
    }

    /** Returns the events that complete the import. */
    List<Event> unwritten() {
        return List.copyOf(unwritten);
    }

    /** Returns those of them that come from the ledger. */
    List<Event.Former> unimported() {
        return ImmutableList.copyOf(Iterables.filter(unwritten, Event.Former.class));
    }

    /** Returns the first position among all of its records after a time; {@link Rewind#NO_ENTRY} if there is none. */
    long firstAfter(long timeMs) {
        return firstPositionsByTimeMs.tailMap(timeMs, false).values().stream().reduce(Rewind.NO_ENTRY, Math::min);
    }
}
