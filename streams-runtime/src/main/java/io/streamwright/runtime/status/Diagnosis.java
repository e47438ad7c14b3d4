package io.streamwright.runtime.status;

import static io.streamwright.runtime.status.Wording.count;
import static io.streamwright.runtime.status.Wording.duration;
import static io.streamwright.runtime.status.Wording.names;
import static io.streamwright.runtime.status.Wording.time;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.ErrorEvent;
import io.streamwright.runtime.TaskReport.Input;
import io.streamwright.runtime.TaskReport.Restore;
import io.streamwright.runtime.Wait;
import io.streamwright.runtime.Wait.Kind;
import io.streamwright.runtime.status.StatusBoard.OpenTask;
import io.streamwright.store.rocksdb.DiskSpaceWait;
import io.streamwright.task.TaskStatus;
import io.streamwright.task.TaskStatus.Stage;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.TaskWatch.Sighting;
import io.streamwright.task.input.InputLimits;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Derives the reason why a task waits from an {@link Observation}.
 *
 * <p>Several causes often hold at once: during an outage, a task also has no input and its windows wait for time. The
 * checks therefore run from the most basic cause to the most harmless, and the first that applies gives the sentence.
 */
final class Diagnosis {

    /** A shorter wait is part of normal work, and naming it would only make the sentence flicker. */
    private static final long NOTICEABLE_MS = 1_000;

    /** The lag from which a task with queued records counts as working off a backlog. */
    private static final long BACKLOG_OFFSETS = 1_000;

    private final StatusSources sources;
    private final Observation seen;

    /** By thread name, the task whose turn has lasted noticeably long. */
    private final Map<String, LongTurn> longTurns = new HashMap<>();

    /** By repartition topic, the local writer with the most unread input. */
    private final Map<String, TimeStatus.Writer> busiestWriters = new HashMap<>();

    Diagnosis(StatusSources sources, Observation seen) {
        this.sources = sources;
        this.seen = seen;
        seen.open().forEach((id, task) -> {
            task.watch()
                    .look()
                    .filter(sighting -> isNoticeable(sighting.sinceMs()))
                    .ifPresent(sighting -> longTurns.put(task.thread(), new LongTurn(id, sighting)));
            noteWriter(task);
        });
    }

    private void noteWriter(OpenTask task) {
        TaskStatus status = seen.statuses().get(task.spec().id());
        if (status == null) {
            return;
        }
        status.positions().forEach((input, position) -> {
            long lag = seen.offsets().lag(input, position).orElse(0);
            for (var node : task.spec().subTopology().nodes()) {
                if (lag > 0 && node instanceof SinkNode sink && sink.target() instanceof SinkNode.FixedTopic fixed) {
                    String topic = fixed.topic().resolve(sources.settings().applicationId());
                    busiestWriters.merge(
                            topic,
                            new TimeStatus.Writer(task.spec().id(), topic, -1, input, lag),
                            (one, other) -> one.lag() >= other.lag() ? one : other);
                }
            }
        });
    }

    /** Adds to the sentence of a task that stands still. A wait that is part of normal work is not given as the cause. */
    Wait withStandstill(TaskId task, List<Input> inputs, Wait wait) {
        Long sinceMs = seen.standstills().get(task);
        if (sinceMs == null) {
            return wait;
        }
        String standstill = "Has had work and no commit for " + duration(seen.nowMs() - sinceMs);
        return switch (wait.kind()) {
            case PAUSED, STOPPED, RETIRED -> wait;
            case NOTHING, INPUT, STREAM_TIME, UPSTREAM, THROTTLED, TIMER, UNKNOWN ->
                new Wait(
                        Kind.UNKNOWN,
                        standstill + ", with " + count(lag(inputs), "offset") + " of " + names(partitions(inputs))
                                + " to go; the cause is not known.");
            case EMPTY_PARTITION,
                    DRAINED,
                    FILL,
                    OPEN_TRANSACTION,
                    RESTORE,
                    GLOBAL_RESTORE,
                    BROKER,
                    TRANSACTION,
                    PROCESSOR,
                    THREAD,
                    BACKOFF,
                    DISK,
                    REBALANCE,
                    TABLE,
                    CALL,
                    SINK -> new Wait(wait.kind(), wait.sentence() + " " + standstill + ".");
        };
    }

