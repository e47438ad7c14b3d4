package io.streamwright.task.input;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Commits the gaps whose checks have not finished with the offsets that pass them. After a crash, no task would meet them again.
 *
 * <p>A finished check needs a commit too. Repeated later, it would count records as lost that were compacted after the task had read them.
 *
 * <p>Confined to the task's thread.
 */
public final class PendingGaps implements OffsetKeeper {
    private static final String OFFSET = "/offset";
    private static final String AGE = "/age";
    private static final String MARKERS = "/markers";
    private static final String LOAD_END = "/end";

    private final GapChecks checks;
    private final InputQueues queues;
    private final Set<String> stores;

    /** The gaps in the latest offsets, whether those are committed or on their way. */
    private final Set<OffsetGap> inOffsets = new LinkedHashSet<>();

    private boolean hasResumedChecks;

    public PendingGaps(GapChecks checks, InputQueues queues, Set<String> stores) {
        this.checks = checks;
        this.queues = queues;
        this.stores = stores;
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        inOffsets.removeIf(gap -> gap.partition().equals(input));
        for (OffsetGap gap : checks.pendingIn(input)) {
            inOffsets.add(gap);
            String name = nameOf(input, gap.load().map(OffsetGap.Load::store));
            saved.put(name + OFFSET, gap.offset());
            saved.put(name + AGE, gap.ageMs());
            if (gap.hasMarkers()) {
                saved.put(name + MARKERS, 1);
            }
            gap.load().ifPresent(load -> saved.put(name + LOAD_END, load.endOffset()));
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        inOffsets.clear();
        for (InputQueue queue : queues.all()) {
            read(queue, Optional.empty(), committed);
            stores.forEach(store -> read(queue, Optional.of(store), committed));
        }
        if (!hasResumedChecks) {
            hasResumedChecks = true;
            inOffsets.forEach(checks::found);
        }
    }

    private void read(InputQueue queue, Optional<String> loadedStore, OffsetValues committed) {
        String name = nameOf(queue.partition(), loadedStore);
        long offset = committed.get(name + OFFSET, Long.MAX_VALUE);
        if (offset < queue.consumedOffset()) {
            inOffsets.add(new OffsetGap(
                    queue.partition(),
                    offset,
                    committed.get(name + AGE),
                    /* recordAgeMs= */ 0,
                    committed.get(name + MARKERS) != OffsetValues.NONE,
                    loadedStore.map(store -> new OffsetGap.Load(store, committed.get(name + LOAD_END)))));
        }
    }

    @Override
    public boolean needsCommit() {
        return !inOffsets.isEmpty()
                && inOffsets.stream()
                        .anyMatch(gap -> !checks.pendingIn(gap.partition()).contains(gap));
    }

    /** Removes the gap that a task has met while it processed an input. */
    public static void removeFrom(OffsetValues saved, TopicPartition input) {
        Stream.of(OFFSET, AGE, MARKERS).forEach(field -> saved.remove(nameOf(input, Optional.empty()) + field));
    }

    private static String nameOf(TopicPartition input, Optional<String> loadedStore) {
        return "gap/" + input + "/" + loadedStore.orElse("");
    }
}
