package io.streamwright.task;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.transaction.Offer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a task's input queues from {@link Offer}s, and tells its commit how many records it has taken.
 *
 * <p>Writers wait for a task that accepts offers. So a task that keeps leaving records over, or has lost its work on them,
 * declines until it has kept up with its topics for a while. That while doubles each time.
 *
 * <p>Confined to the task's thread.
 */
public final class HandedInput implements TransactionalState {
    private static final int BATCH_RECORDS = 256;
    private static final int MAX_MISSES = 32;
    private static final int MIN_PAUSE_BUNDLES = 4;
    private static final int MAX_PAUSE_BUNDLES = 1_024;

    private final Task task;
    private final TaskInputs inputs;
    private final Offer.Reader writer;
    private final List<Feed> feeds = new ArrayList<>();
    private final Map<Offer, Integer> taken = new HashMap<>();

    private Set<Offer> sealedOffers = Set.of();
    private long sealedRecords;

    /** The number of bundles in a row in which records were left over. */
    private int misses;

    private int pauseBundles;
    private int nextPauseBundles = MIN_PAUSE_BUNDLES;

    private HandedInput(Task task) {
        this.task = task;
        this.inputs = task.inputs();
        this.writer = (Offer.Reader) task.writer();
    }

    /** Lets a new task take offers. Its writer must be an {@link Offer.Reader}. */
    public static HandedInput attachTo(Task task) {
        var handed = new HandedInput(task);
        task.addUncommittedInput(handed, handed::isUncommitted, handed::isInTopicToo);
        return handed;
    }

    /** Offers the task the records of other tasks' commits, and returns whether it will work on some. */
    public boolean offer(Function<TopicPartition, List<? extends Offer>> offers) {
        if (task.takesUncommittedInput()) {
            accept(offers);
            if (task.isCommitting()) {
                stop(); // its transaction was full, so that the writers must slow down
            }
        }
        return hasMore();
    }

    /** Accepts the offers for the task's inputs, unless it pauses. */
    private void accept(Function<TopicPartition, List<? extends Offer>> offers) {
        if (pauseBundles > 0) {
            pauseBundles -= inputs.isLagging() || inputs.queues().nonEmptyCount() > 0 ? 0 : 1;
            return;
        }
        if (!taken.isEmpty()) {
            return; // a bundle that is sent again offers the same records
        }
        for (InputQueue queue : inputs.queues().all()) {
            List<? extends Offer> accepted = queue.isSuspended() ? List.of() : offers.apply(queue.partition());
            if (!accepted.isEmpty()) {
                var feed = new Feed(queue, accepted);
                feeds.add(feed);
                queue.startHandOver(
                        accepted.stream().mapToLong(Offer::afterOffset).reduce(0, Math::max), feed::nextBatch);
            }
        }
    }

    /** Returns whether offered records are left. */
    public boolean hasMore() {
        for (Feed feed : feeds) {
            if (!feed.unread.isEmpty() || feed.queue.hasHandedRecords()) {
                return true;
            }
        }
        return false;
    }

    /** Leaves the rest of the offers to the topic. */
    public void stop() {
        if (feeds.isEmpty()) {
            return;
        }
        if (!hasMore()) {
            misses = 0;
        } else if (++misses == MAX_MISSES) {
            pause();
        }
        feeds.forEach(Feed::stop);
        feeds.clear();
    }

    /** Returns whether the task's uncommitted work may rest on records that are not in its topics. */
    public boolean isUncommitted() {
        return !taken.isEmpty() || sealedRecords > 0;
    }

    /** Returns whether records that the task has taken may also come from its topics. Its commit is then going to be refused. */
    private boolean isInTopicToo() {
        return isUncommitted() && Iterables.any(Iterables.concat(taken.keySet(), sealedOffers), Offer::isSentWhole);
    }

    private void pause() {
        misses = 0;
        pauseBundles = nextPauseBundles;
        nextPauseBundles = Math.min(MAX_PAUSE_BUNDLES, 2 * nextPauseBundles);
    }

    @Override
    public void sealed() {
        stop();
        if (!taken.isEmpty()) {
            writer.addTaken(taken);
            sealedOffers = Set.copyOf(taken.keySet());
            sealedRecords =
                    taken.values().stream().mapToLong(Integer::longValue).sum();
            taken.clear();
        }
    }

    @Override
    public void committed() {
        if (sealedRecords > 0) {
            inputs.countHandedRecords(sealedRecords);
            sealedOffers = Set.of();
            sealedRecords = 0;
            nextPauseBundles = Math.max(MIN_PAUSE_BUNDLES, nextPauseBundles - (misses == 0 ? 1 : 0));
        }
    }

    @Override
    public void rewound() {
        if (isUncommitted()) {
            pause();
        }
        stop();
        taken.clear();
        sealedOffers = Set.of();
        sealedRecords = 0;
    }

    /** Merges the offers for one partition by timestamp, in batches, as the committer does for the topic. */
    private final class Feed {
        private final InputQueue queue;
        private final Queue<Unread> unread = new PriorityQueue<>(Comparator.comparingLong(Unread::timestamp));
        private @Nullable Offer last;

        Feed(InputQueue queue, List<? extends Offer> offers) {
            this.queue = queue;
            offers.forEach(offer -> unread.add(new Unread(offer, offer.firstTimestamp())));
        }

        List<LogRecord> nextBatch() {
            for (Unread next = unread.poll(); next != null; next = unread.poll()) {
                Offer offer = next.offer;
                List<LogRecord> batch = offer.read(taken.getOrDefault(offer, 0), BATCH_RECORDS);
                if (!batch.isEmpty()) {
                    if (taken.merge(offer, batch.size(), Integer::sum) < offer.size()) {
                        unread.add(new Unread(offer, Iterables.getLast(batch).timestamp()));
                    }
                    last = offer;
                    return batch;
                }
            }
            return List.of();
        }

        void stop() {
            int unprocessed = queue.endHandOver();
            if (last != null) {
                taken.computeIfPresent(last, (_, count) -> count == unprocessed ? null : count - unprocessed);
            }
        }
    }

    private record Unread(Offer offer, long timestamp) {}
}