    /** Explains a task that is assigned here, but that no worker has opened. */
    Wait ofUnopened() {
        return outage().orElse(
                        new Wait(Kind.REBALANCE, "Is assigned to this instance, and waits for a thread to open it."));
    }

    /** Explains the global stores or a standby task, which only apply the records of their inputs. */
    Wait ofFollower(String thread, List<Input> inputs, List<Restore> restores) {
        if (!sources.supervisor().isActive()) {
            return new Wait(Kind.STOPPED, "Has stopped with the application.");
        }
        return outage().or(() -> restore(restores))
                .or(() -> failedRead(thread))
                .or(() -> openTransaction(inputs))
                .orElseGet(() -> inputs.isEmpty() ? new Wait(Kind.REBALANCE, "Is opening its stores.") : input(inputs));
    }

    Wait ofActive(OpenTask task, List<Input> inputs) {
        TaskId id = task.spec().id();
        TaskStatus status = seen.statuses().get(id);
        Stage stage = status == null ? Stage.OPENING : status.stage();
        if (stage == Stage.FAILED || stage == Stage.CLOSED) {
            return stopped(id, stage);
        }
        Optional<String> retirement = sources.board().retirement();
        if (retirement.isPresent()) {
            return new Wait(Kind.RETIRED, retirement.get());
        }
        Optional<Wait> heldUp = fullDisk(task)
                .or(() -> status != null && commitsDespiteOutage(status) ? Optional.empty() : outage())
                .or(() -> longTurns.containsKey(task.thread()) ? Optional.empty() : skippedMarker())
                .or(() -> restore(seen.restoresOf(task.spec())))
                .or(() -> longTurn(task));
        if (heldUp.isEmpty() && stage != Stage.CLOSING && !sources.supervisor().isActive()) {
            return new Wait(Kind.STOPPED, "Has stopped with the application."); // perhaps with its thread
        }
        if (heldUp.isPresent() || status == null) {
            return heldUp.orElseGet(() -> opening(id));
        }
        return backoff(id, status)
                .or(() -> transaction(id, status))
                .or(() -> failedRead(task.thread()))
                .or(this::paused)
                .or(this::failedGlobals)
                .or(() -> operator(status, OperatorWork.Kind.FILL, Kind.FILL))
                .or(() -> operator(status, OperatorWork.Kind.SINK, Kind.SINK))
                .or(() -> operator(status, OperatorWork.Kind.CALL, Kind.CALL))
                .or(() -> drained(status))
                .or(() -> original(status))
                .or(() -> table(status, inputs))
                .or(() -> queuedRecords(task, status, inputs))
                .or(() -> status.time().failure().map(Diagnosis::unreadableProgress))
                .or(() -> status.time().laggingWriter().map(writer -> upstream(writer, status.time())))
                .or(() -> openTransaction(inputs))
                .or(() -> status.time().silentWriter().map(writer -> silentUpstream(writer, status.time())))
                .or(() -> status.time().pending().map(pending -> streamTime(task.spec(), pending, status.time())))
                .or(() -> keepingUp(status))
                .or(() -> localUpstream(id, inputs))
                .or(() -> operator(status, OperatorWork.Kind.TIMER, Kind.TIMER))
                .orElseGet(() -> input(inputs));
    }

    // ---- the task cannot run

    private Wait stopped(TaskId id, Stage stage) {
        Optional<ErrorEvent> failure = lastError(error -> error.task().equals(Optional.of(id))
                && (stage == Stage.FAILED || error.outcome() == ErrorEvent.Outcome.SHUT_DOWN));
        return new Wait(
                Kind.STOPPED,
                failure.map(error -> "Has stopped after " + describe(error) + ".")
                        .orElse("Is closed."));
    }

