package io.streamwright.transaction.committer;

import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A committer for one task, under the task's transactional id.
 *
 * <p>Opening that id fences whichever instance has the task. So it is opened only when the task needs it, and only
 * after the group has confirmed that the task is still here: even its assignment may date from before a long pause.
 *
 * <p>The task's thread calls the {@link CommitRoute}, and reaches the committer's thread through queues.
 */
final class OwnCommitter implements CommitRoute, SteppedLoop {
    private final TaskId task;
    private final CommitterResources shared;
    private final Loops loops;
    private final Signal signal = new Signal();
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final Committer committer;

    /** Keeps the order of the task's calls, so that an opening never uses the producer that was given up before it. */
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();

    private boolean isStarted;

    // Volatile: set by the task's thread.
    private volatile boolean closed;

    OwnCommitter(TaskId task, WriterLoad load, CommitterResources shared, Loops loops) {
        this.task = task;
        this.shared = shared;
        this.loops = loops;
        this.queue = new CommitQueue(Gathering::new, shared::nowMs, List.of(signal));
        this.openings = new TaskOpenings(shared, load, signal::raise);
        this.committer = new Committer(
                0,
                new OwnId(shared.settings().writer(shared.settings().ownId(task), load)),
                shared,
                queue,
                openings,
                new DeletedInputs(shared.topics()),
                new StallLimit(shared.settings().transactionTimeout()),
                signal::raise);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
        var turn = new CompletableFuture<Set<TopicPartition>>();
        var reply = turn.thenCompose(partitions -> openings.open(task, partitions, /* fences= */ false));
        call(() -> turn.complete(inputs));
        if (!isStarted) {
            isStarted = true;
            loops.start("committer-" + task, this, signal);
        }
        return reply;
    }

    @Override
    public CommitQueue queue() {
        return queue;
    }

    @Override
    public void abandon() {
        call(() -> committer.reset(new ProducerUnusableException("task " + task + " has given up its producer")));
    }

    private void call(Runnable action) {
        calls.add(action);
        signal.raise();
    }

    @Override
    public void close() {
        closed = true;
        signal.raise();
    }

    @Override
    public long step(long nowMs) {
        if (closed) {
            return ENDED;
        }
        for (Runnable call = calls.poll(); call != null; call = calls.poll()) {
            call.run();
        }
        return Math.min(committer.step(nowMs), openings.step(nowMs));
    }

    @Override
    public void reset(RuntimeException cause) {
        committer.reset(cause);
        openings.reset(cause);
    }

    private final class OwnId implements ProducerSource {
        private final WriterOptions options;
        private final int memberSince = shared.membership().memberSince();

        /** The generation in which the task was assigned, or its id last opened. */
        private int usedGeneration = shared.membership().generation();

        /** Whether a marker may be missing. Readers then wait for it, even if the task has nothing more to commit. */
        private boolean isUnsettled;

        OwnId(WriterOptions options) {
            this.options = options;
        }

        @Override
        public long neededFromMs() {
            return isUnsettled || openings.hasRequests() || queue.hasCommits() ? AT_ONCE : NEVER;
        }

        @Override
        public boolean isExclusive() {
            return true;
        }

        @Override
        public GroupCommitSupport.Writer open() {
            GroupMembership membership = shared.membership();
            membership.confirm(usedGeneration);
            if (membership.memberSince() != memberSince) {
                throw shared.droppedOut(task);
            }
            Map<String, Set<TopicPartition>> unsettled = settle();
            if (!unsettled.isEmpty()) {
                throw ParkedIds.notSettled(unsettled);
            }
            int generation = membership.generation();
            GroupCommitSupport.Writer writer = shared.support().openSharedWriter(options);
            usedGeneration = generation;
            return writer;
        }

        @Override
        public boolean isSettled() {
            return settle().isEmpty();
        }

        private Map<String, Set<TopicPartition>> settle() {
            isUnsettled = true; // also if the call fails
            Map<String, Set<TopicPartition>> unsettled = shared.settle(Set.of(options.transactionalId()), options);
            isUnsettled = unsettled.values().stream()
                    .anyMatch(open -> open.isEmpty() || !open.stream().allMatch(this::isChangelogOfAnotherTask));
            return isUnsettled ? unsettled : Map.of();
        }

        /** The log knows only the topics of the task's changelogs, and so suspects all of their partitions. */
        private boolean isChangelogOfAnotherTask(TopicPartition partition) {
            WriterLoad load = options.load();
            return partition.partition() != task.partition()
                    && load.changelogs().contains(partition.topic())
                    && !load.topics().contains(partition.topic());
        }

        @Override
        public String toString() {
            return options.transactionalId();
        }
    }
}
