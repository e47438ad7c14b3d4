package io.streamwright.transaction.committer;

import io.streamwright.log.client.GroupCommitSupport.RecordCheck;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The committers that all tasks of an instance share. Their number follows the workers, so threads, connections and requests do not
 * grow with the tasks. A committer opens its producer only once the load needs it.
 *
 * <p>Thread-safe.
 */
public final class SharedCommitters implements Committers {
    /** The number of committers with one main lane. */
    public static final int MIN_COUNT = 1 + CommitQueue.SIDE_LANES;

    private final CommitterResources resources;
    private final String instance;
    private final BufferBudget budget;
    private final Optional<OfferedTopics> offeredTopics;
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final ParkedIds parked;
    private final CommitCapacity capacity;
    private final int maxLanes;
    private final List<Signal> signals;
    private final StallLimit stallLimit;
    private final DeletedInputs deletedInputs;
    private final Loops loops;
    private final List<ParkedIds.Sequence> ids = new CopyOnWriteArrayList<>();
    private final List<Committer> committers = new CopyOnWriteArrayList<>();
    private final Signal fencingSignal = new Signal();
    private final DepartedInstances departed;

    /** The main lanes for which the memory is divided. Volatile: raised under this object's lock, and read by the committers. */
    private volatile int plannedLanes;

    /** The number of producers among which the oldest open one has divided the memory. */
    private int producersAtRenewal;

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
            CommitCapacity capacity,
            Optional<HandOverPlan> handOver,
            boolean isCluster,
            Loops loops) {
        this.resources = resources;
        this.instance = instance;
        this.offeredTopics = handOver.map(plan -> new OfferedTopics(plan.topics()));
        CommitterSettings settings = resources.settings();
        this.budget = settings.newBudget();
        this.capacity = capacity;
        this.loops = loops;
        // Hand-over needs writers and readers in one transaction.
        var limits = handOver.isPresent()
                ? MainLanes.Limits.UNDIVIDED
                : new MainLanes.Limits(
                        capacity.maxLanes(), settings.bundleTime().toNanos());
        this.maxLanes = limits.lanes();
        this.signals = Stream.generate(Signal::new)
                .limit(maxLanes + CommitQueue.SIDE_LANES)
                .toList();
        this.queue = new CommitQueue(
                (lock, wake) -> handOver.isPresent()
                        ? new StagedGathering(lock, wake, handOver.get().stages())
                        : new Gathering(lock, wake),
                budget.appendCost,
                limits,
                resources::nowMs,
                signals);
        var parkingSignal = new Signal();
        this.parked = new ParkedIds(resources, instance, load, queue, parkingSignal::raise);
        var openingsSignal = new Signal();
        this.openings = new TaskOpenings(resources, parked::fence, openingsSignal::raise);
        this.departed = new DepartedInstances(resources, instance, load);
        loops.start("openings", openings, openingsSignal);
        if (isCluster) {
            loops.start("parking", parked, parkingSignal);
            loops.start("fencing", departed, fencingSignal);
        }
        this.stallLimit = new StallLimit(settings.transactionTimeout());
        this.deletedInputs = new DeletedInputs(resources.topics());
        planFor(Math.max(1, capacity.workers()));
    }

    /** Provides the committers and the memory for a lane for each worker. */
    private synchronized void planFor(int workers) {
        int lanes = Math.min(workers, maxLanes);
        if (lanes <= plannedLanes) {
            return;
        }
        plannedLanes = lanes;
        budget.resize(
                Math.min(capacity.maxBufferBytes(), lanes * resources.settings().bufferBytes()));
        // Renewing pauses all commits, which one more worker, as for a hung task, is not worth.
        if (lanes + CommitQueue.SIDE_LANES >= 2 * producersAtRenewal) {
            producersAtRenewal = lanes + CommitQueue.SIDE_LANES;
            renewProducers(); // with smaller buffers
        }
        while (committers.size() < lanes + CommitQueue.SIDE_LANES) {
            int number = committers.size();
            ParkedIds.Sequence own = parked.sequence(number, () -> plannedLanes + CommitQueue.SIDE_LANES);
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
        Duration timeout = resources.settings().transactionTimeout();
        if (offeredTopics.isEmpty()) {
            return new BufferingWriter<>(
                    task, memberSince, pattern, timeout, new Route(task), () -> new RecordBuffer(task, budget, checks));
        }
        OfferedTopics topics = offeredTopics.get();
        return new OfferingWriter(
                task,
                memberSince,
                pattern,
                timeout,
                new Route(task),
                () -> new OfferingBuffer(task, budget, checks, topics),
                topics);
    }

    @Override
    public Gathering.Attendee attend(Runnable wake) {
        Gathering.Attendee worker = queue.attend(wake);
        planFor(queue.workers());
        return worker;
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
        return openings.openProducers() < queue.neededCommitters() || !parked.hasEndedEarlierRun();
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