    private Optional<Wait> fullDisk(OpenTask task) {
        Path directory =
                sources.settings().stateDirectory().resolve(task.spec().id().toString());
        return DiskSpaceWait.isWaiting(directory)
                ? found(Kind.DISK, "Waits for free space on the disk of " + directory + ".")
                : Optional.empty();
    }

    private Optional<Wait> skippedMarker() {
        return sources.board()
                .markers()
                .finding()
                .filter(_ -> sources.supervisor().isActive())
                .map(finding -> new Wait(Kind.OPEN_TRANSACTION, finding));
    }

    private Optional<Wait> outage() {
        if (seen.outageMs().isEmpty()) {
            return Optional.empty();
        }
        return found(
                Kind.BROKER,
                "Waits for the brokers at " + sources.settings().logAddress()
                        + ", of which at least one has not responded for "
                        + duration(seen.outageMs().getAsLong()) + ".");
    }

    /** Returns whether the task still commits regularly, which shows that an outage spares its partitions. */
    private boolean commitsDespiteOutage(TaskStatus status) {
        long outageMs = seen.outageMs().orElse(0);
        long intervalMs = sources.settings().task().commitIntervalMs();
        return status.transactions()
                .lastCommit()
                .map(commit -> seen.nowMs() - commit.atMs() + commit.latencyMs())
                .filter(sentAgoMs -> sentAgoMs < outageMs && sentAgoMs - LogProbe.OUTAGE_AFTER_MS < intervalMs)
                .isPresent();
    }

    private Optional<Wait> restore(List<Restore> restores) {
        for (Restore restore : restores) {
            Optional<LogOffsets.Block> block = seen.offsets().blockAt(restore.changelog(), restore.position());
            if (block.isPresent()) {
                return found(
                        Kind.OPEN_TRANSACTION,
                        "The restore of store " + restore.store() + " waits for " + describe(block.get()) + ".");
            }
        }
        String others = restores.size() > 1 ? " (and " + count(restores.size() - 1L, "more changelog") + ")" : "";
        return longest(restores)
                .map(restore -> new Wait(Kind.RESTORE, "Restores " + Wording.restore(restore) + others + "."));
    }

    private static Optional<Restore> longest(List<Restore> restores) {
        return restores.stream().max(Comparator.comparingLong(restore -> restore.endOffset() - restore.position()));
    }

    private Optional<Wait> longTurn(OpenTask task) {
        LongTurn turn = longTurns.get(task.thread());
        if (turn == null) {
            return Optional.empty();
        }
        Sighting at = turn.sighting();
        String elapsed = duration(seen.nowMs() - at.sinceMs());
        if (!turn.task().equals(task.spec().id())) {
            return found(
                    Kind.THREAD,
                    "Waits for its thread " + task.thread() + ", which task " + turn.task() + " has occupied for "
                            + elapsed
                            + at.operator()
                                    .map(operator -> " in operator " + operator)
                                    .orElse("") + ".");
        }
        if (at.operator().isEmpty()) {
            return found(
                    Kind.TRANSACTION,
                    "Has waited " + elapsed + " for the log, a store or an error handler in "
                            + transactionOf(turn.task()) + ".");
        }
        return found(
                Kind.PROCESSOR,
                "Waits for operator " + at.operator().get() + ", which has been running for " + elapsed
                        + at.record().map(record -> " on " + record).orElse("") + ".");
    }

    private Optional<Wait> backoff(TaskId id, TaskStatus status) {
        long leftMs = status.backoffEndMs() > seen.nowMs() ? status.backoffEndMs() - seen.nowMs() : 0;
        boolean repeats = leftMs > 0
                || status.stage() == Stage.OPENING
                || seen.standstills().containsKey(id);
        return lastError(error -> repeats && isRetried(error) && error.task().equals(Optional.of(id)))
                .map(error -> new Wait(
                        Kind.BACKOFF,
                        "Tries again" + (leftMs > 0 ? " in " + duration(leftMs) : "") + " after attempt "
                                + error.attempt() + " ended with " + describe(error) + "."));
    }

