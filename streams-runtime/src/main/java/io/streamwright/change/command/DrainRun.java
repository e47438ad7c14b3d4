package io.streamwright.change.command;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.Cut;
import io.streamwright.control.Entry;
import io.streamwright.control.GroupReading;
import io.streamwright.control.RecordedTopics;
import io.streamwright.loop.Nonces;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.DrainMark;
import io.streamwright.task.input.DrainMark.State;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a drain, and waits until two equal {@link GroupReading}s show that every task follows it and has nothing left.
 *
 * <p>All inputs first stop where they are. The command then gives ends to those that must be read further: to a topic that the
 * application writes itself, whenever it has new records; and once to all inputs, if a record waits for their order, as in a join.
 * Results are thus the same as if the producers had stopped at that moment.
 *
 * <p>Confined to one thread.
 */
public final class DrainRun {
    private static final long POLL_MS = 100;

    /** The outputs are silent during a cut. */
    private static final long CUT_POLL_MS = 30;

    private static final long REPORT_INTERVAL_MS = 5_000;

    /** The time between the two readings, in which event time reaches the tasks behind a repartition. A cut needs none. */
    private static final long QUIET_MS = 2_000;

    /** How often records may pass through intermediate topics before that counts as an endless cycle. */
    private static final int MAX_ROUNDS = 100;

    private final ApplicationLog application;
    private final RunningInstances instances;
    private final CommandTime time;
    private final Consumer<String> progress;

    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /** The partitions that had a mark of this drain at the last reading. */
    private final Set<TopicPartition> answered = new HashSet<>();

    private final Set<String> seenTopics = new HashSet<>();

    private RecordedTopics recorded;
    /** Leaves room for the ids of further cuts. */
    private long id = Long.rotateLeft(Nonces.next(), Short.SIZE);

    private Optional<Cut> cut = Optional.empty();
    private Map<TopicPartition, Long> askedAt = Map.of();
    private int rounds;
    private @Nullable GroupReading last;
    private long changedAtMs;

    public DrainRun(
            ApplicationLog application, RunningInstances instances, CommandTime time, Consumer<String> progress) {
        this.application = application;
        this.instances = instances;
        this.time = time;
        this.progress = progress;
        this.recorded = readRecord(application);
        seenTopics.addAll(Sets.union(recorded.inputs(), recorded.internal().keySet()));
    }

    private static RecordedTopics readRecord(ApplicationLog application) {
        var check = new Preflight(application, Set.of(), IllegalArgumentException::new);
        Inventory inventory = Inventory.take(check, Set.of());
        check.conclude();
        return inventory.recorded().with(inventory.own().names());
    }

    /** Asks for a cut, which all tasks must answer again when they have read some inputs up to their ends. */
    public void cutAt(Cut next, Map<TopicPartition, Long> endOffsets) {
        id++; // see OperatorTime.PER_PAGE
        cut = Optional.of(next);
        ends.putAll(endOffsets);
        ask();
    }

    /** Returns the offsets of all tasks at the end of the last run. */
    public Map<TopicPartition, OffsetAndMetadata> offsets() {
        return Objects.requireNonNull(last).offsets();
    }

    /** Returns those of them that are not in internal topics. */
    public Map<TopicPartition, Long> inputOffsets() {
        return Maps.transformValues(Maps.filterKeys(offsets(), input -> !isInternal(input)), OffsetAndMetadata::offset);
    }

    /** Waits for the drain that was asked for, and returns why it has not ended; empty if it has. */
    public Optional<String> obstacleAfter(long timeoutMs) {
        long startMs = time.monotonicMs();
        long reportedAtMs = startMs;
        while (rounds <= MAX_ROUNDS) {
            GroupReading reading = read();
            boolean isQuiet = hasLasted(reading);
            Optional<String> obstacle = missingAnswer(reading).or(() -> advance(reading, isQuiet));
            if (obstacle.isEmpty() && hasAnsweredSinceLastRecords(reading) && isQuiet) {
                warnOfChosenTopics();
                return Optional.empty();
            }
            time.sleepMs(cut.isPresent() ? CUT_POLL_MS : POLL_MS);
            String reason = obstacle.orElse("its tasks keep committing, or a transaction stays open");
            long nowMs = time.monotonicMs();
            if (nowMs - startMs >= timeoutMs) {
                return Optional.of(
                        "after " + (nowMs - startMs) / 1_000 + " s, " + reason
                                + ". Look at what the tasks wait for in the inspector or the log, or allow more time with --timeout");
            }
            if (nowMs - reportedAtMs >= REPORT_INTERVAL_MS) {
                reportedAtMs = nowMs;
                progress.accept("waiting: " + reason);
            }
        }
        return Optional.of(
                "it both reads and writes " + intermediateTopics()
                        + ", where new records keep arriving. Either they go round in a cycle, or other producers write there too and must be stopped");
    }

