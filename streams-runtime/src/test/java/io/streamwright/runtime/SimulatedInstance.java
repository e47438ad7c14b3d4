package io.streamwright.runtime;

import io.streamwright.change.fill.Fills;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedClient;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.SimulatedThread;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.task.Task;
import io.streamwright.transaction.ErrorListener;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** One machine of a {@link SimulatedApp}: its disk, and the process that currently runs on it. */
public final class SimulatedInstance {
    static final String NEVER_STOPS = "no instance stops for a fault that is not its own";

    private final String name;
    private final SplittableRandom latencies;
    private final Supplier<SimulatedProgram> app;
    private final SimulatedCluster cluster;
    private final Path directory;
    private final BackgroundRequests background;
    private final Queue<Runnable> blockingCalls = new ArrayDeque<>();

    private Function<EngineLog, EngineLog> wrapper = Function.identity();
    private ErrorListener errors = ErrorListener.NONE;
    private UnaryOperator<EngineLog> ofRequests = SimulatedInstance::withFrequentLookups;
    private Predicate<RuntimeException> isExpected = any -> false;
    private int disksLost;
    private long startedMs;
    private long workerStalledUntilMs;
    private long committersStalledUntilMs;
    private long requestsStalledUntilMs;
    private long blockingCallsStalledUntilMs;
    private boolean isClosing;

    /** That of the current or last process. */
    private SimulatedClient client;

    /** Null while no process runs. */
    private SimulatedProcess process;

    private SimulatedProgram.Failures failures;
    private Consumer<RuntimeException> onFailedStart;

    SimulatedInstance(
            String name, Supplier<SimulatedProgram> app, SimulatedCluster cluster, Path directory, long seed) {
        this.latencies = new SplittableRandom(seed + name.hashCode());
        this.name = name;
        this.app = app;
        this.cluster = cluster;
        this.directory = directory;
        this.background = new BackgroundRequests(cluster.timeline());
    }

    /** Puts a wrapper between the cluster and the processes that start from now on. */
    public void wrapClients(UnaryOperator<EngineLog> newWrapper) {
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

    /** Returns a log for which {@link io.streamwright.control.Requests#lookupIntervalMs} is that of the embedded one. */
    public static EngineLog withFrequentLookups(EngineLog log) {
        LogAdmin topics = Proxies.mapping(LogAdmin.class, log.topics(), "areMadeByOthers", any -> false);
        return Proxies.mapping(EngineLog.class, log, "topics", any -> topics);
    }

    // ---- life cycle

    /** Begins a start, which goes on in the next steps and must succeed. */
    public void start() {
        start(this::reportUnlessExpected);
    }

    void start(Consumer<RuntimeException> onFailure) {
        onFailedStart = onFailure;
        startedMs = cluster.timeline().elapsedMs();
        launch();
    }

    private void launch() {
        SimulatedProgram program = app.get();
        client = cluster.connect(disk());
        failures = new SimulatedProgram.Failures();
        process = new SimulatedProcess(
                program.services(new UUID(name.hashCode(), disksLost), directory, errors, failures),
                program.config(),
                connect(),
                cluster.timeline(),
                background,
                blockingCalls::add);
    }

    /** Makes a failure of the running start a violation. */
    void requireStart() {
        onFailedStart = this::reportUnlessExpected;
    }

    /** Lets the process stay down after such a failure of its start. */
    public void expectRefusal(Predicate<RuntimeException> refusals) {
        isExpected = refusals;
    }

    private void reportUnlessExpected(RuntimeException failure) {
        if (!isExpected.test(failure)) {
            reportStop(failure);
        }
    }

    static void reportStop(RuntimeException failure) {
        throw new Violation(NEVER_STOPS, failure.toString(), failure);
    }

    private EngineLog connect() {
        int oneSlowMessageIn = List.of(15, 60, 1_000).get(latencies.nextInt(3));
        EngineLog blocking = new BlockingLog(cluster.timeline(), () -> travel(oneSlowMessageIn)).around(client);
        EngineLog bookkeeping =
                Proxies.mapping(EngineLog.class, ofRequests.apply(blocking), "blockingCalls", any -> background);
        LogAdmin topics = background.disturb(blocking.topics());
        return wrapper.apply(Proxies.around(EngineLog.class, blocking, (method, arguments, call) -> switch (method) {
            case "topics" -> topics;
            case "forBookkeeping" -> bookkeeping;
            default -> call.get();
        }));
    }

    /** Lets the others run during some requests of a start. Few take time, or the input would end before it. */
    private void travel(int oneSlowMessageIn) {
        if (isStarting() && latencies.nextInt(oneSlowMessageIn) == 0) {
            cluster.timeline().sleep(Turns.STEP_MS);
        } else if (isStarting() && latencies.nextInt(4) == 0) {
            SimulatedThread.await(() -> true);
        }
    }

    /** Returns the name of its disk, which is also the {@code group.instance.id} that is kept there. */
    public String disk() {
        return name + disksLost;
    }

    /** Returns whether a process exists, which may still be starting. */
    public boolean isUp() {
        return process != null;
    }

    public boolean isStarting() {
        return isUp() && !process.hasStarted();
    }

    public boolean hasStarted() {
        return isUp() && process.hasStarted();
    }

    /** Ends the process at once. Its requests that are under way still arrive, and its stores keep their last commit. */
    public void crash() {
        client.close();

        workerStalledUntilMs = 0;
        committersStalledUntilMs = 0;
        requestsStalledUntilMs = 0;
        isClosing = false;
        SimulatedProcess stopped = process;
        process = null;
        background.killDuring(stopped::kill);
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
        if (hasStarted()) {
            failures.beginClosing();
            process.app().requestClose();
        }
    }

    /** Stops all threads, as a garbage collection does. */
    public void pause(long durationMs) {
        client.pause(durationMs);
    }

    /** Stops only the first worker, as a slow record does. */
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
        if (hasStarted()) {
            process.membership().requestRound();
        }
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
        if (!isUp() || !client.isRunning()) {
            return false;
        }
        if (isStarting()) {
            return stepBlockingCall() || stepStart();
        }
        boolean worked = stepThreads(random);
        failures.first().ifPresent(SimulatedInstance::reportStop);
        return worked;
    }