    private Optional<Wait> failedRead(String thread) {
        return lastError(error -> isRetried(error)
                        && error.task().isEmpty()
                        && error.location().equals(thread))
                .map(error -> new Wait(
                        Kind.BACKOFF,
                        "Its thread reads again after attempt " + error.attempt() + " ended with " + describe(error)
                                + "."));
    }

    private Optional<Wait> transaction(TaskId id, TaskStatus status) {
        return switch (status.stage()) {
            case OPENING -> Optional.of(opening(id));
            case RESTORING -> found(Kind.RESTORE, "Compares its stores with their changelogs.");
            case CLOSING ->
                found(
                        sources.supervisor().isActive() ? Kind.REBALANCE : Kind.STOPPED,
                        "Finishes " + transactionOf(id) + " in order to close.");
            case ENDING ->
                isNoticeable(status.callSentMs())
                        ? found(
                                Kind.TRANSACTION,
                                "Has waited " + duration(seen.nowMs() - status.callSentMs()) + " for the log to end "
                                        + transactionOf(id) + ".")
                        : Optional.empty();
            case READY, FAILED, CLOSED -> Optional.empty();
        };
    }

    private Wait opening(TaskId id) {
        return new Wait(
                Kind.TRANSACTION,
                transactionalId(id)
                        .map(own -> "Opens transactional id " + own + ", which ends its previous owner's transaction.")
                        .orElse("Waits for a committer to open, or for its previous owner's transaction to end."));
    }

    private Optional<Wait> failedGlobals() {
        TaskStatus global = seen.statuses().get(TaskEnvironment.GLOBAL);
        return global == null || global.state().equals(StatusBoard.FOLLOWING)
                ? Optional.empty()
                : found(Kind.GLOBAL_RESTORE, "Continues when a global store that has failed has caught up.");
    }

    private Optional<Wait> original(TaskStatus status) {
        InputLimits limits = sources.board().orders().latest().limits();
        Set<TopicPartition> held = Maps.filterEntries(
                        status.positions(),
                        input -> input.getValue() >= limits.endOf(input.getKey())
                                && seen.offsets()
                                                .lag(input.getKey(), input.getValue())
                                                .orElse(0)
                                        > 0)
                .keySet();
        return held.isEmpty() || status.workload().hasDueRecords()
                ? Optional.empty()
                : found(Kind.INPUT, "This shadow waits for its original to read more of " + names(held) + ".");
    }

    private Optional<Wait> drained(TaskStatus status) {
        return sources.board().orders().isDrained() && !status.workload().hasDueRecords()
                ? found(
                        Kind.DRAINED,
                        sources.board()
                                .orders()
                                .cut()
                                .map(
                                        cut -> "The switch to " + cut.shadow()
                                                + " has stopped this application. If that command has not finished, run it again.")
                                .orElse("The application is drained, and reads no input until streamwright resume."))
                : Optional.empty();
    }

    private Optional<Wait> paused() {
        if (sources.board().orders().isPaused(seen.nowMs())) {
            return found(Kind.PAUSED, "Pauses for a savepoint.");
        }
        return sources.supervisor().isPaused()
                ? found(Kind.PAUSED, "Fetches no input until the paused application is resumed.")
                : Optional.empty();
    }

    // ---- the task has records

    private static Optional<Wait> operator(TaskStatus status, OperatorWork.Kind work, Kind kind) {
        return status.operatorWait()
                .filter(wait -> wait.kind() == work)
                .map(wait -> new Wait(kind, "Operator " + wait.operator() + " " + wait.description() + "."));
    }

    private Optional<Wait> table(TaskStatus status, List<Input> inputs) {
        return status.tableWait()
                .filter(wait -> wait.isLoading() || isNoticeable(status.lastRecordMs()))
                .map(wait -> new Wait(
                        Kind.TABLE,
                        "Holds the records of " + wait.stream() + " back until the table in " + wait.table()
                                + (wait.isLoading() ? " is loaded" : " has the rows that precede them")
                                + remainingRows(wait.table(), inputs) + "."));
    }

