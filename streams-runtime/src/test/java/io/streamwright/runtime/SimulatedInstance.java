package io.streamwright.runtime;

import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedClient;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.task.Task;
import io.streamwright.task.replay.ReplayTopic;
import io.streamwright.transaction.ErrorListener;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;

/** One machine of a {@link SimulatedApp}: its disk, and the process that currently runs on it. */
public final class SimulatedInstance {
    private final String name;
    private final Supplier<SteppedMember.Application> app;
    private final SimulatedCluster cluster;
    private final Path directory;
    private final BackgroundRequests background;
    private final Queue<Runnable> blockingCalls = new ArrayDeque<>();

    private Function<LogClient, LogClient> wrapper = Function.identity();
    private ErrorListener errors = ErrorListener.NONE;
    private UnaryOperator<LogClient> ofRequests = SimulatedInstance::withFrequentLookups;
    private int disksLost;
    private long workerStalledUntilMs;
    private long committersStalledUntilMs;
    private long requestsStalledUntilMs;
    private long blockingCallsStalledUntilMs;
    private boolean isClosing;

    /** That of the current or last process. */
    private SimulatedClient client;

    /** Null while no process runs. */
    private SteppedMember member;

    SimulatedInstance(
            String name,
            Supplier<SteppedMember.Application> app,
            SimulatedCluster cluster,
            Path directory,
            LongConsumer runFor) {
        this.name = name;
        this.app = app;
        this.cluster = cluster;
        this.directory = directory;
        this.background = new BackgroundRequests(cluster.timeline(), durationMs -> {
            runFor.accept(durationMs);
            while (isUp() && !client.isRunning()) {
                runFor.accept(1);
            }
        });
    }

    /** Puts a wrapper between the cluster and the processes that start from now on. */
    public void wrapClients(UnaryOperator<LogClient> newWrapper) {
        wrapper = wrapper.andThen(newWrapper);
    }

    /** Tells a listener of the errors that tasks get from the log, in the processes that start from now on. */
    public void reportErrorsTo(ErrorListener listener) {
        errors = listener;
    }

    /** Lets the next processes look for requests as rarely as on Kafka, where the input of most runs would end before they find one. */
    public void lookUpRarely() {
        ofRequests = UnaryOperator.identity();
    }

    /** Returns a log for which {@link io.streamwright.runtime.deployment.Requests#lookupIntervalMs} is that of the embedded one. */
    public static LogClient withFrequentLookups(LogClient log) {
        LogTopics topics = Proxies.mapping(LogTopics.class, log.topics(), "areMadeByOthers", any -> false);
        return Proxies.mapping(LogClient.class, log, "topics", any -> topics);
    }

    // ---- life cycle

    public void start() {
        client = cluster.connect(disk());
        LogTopics topics = background.disturb(client.topics());
        LogClient log = wrapper.apply(Proxies.mapping(LogClient.class, client, "topics", plain -> topics));
        try {
            member = new SteppedMember(
                    app.get(),
                    new SteppedMember.Run(new UUID(name.hashCode(), disksLost), directory, errors),
                    log,
                    new SteppedMember.RequestSource(ofRequests.apply(log), readHistory(log)),
                    background,
                    blockingCalls::add);
        } catch (RuntimeException failure) {
            client.close(); // or its member would go on replacing that of the next start
            throw failure;
        }
    }

    private DeploymentTopic.Entries readHistory(LogClient log) {
        TopicPartition name = DeploymentTopic.partitionOf(app.get().config().applicationId());
        if (!log.topics().names().contains(name.topic())) {
            return new DeploymentTopic.Entries(List.of(), OptionalLong.empty());
        }
        FetchedRecords all = cluster.partition(name).read(0, Integer.MAX_VALUE);
        return new DeploymentTopic.Entries(all.records(), OptionalLong.of(all.nextOffset()));
    }

    /** Returns the name of its disk, which is also the {@code group.instance.id} that is kept there. */
    public String disk() {
        return name + disksLost;
    }

    public boolean isUp() {
        return member != null;
    }