    private boolean stepStart() {
        boolean worked = true;
        try {
            worked = process.stepStart();
        } catch (RuntimeException failure) {
            failures.shutDown(failure);
        }
        Optional<RuntimeException> failure = failures.first();
        if (failure.isPresent()) {
            cluster.timeline().note(disk() + " does not start: " + failure.get());
            boolean wasClosing = isClosing;
            crash();
            if (!mayHaveMetADeadMember(failure.get())) {
                onFailedStart.accept(failure.get());
            } else if (!wasClosing) {
                launch();
            }
        } else if (hasStarted()) {
            cluster.timeline().note(disk() + " has started");
            if (isClosing) {
                requestClose();
            }
        }
        return worked;
    }

    /** A member that has crashed during a rebalance stands for its topology until its session expires. */
    private boolean mayHaveMetADeadMember(RuntimeException failure) {
        return failure.toString().contains("the other instances run a different topology")
                && cluster.timeline().elapsedMs() <= startedMs + SimulatedCluster.SESSION_TIMEOUT_MS;
    }

    private boolean stepThreads(SplittableRandom random) {
        long nowMs = cluster.timeline().elapsedMs();
        process.stepFailover();
        if (nowMs >= requestsStalledUntilMs) {
            process.stepFollowers();
        }
        boolean worked = nowMs >= committersStalledUntilMs && (random.nextInt(8) == 0 || process.stepCommitters());
        worked |= stepBlockingCall();
        if (process.globals().isPresent()) {
            worked |= random.nextInt(8) == 0 || process.stepGlobals();
        }
        List<Worker> workers = process.workers();
        for (Worker worker : workers) {
            if (nowMs >= workerStalledUntilMs || worker != workers.get(0)) {
                worked |= random.nextInt(8) == 0 || worker.step();
            }
        }
        if (isClosing && nowMs >= workerStalledUntilMs && workers.stream().allMatch(Worker::isDone)) {
            cluster.timeline().note(disk() + " has closed");
            process.membership().close();
            crash();
        }
        return worked;
    }

    private boolean stepBlockingCall() {
        if (cluster.timeline().elapsedMs() < blockingCallsStalledUntilMs || blockingCalls.isEmpty()) {
            return false;
        }
        blockingCalls.remove().run();
        return true;
    }

    void stepBackground() {
        if (hasStarted() && client.isRunning()) {
            process.stepPeriodicJobs();
            background.step();
        }
    }

    public void pauseByUser(boolean pauses) {
        process.services().board().orders().pauseByUser(pauses);
    }

    public boolean isPausedByCommand() {
        return isUp()
                && process.services()
                        .board()
                        .orders()
                        .isPaused(cluster.timeline().monotonicMs());
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** Returns whether all threads run, and all tasks have opened. */
    public boolean isSteady() {
        return isUp()
                && !isClosing
                && !process.workers().isEmpty()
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
        return isUp()
                ? process.workers().stream()
                        .flatMap(worker -> worker.tasks().stream())
                        .toList()
                : List.of();
    }

    public StateStore globalStore(String store) {
        return process.globals().orElseThrow().task().stores().get(store);
    }

    /** Returns what the tasks of a started process must fill. */
    public Fills fills() {
        return process.app().parts().verified().deployment().fills();
    }

    SimulatedProcess process() {
        return process;
    }

    public Map<MetricName, ? extends Metric> metrics() {
        return isUp() ? process.services().metrics().metrics() : Map.of();
    }

    @Override
    public String toString() {
        return disk();
    }
}