    private String remainingRows(TopicPartition table, List<Input> inputs) {
        TimeStatus.Writer writer = busiestWriters.get(table.topic());
        if (writer != null) {
            return "; upstream task " + writer.task() + " has " + count(writer.lag(), "offset") + " of "
                    + writer.input() + " to go";
        }
        long lag = lag(
                inputs.stream().filter(input -> input.partition().equals(table)).toList());
        return lag > 0 ? ", with " + count(lag, "offset") + " to go" : "";
    }

    private Optional<Wait> queuedRecords(OpenTask task, TaskStatus status, List<Input> inputs) {
        if (status.queued() == 0) {
            return Optional.empty();
        }
        if (!status.awaitedInputs().isEmpty() && isNoticeable(status.lastRecordMs())) {
            return found(
                    Kind.EMPTY_PARTITION,
                    "Holds " + count(status.queued(), "record") + " back to keep timestamp order with "
                            + names(status.awaitedInputs()) + ", where none has arrived (max.task.idle.ms="
                            + sources.settings().task().maxIdleMs() + ").");
        }
        long lag = Math.max(status.queued(), lag(inputs));
        if (status.slowRecordMs() > 0) {
            return found(
                    Kind.PROCESSOR,
                    "Needs " + duration(status.slowRecordMs()) + " for each record"
                            + task.watch()
                                    .sampleOperator()
                                    .map(operator -> ", mostly in operator " + operator)
                                    .orElse("")
                            + ", with " + count(lag, "offset") + " to go.");
        }
        return lag >= BACKLOG_OFFSETS ? Optional.of(backlog(lag)) : Optional.empty();
    }

    private static Wait backlog(long lag) {
        return new Wait(Kind.NOTHING, "Is processing, with " + count(lag, "offset") + " to go.");
    }

    private Optional<Wait> keepingUp(TaskStatus status) {
        return status.queued() > 0 || !isNoticeable(status.lastRecordMs())
                ? found(Kind.NOTHING, "Is processing, and keeps up with its input.")
                : Optional.empty();
    }

    // ---- the task needs other records

    private static Wait unreadableProgress(String cause) {
        return new Wait(Kind.UPSTREAM, "Its event time waits for the offsets of " + cause + ".");
    }

    private static Wait upstream(TimeStatus.Writer writer, TimeStatus time) {
        String reason = writer.lag() > 0
                ? "has " + count(writer.lag(), "offset") + " of " + writer.input() + " to go"
                : "has not caught up with the tasks that write "
                        + writer.input().topic();
        return new Wait(
                Kind.UPSTREAM,
                "Waits for upstream task " + writer.task() + ", which " + reason + " and " + effectOf(writer, time)
                        + ".");
    }

    private Wait silentUpstream(TimeStatus.Writer writer, TimeStatus time) {
        return new Wait(
                Kind.UPSTREAM,
                "Waits for upstream task " + writer.task() + ", which writes nothing from " + writer.input() + " and "
                        + effectOf(writer, time) + " until it counts as idle (watermark.idle.ms="
                        + sources.settings().task().time().idleMs() + ").");
    }

    private static String effectOf(TimeStatus.Writer writer, TimeStatus time) {
        return time.watermarkMs() < 0
                ? "keeps " + writer.topic() + " from having a watermark"
                : "holds the watermark of " + writer.topic() + " at " + time(time.watermarkMs());
    }

    private Optional<Wait> localUpstream(TaskId id, List<Input> inputs) {
        return inputs.stream()
                .flatMap(input ->
                        Optional.ofNullable(busiestWriters.get(input.partition().topic())).stream())
                .filter(writer -> !writer.task().equals(id) && lag(inputs) == 0)
                .findFirst()
                .map(writer -> new Wait(
                        Kind.UPSTREAM,
                        "Waits for upstream task " + writer.task() + ", which writes " + writer.topic() + " and has "
                                + count(writer.lag(), "offset") + " of " + writer.input() + " to go."));
    }

