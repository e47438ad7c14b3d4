package io.streamwright.change.fill;

import static java.util.Objects.requireNonNull;

import io.streamwright.control.Fill;
import io.streamwright.processor.TaskId;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.OperatorWork;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task's part of a {@link Fill}.
 *
 * <p><b>Invariant: an operator that is being filled has had exactly the rows up to the task's stage and key, and the updates
 * of those rows.</b> The stage and key commit with the rows, in the offset metadata. The id of the last fill stays there,
 * since another instance may have read that fill before it was removed from the deployment record.
 *
 * <p>Confined to the task's thread.
 */
final class TaskFill implements WorkSource.Exclusive, OffsetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(TaskFill.class);
    private static final long LOG_INTERVAL_MS = 10_000;
    private static final String STAGE = "fill/stage";

    private final FillPlan plan;
    private final AgeLimits ageLimits;
    private final TaskAccess task;
    private final TaskId id;
    private final List<Stage> stages;
    private final StoreAccess stores;
    private final FillRouter router;

    private long sentId = OffsetValues.NONE;
    private long outputsHash;
    private int index;
    private long estimatedKeys;
    private long logAtMs = Long.MIN_VALUE;

    /** Whether its offsets owe rows although no stage is left, as after the fill's outputs have changed. It may have no other cause to commit. */
    private boolean isAheadOfOffsets;

    /** That of the current stage; null if none is left. */
    private @Nullable KeyScan scan;

    /** Null until the current stage runs. */
    private @Nullable StageRun run;

    TaskFill(FillPlan plan, AgeLimits ageLimits, TaskAccess task, FillRouter router) {
        this.plan = plan;
        this.ageLimits = ageLimits;
        this.task = task;
        this.id = task.context().environment().taskId();
        this.stages = plan.stagesOf(id);
        this.stores = new StoreAccess(task.context());
        this.router = router;
    }

    @Override
    public void restore(OffsetValues committed) {
        sentId = committed.get(FillPlan.SENT);
        outputsHash = plan.targets().isEmpty()
                ? committed.get(FillPlan.OUTPUTS)
                : plan.fill().outputsHash();
        boolean isRunning = committed.get(FillPlan.RUNNING) == plan.fill().id();
        int firstOutput = (int) stages.stream()
                .filter(stage -> stage.table().store().isPresent())
                .count();
        if (!plan.owesRows(id, committed)) {
            enter(stages.size());
        } else if (sentId == plan.fill().id()
                || (isRunning
                        && committed.get(STAGE) >= firstOutput
                        && committed.get(FillPlan.OUTPUTS) != outputsHash)) {
            enter(firstOutput);
        } else if (isRunning) {
            enter((int) committed.get(STAGE));
            requireNonNull(scan).restore(committed, stages.get(index).action() == Stage.Action.CLEAR);
        } else {
            enter(0);
        }
        isAheadOfOffsets = scan == null && plan.owesRows(id, committed);
    }

    @Override
    public boolean needsCommit() {
        return isAheadOfOffsets;
    }

    private void enter(int next) {
        close();
        index = next;
        scan = null;
        if (index < stages.size()) {
            scan = new KeyScan(stores.keys(stages.get(index).keyStore()), "fill/");
            estimatedKeys = stores.estimatedRows(stages.get(index).keyStore());
        } else if (!plan.targets().isEmpty()) {
            sentId = Math.max(sentId, plan.fill().id());
        }
        router.await(stages.subList(index, stages.size()), this::isSent);
    }

    private boolean isSent(Object key) {
        Stage stage = stages.get(index);
        return stage.action() != Stage.Action.CLEAR
                && (stores.anyLists(stage.earlierStores(), key)
                        || requireNonNull(scan).changed(key));
    }

    @Override
    public boolean holdsInput() {
        return scan != null;
    }

    @Override
    public Unit runNext() {
        Stage stage = stages.get(index);
        KeyScan keys = requireNonNull(scan);
        if (run == null) {
            task.flushCaches();
            run = new StageRun(stage, plan, ageLimits, stores, task.nodes(), router);
        }
        Listed<Object> key = keys.next();
        if (key != null) {
            run.run(key);
            return Unit.STEP;
        }
        task.flushCaches();
        LOG.info(
                "task {} has {} {}: {} rows of store {} were read",
                id,
                stage.action() == Stage.Action.CLEAR ? "cleared" : "sent its rows to",
                stage.target(),
                keys.taken(),
                stage.keyStore());
        enter(index + 1);
        return Unit.STEP;
    }

    @Override
    public Optional<OperatorWait> describeWait(UnaryOperator<String> labels) {
        if (!holdsInput()) {
            return Optional.empty();
        }
        return Optional.of(new OperatorWait(
                OperatorWork.Kind.FILL, labels.apply(stages.get(index).node()), progress()));
    }

    private String progress() {
        Stage stage = stages.get(index);
        long taken = requireNonNull(scan).taken();
        return (stage.action() == Stage.Action.CLEAR
                        ? "removes the outdated rows of " + stage.target()
                        : "fills " + stage.target() + " from store " + stage.keyStore())
                + ": " + taken + (estimatedKeys > taken ? " of about " + estimatedKeys : "") + " rows, step "
                + (index + 1) + " of " + stages.size();
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        isAheadOfOffsets = false;
        if (scan != null || sentId != OffsetValues.NONE) {
            saved.put(FillPlan.OUTPUTS, outputsHash);
        }
        if (scan != null) {
            saved.put(FillPlan.RUNNING, plan.fill().id());
            saved.put(STAGE, index);
            scan.save(saved);
            logProgress();
        } else if (sentId != OffsetValues.NONE) {
            saved.put(FillPlan.SENT, sentId);
            if (task.queues().stream()
                    .anyMatch(queue ->
                            queue.consumedOffset() < plan.fill().outdatedBelow().getOrDefault(queue.partition(), 0L))) {
                saved.put(FillPlan.SKIPS, 1);
            }
        }
    }

    private void logProgress() {
        long nowMs = task.context().clock().monotonicMs();
        if (nowMs >= logAtMs) {
            logAtMs = nowMs + LOG_INTERVAL_MS;
            LOG.info("task {} {}", id, progress());
        }
    }

    @Override
    public void close() {
        StageRun open = run;
        run = null;
        if (open != null) {
            open.close();
        }
    }
}