    /**
     * Asks again if there were records since the last request. A task answers only after a new reading of its watermarks, which the
     * records of other tasks can have moved. A cut holds event time.
     */
    private boolean hasAnsweredSinceLastRecords(GroupReading reading) {
        Map<TopicPartition, Long> offsets =
                Map.copyOf(Maps.transformValues(reading.offsets(), OffsetAndMetadata::offset));
        if (cut.isPresent() || offsets.equals(askedAt)) {
            return true;
        }
        askedAt = offsets;
        id++;
        ask();
        return false;
    }

    private boolean hasLasted(GroupReading reading) {
        if (!reading.equals(last) || !reading.isSettled()) {
            last = reading;
            changedAtMs = time.monotonicMs();
            return false;
        }
        return cut.isPresent() || time.monotonicMs() - changedAtMs >= QUIET_MS;
    }

    private void warnOfChosenTopics() {
        Set<String> possible =
                Sets.difference(Sets.intersection(recorded.routable(), recorded.inputs()), recorded.outputs());
        if (!possible.isEmpty() && cut.isEmpty()) {
            progress.accept(
                    "WARNING: the application chooses topics for each record. What it has written to its inputs "
                            + possible + ", if anything, stays unread");
        }
    }

    public void ask() {
        instances.commit(List.of(new Entry.Drain(id, ends, intermediateTopics(), cut)));
    }

    private GroupReading read() {
        Set<TopicPartition> marked = marksIn(application.offsets()).keySet();
        if (seenTopics.addAll(Inventory.topicsOf(marked))) {
            recorded = readRecord(application); // an instance that has just started may have recorded other topics
        }
        answered.clear();
        answered.addAll(marked);
        return GroupReading.take(
                application.log().topics(),
                application.id(),
                marked,
                Set.copyOf(Sets.filter(marked, input -> isInternal(input) || isIntermediate(input))));
    }

    private Map<TopicPartition, DrainMark> marksIn(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, DrainMark> marks = new HashMap<>();
        offsets.forEach((input, offset) -> DrainMark.in(
                        CommittedTime.decode(offset.metadata()).saved())
                .filter(mark -> mark.drainId() == id)
                .ifPresent(mark -> marks.put(input, mark)));
        return marks;
    }

    private Optional<String> missingAnswer(GroupReading reading) {
        Map<TopicPartition, DrainMark> marks = marksIn(reading.offsets());
        return !marks.isEmpty() && marks.values().stream().allMatch(mark -> mark.partitions() <= marks.size())
                ? Optional.empty()
                : Optional.of("no answer has come from some tasks of "
                        + instances.name(own -> !marks.keySet().containsAll(own))
                        + ". A task does not answer while it restores, fails, hangs or is paused");
    }

    /** Moves the ends if that is necessary, and returns what is left to do. */
    private Optional<String> advance(GroupReading reading, boolean isQuiet) {
        Map<TopicPartition, DrainMark> marks = marksIn(reading.offsets());
        Map<TopicPartition, Long> before = Map.copyOf(ends);
        Set<State> states = marks.values().stream().map(DrainMark::state).collect(Collectors.toSet());
        if (states.contains(State.WAITING)) {
            // Most waits end by themselves.
            if (isQuiet && !states.contains(State.BUSY) && !ends.keySet().containsAll(answered)) {
                progress.accept(
                        "records wait for earlier input, so the application first reads all input that exists now");
                application.log().topics().stableOffsets(answered).forEach(ends::putIfAbsent);
            }
            ends.putAll(reading.ends());
        } else if (remainingWork(reading, marks).isEmpty()) {
            ends.putAll(Maps.filterKeys(reading.ends(), input -> reading.offsetOf(input) < reading.endOf(input)));
            rounds += ends.equals(before) ? 0 : 1;
        }
        if (!ends.equals(before)) {
            ask();
        }
        return remainingWork(reading, marks);
    }

    private Optional<String> remainingWork(GroupReading reading, Map<TopicPartition, DrainMark> marks) {
        Map<TopicPartition, Long> unread = Maps.filterValues(
                Maps.toMap(
                        answered,
                        input -> (isInternal(input) ? reading.endOf(input) : ends.getOrDefault(input, 0L))
                                - reading.offsetOf(input)),
                lag -> lag > 0);
        if (!unread.isEmpty()) {
            return Optional.of(
                    unread.values().stream().mapToLong(Long::longValue).sum() + " offsets of "
                            + RunningInstances.list(unread.keySet()) + " are still to be read by "
                            + ownersOf(unread.keySet()));
        }
        Set<TopicPartition> busy =
                Maps.filterValues(marks, mark -> mark.state() != State.IDLE).keySet();
        return busy.isEmpty()
                ? Optional.empty()
                : Optional.of("calls, fills, results or watermarks are pending for " + RunningInstances.list(busy)
                        + " on " + ownersOf(busy));
    }

    private String ownersOf(Set<TopicPartition> inputs) {
        return instances.name(own -> !Collections.disjoint(own, inputs));
    }

    private Set<String> intermediateTopics() {
        return Inventory.topicsOf(Sets.filter(answered, this::isIntermediate));
    }

    private boolean isInternal(TopicPartition input) {
        return recorded.internal().containsKey(input.topic());
    }

    private boolean isIntermediate(TopicPartition input) {
        return recorded.outputs().contains(input.topic());
    }
}