    private Optional<Wait> openTransaction(List<Input> inputs) {
        return inputs.stream()
                .flatMap(input -> seen
                        .offsets()
                        .blockAt(input.partition(), input.position().orElse(-1))
                        .stream())
                .findFirst()
                .map(block -> new Wait(Kind.OPEN_TRANSACTION, "Waits for " + describe(block) + "."));
    }

    private String describe(LogOffsets.Block block) {
        String effect = "hides " + count(block.hidden(), "offset") + " of " + block.partition() + " from offset "
                + block.offset() + " on";
        if (block.transaction().isEmpty()) {
            return "an open transaction, which " + effect;
        }
        TransactionListing open = block.transaction().get();
        return "transaction " + open.transactionalId() + ", which has been open for "
                + duration(seen.wallClockMs() - open.startTimeMs().orElseThrow()) + " (timeout "
                + duration(open.timeoutMs()) + ") and " + effect;
    }

    private Wait streamTime(TaskSpec task, TimeStatus.Pending pending, TimeStatus times) {
        SubTopology part = task.subTopology();
        TopologyNode operator = part.nodes().stream()
                .filter(node -> part.label(node.name()).equals(pending.operator()))
                .findFirst()
                .orElseThrow();
        CallSite site = part.callSites().get(operator.name());
        String subject = site == null || site.call().startsWith("Topology.")
                ? "Operator " + operator.name()
                : "The " + site.call().substring(site.call().indexOf('.') + 1) + " at " + site.line();
        String otherwise = sources.settings().task().time().advancesWhenIdle() ? ", or for source.idle.advance.ms" : "";
        String ahead = times.aheadMs() < pending.dueMs()
                ? ""
                : " A record from " + time(times.aheadMs())
                        + " has not advanced time, because it was further ahead of the wall clock than stream.time.max.ahead.ms.";
        return new Wait(
                Kind.STREAM_TIME,
                subject + " waits for records on " + names(TimeSources.of(sources.topology(), task, operator))
                        + " to reach " + time(pending.dueMs()) + otherwise + "." + ahead);
    }

    private static Wait input(List<Input> inputs) {
        long lag = lag(inputs);
        return lag > 0
                ? backlog(lag)
                : new Wait(Kind.INPUT, "Waits for new records on " + names(partitions(inputs)) + ".");
    }

    private boolean isNoticeable(long sinceMs) {
        return sinceMs <= seen.nowMs() - NOTICEABLE_MS;
    }

    private String transactionOf(TaskId id) {
        return transactionalId(id).map(own -> "transaction " + own).orElse("its transaction");
    }

    private Optional<String> transactionalId(TaskId id) {
        return Optional.ofNullable(seen.open().get(id)).flatMap(OpenTask::transactionalId);
    }

    private Optional<ErrorEvent> lastError(Predicate<ErrorEvent> wanted) {
        return seen.errors().stream().filter(wanted).reduce((_, later) -> later);
    }

    private static boolean isRetried(ErrorEvent error) {
        return error.outcome() == ErrorEvent.Outcome.RETRYING;
    }

    private static String describe(ErrorEvent error) {
        String type = error.exception().substring(error.exception().lastIndexOf('.') + 1);
        return type
                + error.message()
                        .lines()
                        .findFirst()
                        .map(line -> " (" + line + ")")
                        .orElse("");
    }

    private static List<TopicPartition> partitions(List<Input> inputs) {
        return inputs.stream().map(Input::partition).toList();
    }

    private static long lag(List<Input> inputs) {
        return inputs.stream().mapToLong(input -> input.lag().orElse(0)).sum();
    }

    private static Optional<Wait> found(Kind kind, String sentence) {
        return Optional.of(new Wait(kind, sentence));
    }

    private record LongTurn(TaskId task, Sighting sighting) {}
}
