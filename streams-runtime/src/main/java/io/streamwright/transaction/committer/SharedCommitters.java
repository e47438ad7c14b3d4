package io.streamwright.transaction.committer;

import io.streamwright.log.WriterLoad;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The committers that all tasks of an instance share. Their number is fixed, so threads, connections and requests do not
 * grow with the tasks.
 *
 * <p>Thread-safe.
 */
public final class SharedCommitters implements Committers {
    /** The number of producers. */
    public static final int COUNT = CommitQueue.Lane.values().length;

    private final CommitterResources resources;
    private final String instance;
    private final BufferBudget budget;
    private final OfferedTopics offeredTopics;
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final List<ParkedIds.Sequence> ids = new ArrayList<>();
    private final Signal fencingSignal = new Signal();
    private final DepartedInstances departed;

    /**
     * Starts the committers. Opening their transactional ids ends the transactions of an earlier run of this instance.
     *
     * @param instance the part of the ids that tells this instance from the others
     * @param load the topics that the tasks write
     * @param isCluster whether the log has other instances, and partitions that can be unavailable
     */
    public SharedCommitters(
            CommitterResources resources,
            String instance,
            WriterLoad load,
            HandOverPlan handOver,
            boolean isCluster,
            Loops loops) {
        this.resources = resources;
        this.instance = instance;
        this.offeredTopics = new OfferedTopics(handOver.topics());
        CommitterSettings settings = resources.settings();
        this.budget = new BufferBudget(settings.bufferBytes(), settings.overflowDirectory());
        List<Signal> signals = Stream.generate(Signal::new).limit(COUNT).toList();
        this.queue = new CommitQueue(
                handOver.stages(),
                resources::nowMs,
                committer -> signals.get(committer).raise());
        var openingsSignal = new Signal();
        this.openings = new TaskOpenings(resources, load, openingsSignal::raise);
        var parkingSignal = new Signal();
        var parked = new ParkedIds(resources, load, queue, parkingSignal::raise);
        this.departed = new DepartedInstances(resources, instance, load);
        loops.start("openings", openings, openingsSignal);
        if (isCluster) {
            loops.start("parking", parked, parkingSignal);
            loops.start("fencing", departed, fencingSignal);
        }
        var stallLimit = new StallLimit(settings.transactionTimeout());
        var deletedInputs = new DeletedInputs(resources.topics());
        for (int number = 0; number < COUNT; number++) {
            ParkedIds.Sequence own = parked.sequence(settings.sharedIds(instance, number));
            ids.add(own);
            Signal signal = signals.get(number);
            var committer =
                    new Committer(number, own, resources, queue, openings, deletedInputs, stallLimit, signal::raise);
            loops.start("committer-" + number, committer, signal);
        }
    }

    @Override
    public TaskWriter writerFor(TaskId task, WriterLoad load) {
        String pattern = resources.settings().sharedIdPrefix(instance) + "*";
        return new GroupedWriter(task, pattern, new Route(task), resources, budget, offeredTopics);
    }

    @Override
    public Gathering.Attendee attend(Runnable wake) {
        return queue.gathering().attend(wake);
    }

    @Override
    public Set<String> transactionalIds(List<TaskId> tasks) {
        return ids.stream().map(Object::toString).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Optional<String> exclusiveId(TaskId task) {
        return Optional.empty();
    }

    @Override
    public void instanceDeparted() {
        departed.membersChanged();
        fencingSignal.raise();
    }

    /** A committer without a producer has yet to end the transaction that its last one left. */
    @Override
    public boolean mayHoldBackOutput() {
        return openings.openProducers() < COUNT;
    }

    private final class Route implements CommitRoute {
        private final TaskId task;

        // Volatile: set by the thread that opens the task.
        private volatile boolean hasFencedPredecessor;

        Route(TaskId task) {
            this.task = task;
        }

        @Override
        public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
            // It fences only once: later this instance may be a zombie, which must not fence the next owner.
            return openings.open(task, inputs, !hasFencedPredecessor).thenApply(committed -> {
                hasFencedPredecessor = true;
                offeredTopics.taskOpened();
                return committed;
            });
        }

        @Override
        public void add(PendingCommit commit, boolean alone) {
            queue.add(commit, alone);
        }
    }
}
