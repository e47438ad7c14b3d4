package io.streamwright.runtime.placement;

import com.google.common.math.LongMath;
import io.streamwright.errors.TopologyException;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.placement.JoinPartner.Verdict;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a task whose table has a row that a join looks for in another partition.
 *
 * <p><b>Rule: the task stops only if the other side of the join follows the {@link KeyRule}, and the proper partition of the table's topic
 * lacks the key.</b> A misplaced key alone proves nothing: both sides may have another partitioner, and a table may be written to every
 * partition, or again after a growth. Such a writer gets {@link #GRACE_MS} for the proper partition.
 *
 * <p>Processing continues during a search. One suspect is saved with the offsets, so that a restart does not forget it. The pause doubles
 * after each search that proves nothing.
 *
 * <p>Confined to the task's thread.
 */
final class MisplacedRows implements WorkSource, OffsetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(MisplacedRows.class);

    private static final long GRACE_MS = 2_000;
    private static final long FIRST_PAUSE_MS = 500;
    private static final int MAX_SUSPECTS = 1_000;

    /** After so many keys in a row that the application writes as they came, it serializes only one in so many. */
    private static final int SPELLING_SAMPLE = 64;

    private final TopicPartition input;
    private final KeyRule rule;
    private final OtherSide otherSide;
    private final String remedy;
    private final PartitionReader.Pool pool;

    /** By the hash of their keys, oldest first. */
    private final Map<Long, Suspect> suspects = new LinkedHashMap<>();

    private long sameSpellings;
    private long pauseMs = FIRST_PAUSE_MS;
    private Stage stage = new Watching(Long.MIN_VALUE);

    private sealed interface Stage {}

    /** No search runs, and none begins before a time. */
    private record Watching(long untilMs) implements Stage {}

    /** A background thread reads the proper partition, for the last time if the grace period is over. */
    private record Searching(List<Suspect> sought, PartitionReader.Work<RowSearch> work, boolean isLast)
            implements Stage {}

    /** Some keys were missing, and their writer has until a time to add them. */
    private record InGrace(List<Suspect> sought, RowSearch rest, long untilMs) implements Stage {}

    private record Proven(Suspect row) implements Stage {}

    MisplacedRows(TopicPartition input, KeyRule rule, OtherSide otherSide, String remedy, PartitionReader.Pool pool) {
        this.input = input;
        this.rule = rule;
        this.otherSide = otherSide;
        this.remedy = remedy;
        this.pool = pool;
    }

    /** Takes a record of the table. */
    void observe(LogRecord raw, @Nullable Object key) {
        observeIf(raw, key, _ -> true);
    }

    /** Takes a record that counts only if its key passes a test, which runs for misplaced keys alone. */
    void observeIf(LogRecord raw, @Nullable Object key, Predicate<Object> isRow) {
        byte[] given = raw.key();
        if (key == null || given == null || otherSide.verdict() == Verdict.DIFFERS) {
            return;
        }
        if (raw.value() == null) {
            if (!suspects.isEmpty()) {
                suspects.remove(Suspect.hashOf(given));
            }
            return;
        }
        if (suspects.size() >= MAX_SUSPECTS) {
            return;
        }
        boolean isTrusted = sameSpellings >= SPELLING_SAMPLE
                && sameSpellings % SPELLING_SAMPLE != 0
                && rule.partitionOf(given) == input.partition();
        byte[] own = isTrusted ? given : rule.spelling().of(raw, key);
        sameSpellings = Arrays.equals(own, given) ? sameSpellings + 1 : 0;
        if (!isTrusted && own != null && rule.partitionOf(own) != input.partition() && isRow.test(key)) {
            add(new Suspect(raw.offset(), rule.partitionOf(own), Suspect.hashOf(given), Suspect.hashOf(own)));
        }
    }

    private void add(Suspect suspect) {
        suspects.putIfAbsent(suspect.givenKey(), suspect);
    }

    @Override
    public Precedence precedence() {
        return Precedence.BEFORE_RECORDS;
    }

    @Override
    public boolean isDue(long nowMs) {
        otherSide.lookFor(suspects.values(), nowMs);
        stage = switch (stage) {
            case Watching(var untilMs) when nowMs >= untilMs && hasSuspects() -> firstSearch();
            case Searching search when search.work.result().isDone() -> after(search, nowMs);
            case InGrace(var sought, var rest, var untilMs) when nowMs >= untilMs -> search(sought, rest, true);
            case Stage unchanged -> unchanged;
        };
        return stage instanceof Proven;
    }

    private boolean hasSuspects() {
        return !suspects.isEmpty() && otherSide.verdict() == Verdict.FOLLOWS;
    }

    private Stage firstSearch() {
        int proper = suspects.values().iterator().next().proper();
        List<Suspect> sought = suspects.values().stream()
                .filter(suspect -> suspect.proper() == proper)
                .toList();
        return search(sought, new RowSearch(new TopicPartition(input.topic(), proper), 0, sought), false);
    }

    private Stage search(List<Suspect> sought, RowSearch rest, boolean isLast) {
        return new Searching(sought, pool.start(rest::continueIn), isLast);
    }

    private Stage after(Searching search, long nowMs) {
        if (search.work.result().isCompletedExceptionally()) {
            LOG.info(
                    "the search for the misplaced rows of {} is repeated later: {}",
                    input,
                    search.work.result().exceptionNow().toString());
            return pause(nowMs);
        }
        RowSearch rest = search.work.result().resultNow();
        List<Suspect> missing = rest.missing().stream()
                .filter(suspect -> suspects.containsKey(suspect.givenKey()))
                .toList();
        search.sought.stream()
                .filter(suspect -> !missing.contains(suspect))
                .forEach(found -> suspects.remove(found.givenKey()));
        if (missing.isEmpty()) {
            return pause(nowMs);
        }
        return search.isLast ? new Proven(missing.getFirst()) : new InGrace(missing, rest, nowMs + GRACE_MS);
    }

    private Stage pause(long nowMs) {
        var watching = new Watching(LongMath.saturatedAdd(nowMs, pauseMs));
        pauseMs = LongMath.saturatedMultiply(pauseMs, 2);
        return watching;
    }

    @Override
    public long untilDueMs() {
        return stage instanceof Searching ? RepeatedRead.RESULT_POLL_MS : otherSide.read.untilDueMs();
    }

    @Override
    public boolean holdsInput() {
        return false;
    }

    /** An application that runs until it has caught up must get the verdict on its first suspects. */
    @Override
    public boolean owesResults() {
        return !(stage instanceof Watching)
                || (pauseMs == FIRST_PAUSE_MS && hasSuspects())
                || (isUndecided() && !otherSide.read.hasEndedOnce());
    }

    boolean isUndecided() {
        return !suspects.isEmpty() && otherSide.verdict() == Verdict.OPEN;
    }

    @Override
    public Unit runNext() {
        if (stage instanceof Proven(var row)) {
            throw new TopologyException("the row at offset " + row.offset() + " of " + input
                    + " is not where its join looks for it: partition " + row.proper() + " lacks its key. " + remedy);
        }
        return Unit.NONE;
    }

    @Override
    public void close() {
        otherSide.read.cancel();
        if (stage instanceof Searching search) {
            search.work.cancel();
            stage = new Watching(Long.MIN_VALUE);
        }
    }

    @Override
    public void save(TopicPartition saving, OffsetValues saved) {
        if (saving.equals(input) && !suspects.isEmpty() && otherSide.verdict() != Verdict.DIFFERS) {
            suspects.values().iterator().next().save(input.topic(), saved);
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        Suspect.savedIn(input.topic(), committed)
                .filter(suspect -> suspect.proper() < rule.partitions())
                .ifPresent(this::add);
    }
}
