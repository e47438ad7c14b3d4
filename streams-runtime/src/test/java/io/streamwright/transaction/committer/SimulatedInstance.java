package io.streamwright.transaction.committer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.reflect.Reflection;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogTopics;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.Jitter;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.ErrorRules;
import io.streamwright.transaction.TaskWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** One run of an instance: real committers and task transactions, whose threads take steps in a random order. */
final class SimulatedInstance implements GroupMembership, GroupCommitSupport {
    private static final ErrorRules ERRORS = new ErrorRules(
            ErrorClassifier.standard(), SimulatedInstance::neverGivingUp, 20_000, 3_000, 10, Jitter.NONE);

    /** The tasks that the instance reports as held. */
    final Map<TaskId, SimulatedTask> held = new TreeMap<>();

    /** The id under which the member last joined, which it adopts with its next assignment. */
    String joinedAs;

    long pausedUntilMs;

    private final SimulatedBrokers brokers;
    private final Defect defect;
    private final Path directory;
    final Committers committers;
    private final List<SteppedLoop> machines = new ArrayList<>();

    /** Tasks that are lost, and whose worker has not heard of it yet. */
    private final List<SimulatedTask> zombies = new ArrayList<>();

    private final Set<TaskId> revoked = new HashSet<>();
    private final Deque<Runnable> assignments = new ArrayDeque<>();
    private String memberId = "";
    private int generation;
    private int memberSince;

    SimulatedInstance(int number, SimulatedBrokers brokers, Defect defect, Path directory) {
        this.brokers = brokers;
        this.defect = defect;
        this.directory = directory;
        var settings = new CommitterSettings(
                "app",
                Duration.ofMillis(SimulatedBrokers.TRANSACTION_TIMEOUT_MS),
                Duration.ofMillis(500),
                1 << 20,
                directory,
                ERRORS);
        @SuppressWarnings("unchecked") // the parameters of these methods
        LogTopics topics = Reflection.newProxy(LogTopics.class, (proxy, method, args) -> switch (method.getName()) {
            case "committedOffsets" -> brokers.stableOffsets((List<TopicPartition>) args[1]);
            case "partitionCounts" -> Maps.toMap(Sets.difference((Set<String>) args[0], brokers.deleted), topic -> 1);
            default -> throw new UnsupportedOperationException(method.getName());
        });
        this.committers = new SharedCommitters(
                new CommitterResources(this, topics, this, settings, brokers),
                "instance" + number,
                WriterLoad.UNKNOWN,
                true,
                new Loops() {
                    @Override
                    public void start(String name, SteppedLoop machine, Signal signal) {
                        machines.add(machine);
                    }

                    @Override
                    public void close() {}
                });
    }

    private static TransactionErrorResponse neverGivingUp(TransactionErrorContext context) {
        return switch (context.category()) {
            case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE ->
                context.attempt() % 3 == 0
                        ? TransactionErrorResponse.abortAndRewind()
                        : TransactionErrorResponse.retry();
            case ABORTABLE -> TransactionErrorResponse.abortAndRewind();
            case APPLICATION_RECOVERABLE -> TransactionErrorResponse.reinitialize();
            case INVALID_CONFIGURATION -> TransactionErrorResponse.shutdownClient();
        };
    }

    /** Queues the result of a rebalance, which the instance sees some steps later. */
    void assign(int newGeneration, Set<TaskId> tasks) {
        String id = joinedAs;
        assignments.add(() -> {
            if (!id.equals(memberId)) {
                zombies.addAll(held.values());
                held.clear();
                memberSince = newGeneration;
            }
            memberId = id;
            generation = newGeneration;
            revoked.clear();
            revoked.addAll(Sets.difference(held.keySet(), tasks));
            tasks.forEach(task -> held.computeIfAbsent(task, this::open));
        });
    }

    boolean hasPendingAssignment() {
        return !assignments.isEmpty();
    }

    /** Returns the tasks that the member claims in a rebalance. */
    Set<TaskId> claims() {
        return joinedAs.equals(memberId) ? held.keySet() : Set.of();
    }

    private SimulatedTask open(TaskId task) {
        TaskWriter writer = committers.writerFor(task, WriterLoad.UNKNOWN);
        TaskWriter used = defect != Defect.CLOSED_TASK_KEEPS_ITS_COMMIT
                ? writer
                : Reflection.newProxy(
                        TaskWriter.class,
                        (proxy, method, args) -> method.getName().equals("abandon") && !held.containsKey(task)
                                ? null
                                : method.invoke(writer, args));
        return new SimulatedTask(task, used, ERRORS, directory);
    }

    void step(boolean mayThrow) {
        Random random = brokers.random;
        long nowMs = brokers.nowMs();
        if (!assignments.isEmpty() && random.nextInt(4) == 0) {
            assignments.remove().run();
        }
        if (!zombies.isEmpty() && random.nextInt(20) == 0) {
            zombies.remove(0).close();
        }
        if (!revoked.isEmpty() && random.nextInt(4) == 0) {
            TaskId task = Collections.min(revoked);
            revoked.remove(task);
            held.remove(task).close(); // at any point of its commit
        }
        for (SteppedLoop machine : machines) {
            if (random.nextInt(3) > 0) {
                long unused = machine.step(nowMs);
            }
        }
        for (SimulatedTask task : Iterables.concat(held.values(), zombies)) {
            if (random.nextInt(8) == 0) {
                task.step(random, mayThrow, nowMs);
            }
        }
    }

    @Override
    public Writer openSharedWriter(WriterOptions options) {
        return brokers.open(
                options.transactionalId(),
                offsets -> defect == Defect.OFFSETS_LEFT_OUT && offsets.size() > 1 && brokers.random.nextInt(20) == 0
                        ? Maps.filterKeys(offsets, input -> input.partition() != 0)
                        : offsets);
    }

    @Override
    public RecordCheck recordCheck(TopicPartition partition) {
        return (timestamp, key, value, headers) -> {};
    }

    @Override
    public Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId) {
        transactionalIds.forEach(brokers::abortIfOpen);
        return Map.of();
    }

    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        transactionalIds.forEach(brokers::fence);
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return brokers.members.stream().map(member -> member.split("/", -1)[0]).collect(Collectors.toSet());
    }

    @Override
    public String groupId() {
        return "app";
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int generation() {
        return generation;
    }

    @Override
    public int memberSince() {
        return defect == Defect.EXPULSION_UNNOTICED ? 0 : memberSince;
    }

    @Override
    public void close() {}

    /** A deliberate fault in the protocol, which the simulation must find. */
    enum Defect {
        NONE,
        /** Some transactions carry a task's records without its offsets. */
        OFFSETS_LEFT_OUT,
        /** A commit is sent again after its task has been released to another instance. */
        CLOSED_TASK_KEEPS_ITS_COMMIT,
        /** A commit is sent again after the instance has dropped out of the group and rejoined. */
        EXPULSION_UNNOTICED
    }
}
