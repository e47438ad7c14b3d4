package io.streamwright.task.input;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Commits the gaps whose checks have not finished with the offsets that pass them. After a crash, no task would meet them again.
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
    private boolean hasResumedChecks;

    public PendingGaps(GapChecks checks, InputQueues queues, Set<String> stores) {
        this.checks = checks;
        this.queues = queues;
        this.stores = stores;
    }

    @Override
    public void save(TopicPartition input, SavedTimes saved) {
        for (OffsetGap gap : checks.pendingIn(input)) {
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
    public void restore(SavedTimes committed) {
        if (hasResumedChecks) {
            return;
        }
        hasResumedChecks = true;
        for (InputQueue queue : queues.all()) {
            resumeCheck(queue, Optional.empty(), committed);
            stores.forEach(store -> resumeCheck(queue, Optional.of(store), committed));
        }
    }

    private void resumeCheck(InputQueue queue, Optional<String> loadedStore, SavedTimes committed) {
        String name = nameOf(queue.partition(), loadedStore);
        long offset = committed.get(name + OFFSET, Long.MAX_VALUE);
        if (offset < queue.consumedOffset()) {
            checks.found(new OffsetGap(
                    queue.partition(),
                    offset,
                    committed.get(name + AGE),
                    committed.get(name + MARKERS) != SavedTimes.NONE,
                    loadedStore.map(store -> new OffsetGap.Load(store, committed.get(name + LOAD_END)))));
        }
    }

    private static String nameOf(TopicPartition input, Optional<String> loadedStore) {
        return "gap/" + input + "/" + loadedStore.orElse("");
    }
}
