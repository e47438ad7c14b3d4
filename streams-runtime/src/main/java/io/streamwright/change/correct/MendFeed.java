package io.streamwright.change.correct;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.fill.Fills;
import io.streamwright.control.EndCheck;
import io.streamwright.control.Entry;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.loop.Jitter;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.Orders;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the present step of a mend to an instance's tasks.
 *
 * <p>Thread-safe.
 */
public final class MendFeed {
    /** An instance ends a hold after this time, since its command may have died. */
    public static final long MAX_HOLD_MS = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(MendFeed.class);

    private final Blueprint topology;
    private final Map<String, OutputPath> paths;
    private final Supplier<TaskLayout> layout;
    private final Fills fills;
    private final DeploymentWriter writer;
    private final Orders.Source orders;
    private final Executor background;
    private final EndCheck end = new EndCheck("a mend's hold");

    private final AtomicReference<@Nullable Step> step = new AtomicReference<>();

    /**
     * Creates a feed without a step.
     *
     * @param paths the outputs that this instance lets a command mend
     */
    public MendFeed(
            Blueprint topology,
            Map<String, OutputPath> paths,
            Supplier<TaskLayout> layout,
            Fills fills,
            DeploymentWriter writer,
            Orders.Source orders,
            Executor background) {
        this.topology = topology;
        this.paths = Map.copyOf(paths);
        this.layout = layout;
        this.fills = fills;
        this.writer = writer;
        this.orders = orders;
        this.background = background;
    }

    /** Gives a new task its part in later mends, if it writes such an output. */
    public void connect(TaskAccess task) {
        Set<String> outputs = Set.copyOf(
                Maps.filterValues(paths, path -> writes(task.definition().subTopology(), path))
                        .keySet());
        if (!outputs.isEmpty()) {
            var source = new TaskMend(this, task, outputs);
            task.addKeeper(source);
            task.addSource(source);
            task.holdWhile(source::isHolding);
        }
    }

    private static boolean writes(SubTopology nodes, OutputPath path) {
        return nodes.sinks().stream().anyMatch(sink -> sink.name().equals(path.sink()));
    }

    /** Takes a request that has changed. The caller wakes the workers. */
    public void follow(Optional<Entry.Mend> request) {
        step.set(request.filter(next -> next.stage() != Entry.Mend.Stage.IDLE && paths.containsKey(next.output()))
                .map(this::stepFor)
                .orElse(null));
    }

    private Step stepFor(Entry.Mend request) {
        OutputPath path = Objects.requireNonNull(paths.get(request.output()));
        TaskLayout tasks = layout.get();
        DeploymentTopic topic = writer.topic();
        return new Step(
                request,
                path,
                tasks.tasks().stream()
                        .filter(task -> writes(task.subTopology(), path))
                        .count(),
                Suppliers.memoize(() -> new Backlog(
                        Set.of(path.sink()),
                        topology,
                        tasks,
                        fills.plan(),
                        topic.log().topics(),
                        topic.applicationId())),
                writer.clock().monotonicMs());
    }

    /** Ends a hold that has lasted too long, which also keeps its command from committing. Call it periodically. */
    public void poll(Jitter jitter) {
        Step present = step.get();
        if (present != null
                && present.request.stage() == Entry.Mend.Stage.HOLD
                && writer.clock().monotonicMs() - present.sinceMs >= MAX_HOLD_MS) {
            end.start(background, jitter, () -> release(present));
        }
    }

    private void release(Step held) {
        Entry.Mend hold = held.request;
        writer.updateIfNeeded(recorded -> recorded.mend().equals(Optional.of(hold))
                ? recorded.withMend(hold.next(Entry.Mend.Stage.IDLE))
                : recorded);
        step.compareAndSet(held, null); // no image follows if the topic was deleted
        LOG.info(
                "the tasks that write output {} continue, since its mend has held them for {} s",
                hold.output(),
                MAX_HOLD_MS / 1_000);
    }

    Blueprint topology() {
        return topology;
    }

    /** Returns null unless some tasks have work or must hold. */
    @Nullable
    Step step() {
        return step.get();
    }

    /** Returns a result that is done when the step reflects all requests that were made before this call. */
    Future<?> refresh() {
        return orders.refresh();
    }

    /** A table that is being filled, or reads its input again, still lacks rows that its output should keep. */
    boolean hasCaughtUp(Step present, long nowMs) {
        return present.backlog.get().isProcessed(nowMs, background);
    }

    /** A request, with the number of tasks that write its output, and the time at which this instance has read it. */
    record Step(Entry.Mend request, OutputPath path, long tasks, Supplier<Backlog> backlog, long sinceMs) {}
}
