package io.streamwright.transaction.committer;

import io.streamwright.log.GroupCommitSupport.RecordCheck;
import io.streamwright.log.WriterLoad;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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
    /** The largest number of producers. */
    public static final int COUNT = CommitQueue.Lane.values().length;

    private final CommitterResources resources;
    private final String instance;
    private final BufferBudget budget;
    private final Optional<OfferedTopics> offeredTopics;
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final List<ParkedIds.Sequence> ids = new ArrayList<>();
    private final List<Committer> committers = new ArrayList<>();
    private final Signal fencingSignal = new Signal();
    private final DepartedInstances departed;

    /**
     * Starts the committers. They first end the transactions of an earlier run of this instance.
     *
     * @param instance the part of the ids that tells this instance from the others
     * @param load the topics that the tasks write
     * @param isCluster whether the log has other instances, and partitions that can be unavailable
     */
    public SharedCommitters(
            CommitterResources resources,
            String instance,
            WriterLoad load,
            Optional<HandOverPlan> handOver,
            boolean isCluster,
            Loops loops) {
        this.resources = resources;
        this.instance = instance;
        this.offeredTopics = handOver.map(plan -> new OfferedTopics(plan.topics()));
        CommitterSettings settings = resources.settings();
        this.budget = new BufferBudget(settings.bufferBytes(), settings.overflowDirectory());
        List<Signal> signals = Stream.generate(Signal::new).limit(COUNT).toList();
        this.queue = new CommitQueue(
                (lock, wake) -> handOver.isPresent()
                        ? new StagedGathering(lock, wake, handOver.get().stages())
                        : new Gathering(lock, wake),
                resources::nowMs,
                signals);
        if (!isCluster) {
            queue.needAllCommitters(); // only opening an id ends its transaction there
        }
        var parkingSignal = new Signal();
        var parked = new ParkedIds(resources, load, queue, parkingSignal::raise);
        var openingsSignal = new Signal();
        this.openings = new TaskOpenings(resources, parked::fence, openingsSignal::raise);
        this.departed = new DepartedInstances(resources, instance, load);
        loops.start("openings", openings, openingsSignal);
        if (isCluster) {
            loops.start("parking", parked, parkingSignal);
            loops.start("fencing", departed, fencingSignal);
        }
        var stallLimit = new StallLimit(settings.transactionTimeout());
        var deletedInputs = new DeletedInputs(resources.topics());
        for (int number = 0; number < COUNT; number++) {
            ParkedIds.Sequence own = parked.sequence(instance, number);
            ids.add(own);
            Signal signal = signals.get(number);
            var committer =
                    new Committer(number, own, resources, queue, openings, deletedInputs, stallLimit, signal::raise);
            committers.add(committer);
            loops.start("committer-" + number, committer, signal);
        }
    }

    @Override
    public TaskWriter writerFor(TaskId task, WriterLoad load) {
        String pattern = resources.settings().sharedIdPrefix(instance) + "*";
        Function<TopicPartition, RecordCheck> checks = resources.support().recordChecks(pattern);
        int memberSince = resources.membership().memberSince();
        if (offeredTopics.isEmpty()) {
            return new BufferingWriter<>(
                    task, memberSince, pattern, new Route(task), () -> new RecordBuffer(budget, checks));
        }
        OfferedTopics topics = offeredTopics.get();
        return new OfferingWriter(
                task, memberSince, pattern, new Route(task), () -> new OfferingBuffer(budget, checks, topics), topics);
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
    public void renewProducers() {
        committers.forEach(Committer::renewProducer);
    }

    @Override
    public void instanceDeparted() {
        departed.membersChanged();
        fencingSignal.raise();
    }

    /** A committer that lacks its producer has yet to end the transaction that its last one left. */
    @Override
    public boolean mayHoldBackOutput() {
        return openings.openProducers() < queue.neededCommitters()
                || !ids.stream().allMatch(ParkedIds.Sequence::hasCheckedAll);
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
                return committed;
            });
        }

        @Override
        public void add(TaskCommit commit, boolean alone) {
            queue.add(commit, alone);
        }
    }
}
