package io.streamwright.change.correct;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedSet;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the present step of a mend to an instance's tasks: that of the command, and the first step for each output that a start has
 * found to lack rows.
 *
 * <p>Thread-safe.
 */
public final class MendFeed {
    /** An instance ends a hold after this time, since its command may have died. */
    public static final long MAX_HOLD_MS = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(MendFeed.class);

    private final Blueprint topology;
    private final Map<String, OutputPath> paths;
    private final Set<String> mendable;
    private final Supplier<TaskLayout> layout;
    private final Fills fills;
    private final DeploymentWriter writer;
    private final Orders.Source orders;
    private final Executor background;
    private final EndCheck end = new EndCheck("a mend's hold");

    private final AtomicReference<@Nullable Step> step = new AtomicReference<>();
    private final EndCheck resendEnd = new EndCheck("sending the rows that an output lacks");

    // Volatile: replaced under the lock, and read by the workers without it.
    private volatile Map<String, Step> resends = Map.of();

    /**
     * Creates a feed without a step.
     *
     * @param paths the outputs to which the tasks can send their rows
     * @param mendable those that this instance lets a command mend
     */
    public MendFeed(
            Blueprint topology,
            Map<String, OutputPath> paths,
            Set<String> mendable,
            Supplier<TaskLayout> layout,
            Fills fills,
            DeploymentWriter writer,
            Orders.Source orders,
            Executor background) {
        this.topology = topology;
        this.paths = Map.copyOf(paths);
        this.mendable = Set.copyOf(mendable);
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
        if (!Collections.disjoint(outputs, mendable)) {
            TaskMend ofCommand = add(task, MendMark.OF_COMMAND, () -> {
                Step latest = step.get();
                return latest != null && outputs.contains(latest.request.output()) ? latest : null;
            });
            task.holdWhile(ofCommand::isHolding);
        }
        ImmutableSortedSet.copyOf(outputs).forEach(output -> add(task, prefixOf(output), () -> resends.get(output)));
    }

    private TaskMend add(TaskAccess task, String prefix, Supplier<@Nullable Step> steps) {
        var source = new TaskMend(this, task, prefix, steps);
        task.addKeeper(source);
        task.addSource(source);
        return source;
    }

    private static String prefixOf(String output) {
        return "resend/" + output + "/";
    }

    private static boolean writes(SubTopology nodes, OutputPath path) {
        return nodes.sinks().stream().anyMatch(sink -> sink.name().equals(path.sink()));
    }

    /** Takes a request that has changed. The caller wakes the workers. */
    public void follow(Optional<Entry.Mend> request) {
        step.set(request.filter(next -> next.stage() != Entry.Mend.Stage.IDLE && mendable.contains(next.output()))
                .map(this::stepFor)
                .orElse(null));
    }

    /** Takes the requests for the rows that outputs lack, and returns whether they have changed. The caller then wakes the workers. */
    public synchronized boolean followResends(Map<String, Entry.Mend> requests) {
        Map<String, Step> before = resends;
        Map<String, Step> next =
                Map.copyOf(Maps.transformEntries(Maps.filterKeys(requests, paths::containsKey), (output, request) -> {
                    Step known = before.get(output);
                    return known != null && known.request.equals(request) ? known : stepFor(request);
                }));
        resends = next;
        return !next.equals(before);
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

    /**
     * Removes the requests whose rows are sent. Ends a hold that has lasted too long, which also keeps its command from committing. Call it
     * periodically.
     */
    public void poll(Jitter jitter) {
        if (!resends.isEmpty()) {
            resendEnd.start(background, jitter, this::removeSent);
        }
        Step present = step.get();
        if (present != null
                && present.request.stage() == Entry.Mend.Stage.HOLD
                && writer.clock().monotonicMs() - present.sinceMs >= MAX_HOLD_MS) {
            end.start(background, jitter, () -> release(present));
        }
    }

    private void removeSent() {
        DeploymentTopic topic = writer.topic();
        Map<TopicPartition, OffsetAndMetadata> committed =
                topic.log().topics().lastCommittedOffsets(topic.applicationId());
        resends.forEach((output, resend) -> {
            List<MendMark> sent = layout.get().tasks().stream()
                    .filter(task -> writes(task.subTopology(), resend.path))
                    .flatMap(task -> MendMark.in(CorrectionFeed.progressOf(task, committed), prefixOf(output)).stream())
                    .filter(mark -> mark.stepId() == resend.request.stepId() && mark.state() == MendMark.State.SENT)
                    .toList();
            if (sent.size() >= resend.tasks) {
                boolean hasFailed = sent.stream().anyMatch(mark -> mark.failures() > 0);
                writer.updateIfNeeded(recorded -> recorded.withoutResend(resend.request, hasFailed));
                if (hasFailed) {
                    LOG.warn("{}", topic.read().deployment().warningAbout(output));
                } else {
                    LOG.info(
                            "application {} has sent the rows of its table to output {}",
                            topic.applicationId(),
                            output);
                }
                followResends(Maps.filterValues(
                        Maps.transformValues(resends, Step::request), request -> !request.equals(resend.request)));
            }
        });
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
