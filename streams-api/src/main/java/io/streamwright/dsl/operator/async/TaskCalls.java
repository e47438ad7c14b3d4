package io.streamwright.dsl.operator.async;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Primitives;
import io.streamwright.bytes.HeapShare;
import io.streamwright.dsl.operator.async.Attempts.Stage;
import io.streamwright.dsl.operator.async.PendingRecords.Entry;
import io.streamwright.topology.OperatorWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one operator in one task, which outlast the rewind for a skipped record.
 *
 * <p><b>Rule: a record that comes again unchanged continues its attempts.</b> If a record needs a new call instead, so do the
 * later records of its key, so that the service gets their last calls in order.
 *
 * <p>Confined to the task's thread.
 */
final class TaskCalls implements OperatorWork.Lasting {
    /** A record may never come again, if the steps before the operator are not deterministic. */
    private static final int MAX_COMMITS_UNCLAIMED = 16;

    private static final long MAX_FORWARDED_BYTES = HeapShare.CALL_RESULTS_OF_A_TASK.bytes();
    private static final int BYTES_PER_RECORD = 256;

    final CallLimits.Account account;
    final RunningCalls running;
    final CallOutages outages = new CallOutages();

    /** The attempts whose outcome is not committed, oldest first, each with the commit at which it expires if unclaimed. */
    private final Map<Attempts, Long> uncommitted = new LinkedHashMap<>();

    private final ListMultimap<Object, Attempts> unclaimedByKey = LinkedListMultimap.create();
    private final List<Attempts> forwarded = new ArrayList<>();
    private final List<Attempts> committing = new ArrayList<>();

    private long forwardedBytes;
    private long finishedRecords;
    private long commits;

    TaskCalls(CallLimits limits, Runnable wake, Duration timeout) {
        this.account = limits.open(wake);
        this.running = new RunningCalls(limits, wake, timeout);
    }

    /** Returns the attempts of a record that has become the first of its key. */
    Attempts claim(Entry entry, boolean isCommitted, long readyNanos) {
        var fresh = new Attempts(entry, readyNanos);
        if (entry.callId == null) {
            return fresh;
        }
        List<Attempts> ofKey = unclaimedByKey.get(keyOf(entry));
        if (!ofKey.isEmpty() && entry.callId.equals(ofKey.getFirst().entry.callId)) {
            if (ofKey.getFirst().stage != Stage.SPENT) {
                Attempts kept = ofKey.remove(0);
                entry.sinceNanos = kept.entry.sinceNanos;
                kept.entry = entry;
                kept.isUnclaimed = false;
                return kept;
            }
            fresh.hasLostResult = isCommitted;
        }
        ofKey.forEach(this::forget);
        ofKey.clear();
        uncommitted.put(fresh, Long.MAX_VALUE);
        return fresh;
    }

    /** Records without a key have no order. */
    private static Object keyOf(Entry entry) {
        return entry.key != null ? entry.key : Objects.requireNonNull(entry.callId);
    }

    private void forget(Attempts attempts) {
        uncommitted.remove(attempts);
        if (attempts.stage == Stage.RUNNING) {
            running.abandonIf(batch -> batch.stream().noneMatch(uncommitted::containsKey));
        }
    }

    void finished(Attempts attempts) {
        attempts.stage = Stage.FINISHED;
        attempts.finishOrder = finishedRecords++;
    }

    /** Keeps an outcome until the open transaction has committed. */
    void forwarded(Attempts attempts) {
        if (attempts.entry.callId == null) {
            return;
        }
        if (!isImmutable(attempts.result)) {
            attempts.stage = Stage.SPENT;
            attempts.result = null;
        }
        forwarded.add(attempts);
        forwardedBytes += BYTES_PER_RECORD + (attempts.result instanceof String text ? text.length() : 0);
    }

    private static boolean isImmutable(@Nullable Object result) {
        return result == null || result instanceof String || Primitives.isWrapperType(result.getClass());
    }

    /** Returns whether the task should commit, to free the outcomes that it has forwarded. */
    boolean isFull() {
        return forwardedBytes > MAX_FORWARDED_BYTES;
    }

    /** Returns whether a rewind would cost a committed record its result for the first time. */
    boolean wouldLoseResult(Predicate<Entry> isCommitted) {
        return forwarded.stream()
                .anyMatch(one -> one.stage == Stage.SPENT && !one.hasLostResult && isCommitted.test(one.entry));
    }

    void sealed() {
        committing.addAll(forwarded);
        forwarded.clear();
        forwardedBytes = 0;
    }

    void committed() {
        committing.forEach(uncommitted::remove);
        committing.clear();
        commits++;
        for (var unclaimed = unclaimedByKey.values().iterator(); unclaimed.hasNext(); ) {
            Attempts attempts = unclaimed.next();
            if (Objects.requireNonNull(uncommitted.get(attempts)) <= commits) {
                unclaimed.remove();
                forget(attempts);
            }
        }
    }

    @Override
    public void rewound() {
        account.giveUp();
        forwarded.clear();
        forwardedBytes = 0;
        committing.clear();
        unclaimedByKey.clear();
        uncommitted.replaceAll((attempts, expiry) -> attempts.isUnclaimed ? expiry : commits + MAX_COMMITS_UNCLAIMED);
        for (Attempts attempts : uncommitted.keySet()) {
            attempts.isUnclaimed = true;
            unclaimedByKey.put(keyOf(attempts.entry), attempts);
        }
    }

    @Override
    public void close() {
        account.close();
        running.abandonIf(_ -> true);
    }
}