    /** Ends the process at once. Its requests that are under way still arrive, and its stores keep their last commit. */
    public void crash() {
        client.close();
        background.dropJobs();
        workerStalledUntilMs = 0;
        committersStalledUntilMs = 0;
        requestsStalledUntilMs = 0;
        isClosing = false;
        SteppedMember stopped = member;
        member = null;
        stopped.close();
        blockingCalls.clear();
    }

    /** Deletes the local state of an instance that is down. */
    public void loseDisk() {
        new StateDirectory(directory).delete();
        disksLost++;
    }

    /** Lets the process commit, leave the group and end, in the next steps. */
    public void requestClose() {
        isClosing = true;
        member.worker().requestClose();
    }

    /** Stops all threads, as a garbage collection does. */
    public void pause(long durationMs) {
        client.pause(durationMs);
    }

    /** Stops only the worker, as a slow record does. */
    public void stallWorker(long durationMs) {
        workerStalledUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    public void stallCommitters(long durationMs) {
        committersStalledUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    /** Lets the process learn late what commands ask of it. */
    public void stallRequests(long durationMs) {
        requestsStalledUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    /** Holds up blocking functions and the calls of sinks, as a server that hangs does. */
    public void stallBlockingCalls(long durationMs) {
        blockingCallsStalledUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    public void requestRebalance() {
        member.membership().requestRound();
    }

    public SimulatedClient client() {
        return client;
    }

    public BackgroundRequests background() {
        return background;
    }

    // ---- steps

    /** Lets each thread take a step, or not, and returns whether they may have more to do. */
    boolean step(SplittableRandom random) {
        if (!isUp() || !client.isRunning() || member.membership().generation() < 0) {
            return false;
        }
        long nowMs = cluster.timeline().elapsedMs();
        member.stepFailover();
        if (nowMs >= requestsStalledUntilMs) {
            member.stepRequests();
        }
        boolean worked = nowMs >= committersStalledUntilMs && (random.nextInt(8) == 0 || member.stepCommitters());
        if (nowMs >= blockingCallsStalledUntilMs && !blockingCalls.isEmpty()) {
            blockingCalls.remove().run();
            worked = true;
        }
        if (member.globals().isPresent()) {
            worked |= random.nextInt(8) == 0 || member.stepGlobals();
        }
        if (nowMs >= workerStalledUntilMs) {
            worked |= random.nextInt(8) == 0
                    || (member.hasStartedWorker() && member.worker().step());
            if (isClosing && (!member.hasStartedWorker() || member.worker().isDone())) {
                cluster.timeline().note(disk() + " has closed");
                member.membership().close();
                crash();
            }
        }
        return worked;
    }

    void stepBackground() {
        if (isUp() && client.isRunning()) {
            // Futile lookups would use up the delays that are meant for other requests.
            if (cluster.topics()
                    .describe(new ReplayTopic(app.get().config().applicationId()).name())
                    .isPresent()) {
                member.pollReplays();
            }
            background.step();
        }
    }

    public boolean isPausedByCommand() {
        return isUp() && member.isPaused();
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** Returns whether all threads run, and all tasks have opened. */
    public boolean isSteady() {
        return isUp()
                && !isClosing
                && member.hasStartedWorker()
                && blockingCalls.isEmpty()
                && cluster.timeline().elapsedMs() >= requestsStalledUntilMs
                && cluster.timeline().elapsedMs() >= Math.max(workerStalledUntilMs, committersStalledUntilMs)
                && tasks().stream().allMatch(Task::isStarted);
    }

    // ---- observations

    boolean isProcessOf(SimulatedClient other) {
        return isUp() && client == other;
    }

    /** Returns the tasks that the process has, including closed ones that it has not given up yet. */
    public Collection<Task> tasks() {
        return isUp() ? member.worker().tasks() : List.of();
    }

    public StateStore globalStore(String store) {
        return member.globals().orElseThrow().task().stores().get(store);
    }

    SteppedMember member() {
        return member;
    }

    public Map<MetricName, ? extends Metric> metrics() {
        return isUp() ? member.metrics().metrics() : Map.of();
    }

    @Override
    public String toString() {
        return disk();
    }
}
