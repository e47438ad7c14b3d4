package io.streamwright.transaction.committer;

import com.google.common.collect.Sets;
import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.processor.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;

/**
 * A committer for one task, under the task's transactional id.
 *
 * <p>Opening that id fences whichever instance has the task. So it is opened only when the task needs it, and only
 * after the group has confirmed that the task is still here: even its assignment may date from before a long pause.
 *
 * <p>While that id is in doubt, the task commits under a spare one. Every owner settles the task's first spare ids with its own.
 *
 * <p>The task's thread calls the {@link CommitRoute}, and reaches the committer's thread through queues.
 */
final class OwnCommitter implements CommitRoute, SteppedLoop {
    private static final int SPARE_IDS = 3;

    private final TaskId task;
    private final CommitterResources shared;
    private final Loops loops;
    private final Consumer<OwnCommitter> onClose;
    private final Signal signal = new Signal();
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final Committer committer;

    /** Keeps the order of the task's calls, so that an opening never uses the producer that was given up before it. */
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();

    private boolean isStarted;

    // Volatile: set by the task's thread.
    private volatile boolean closed;

    OwnCommitter(
            TaskId task,
            WriterLoad load,
            CommitterResources shared,
            AppendCost cost,
            Loops loops,
            Consumer<OwnCommitter> onClose) {
        this.task = task;
        this.shared = shared;
        this.loops = loops;
        this.onClose = onClose;
        this.queue = new CommitQueue(Gathering::new, cost, MainLanes.Limits.UNDIVIDED, shared::nowMs, List.of(signal));
        this.openings = new TaskOpenings(shared, _ -> {}, signal::raise);
        this.committer = new Committer(
                0,
                new OwnId(load),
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
    public void add(TaskCommit commit, boolean alone) {
        queue.add(commit, alone);
        signal.raise(); // the queue wakes only a committer that has a producer
    }

    @Override
    public void abandon() {
        call(() -> committer.reset(new ProducerUnusableException("task " + task + " has given up its producer")));
    }

    void renewProducer() {
        committer.renewProducer();
    }

    private void call(Runnable action) {
        calls.add(action);
        signal.raise();
    }

    @Override
    public void close() {
        closed = true;
        onClose.accept(this);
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
        private final WriterLoad load;
        private final List<String> ids =
                new ArrayList<>(List.of(shared.settings().ownId(task)));
        private final int memberSince = shared.membership().memberSince();

        /** The generation in which the task was assigned, or its id last opened. */
        private int usedGeneration = shared.membership().generation();

        /** Whether a marker may be missing. Readers then wait for it, even if the task has nothing more to commit. */
        private boolean isUnsettled;

        private String current = ids.getFirst();

        OwnId(WriterLoad load) {
            this.load = load;
            addSpareIds();
            shared.support().forgetTransactions(Set.copyOf(ids)); // the task may be back from another instance
        }

        private void addSpareIds() {
            for (int more = Math.max(SPARE_IDS, ids.size()); more > 0; more--) {
                ids.add(shared.settings().spareId(task, ids.size()));
            }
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
            isUnsettled = true; // also if the call fails
            current = usableId();
            isUnsettled = false;
            int generation = membership.generation();
            GroupCommitSupport.Writer writer = openCurrent();
            usedGeneration = generation;
            return writer;
        }

        private GroupCommitSupport.Writer openCurrent() {
            try {
                return shared.support().openSharedWriter(shared.settings().writer(current, load));
            } catch (TransactionalIdAuthorizationException denied) {
                if (current.equals(ids.getFirst())) {
                    throw denied;
                }
                current = ids.getFirst(); // ACLs may name each task's id, and the doubt will pass
                throw new TimeoutException(
                        "transactional id " + current + " is in doubt, and has no spare: " + denied.getMessage(),
                        denied);
            }
        }

        /** Nobody checks an id that the task has left, so it waits for as long as a check could still write a marker. */
        private String usableId() {
            while (true) {
                Map<String, Set<TopicPartition>> unsettled = settle(Set.copyOf(ids));
                unsettled.forEach((id, awaited) -> {
                    Set<TopicPartition> unavailable = shared.unavailable(id, awaited);
                    if (!unavailable.isEmpty() || (awaited.isEmpty() && id.equals(current))) {
                        throw ParkedIds.notSettled(unavailable);
                    }
                });
                Optional<String> usable = ParkedIds.firstUsable(current, ids, unsettled.keySet());
                if (usable.isPresent()) {
                    return usable.get();
                }
                addSpareIds();
            }
        }

        @Override
        public boolean isSettled() {
            isUnsettled = true; // also if the call fails
            isUnsettled = !settle(Set.of(current)).isEmpty();
            return !isUnsettled;
        }

        private Map<String, Set<TopicPartition>> settle(Set<String> checked) {
            Map<String, Set<TopicPartition>> unsettled = new TreeMap<>();
            shared.settle(checked, shared.settings().writer(current, load)).forEach((id, awaited) -> {
                Set<TopicPartition> written = Sets.filter(awaited, partition -> !isChangelogOfAnotherTask(partition));
                if (awaited.isEmpty() || !written.isEmpty()) {
                    unsettled.put(id, written);
                }
            });
            return unsettled;
        }

        /** The log knows only the topics of the task's changelogs, and so suspects all of their partitions. */
        private boolean isChangelogOfAnotherTask(TopicPartition partition) {

            return partition.partition() != task.partition()
                    && load.changelogs().contains(partition.topic())
                    && !load.topics().contains(partition.topic());
        }

        @Override
        public String toString() {
            return current;
        }
    }
}
