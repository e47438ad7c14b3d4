package io.streamwright.runtime.status;

import io.streamwright.loop.Clock;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.runtime.TaskReport.Restore;
import io.streamwright.runtime.standby.StandbyReports;
import io.streamwright.store.changelog.ListenerFailedException;
import io.streamwright.store.changelog.RestoreProgress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes restoration progress to the log, the instance's status and the user's listener. Thread-safe. */
public final class RestoreReports implements RestoreProgress {
    /** Has the name that docs/operate/troubleshooting.md lists, which logging configurations refer to. */
    private static final Logger LOG = LoggerFactory.getLogger("io.streamwright.runtime.RestoreReports");

    static final long LOG_INTERVAL_MS = 10_000;

    private final Clock clock;

    /** Each entry is changed only by the thread that restores its store. */
    private final Map<Part, Progress> restoring = new ConcurrentHashMap<>();

    private final StandbyReports standbys = new StandbyReports();
    // Volatile: set before the workers start.
    private volatile @Nullable StateRestoreListener listener;

    public RestoreReports(Clock clock) {
        this.clock = clock;
    }

    /** Returns the restores of active tasks and global stores that are under way, by store name and partition. */
    List<Restore> restoring() {
        long nowMs = clock.monotonicMs();
        return restoring.entrySet().stream()
                .map(entry -> entry.getValue().report(entry.getKey(), nowMs))
                .sorted(Comparator.comparing(Restore::store)
                        .thenComparingInt(restore -> restore.changelog().partition()))
                .toList();
    }

    public void listener(StateRestoreListener newListener) {
        listener = newListener;
    }

    public StandbyReports standbys() {
        return standbys;
    }

    @Override
    public void started(String store, TopicPartition changelog, long startOffset, long endOffset) {
        long nowMs = clock.monotonicMs();
        restoring.put(new Part(store, changelog), new Progress(startOffset, startOffset, endOffset, nowMs, nowMs));
        LOG.info("restore store={} changelog={} from={} to={}", store, changelog, startOffset, endOffset);
        callListener(user -> user.onRestoreStart(changelog, store, startOffset, endOffset));
    }

    @Override
    public void restored(String store, TopicPartition changelog, long nextOffset, long records) {
        var part = new Part(store, changelog);
        Progress before = restoring.get(part);
        if (before != null) {
            long nowMs = clock.monotonicMs();
            boolean logs = nowMs - before.loggedMs() >= LOG_INTERVAL_MS;
            var progress = new Progress(
                    before.startOffset(),
                    nextOffset,
                    Math.max(nextOffset, before.endOffset()),
                    before.startedMs(),
                    logs ? nowMs : before.loggedMs());
            restoring.put(part, progress);
            if (logs) {
                LOG.info("restoring {}", Wording.restore(progress.report(part, nowMs)));
            }
        }
        callListener(user -> user.onBatchRestored(changelog, store, nextOffset, records));
    }

    @Override
    public void finished(String store, TopicPartition changelog, long records) {
        Progress last = restoring.remove(new Part(store, changelog));
        long tookMs = last == null ? 0 : clock.monotonicMs() - last.startedMs();
        LOG.info("restored store={} changelog={} records={} took.ms={}", store, changelog, records, tookMs);
        callListener(user -> user.onRestoreEnd(changelog, store, records));
    }

    @Override
    public void suspended(String store, TopicPartition changelog, long records) {
        restoring.remove(new Part(store, changelog));
        callListener(user -> user.onRestoreSuspended(changelog, store, records));
    }

    private void callListener(Consumer<StateRestoreListener> call) {
        ListenerFailedException.guard(listener, call);
    }

    private record Part(String store, TopicPartition changelog) {}

    private record Progress(long startOffset, long position, long endOffset, long startedMs, long loggedMs) {

        Restore report(Part part, long nowMs) {
            Optional<Duration> remaining = position > startOffset
                    ? Optional.of(Duration.ofMillis(Math.round(
                            (double) (nowMs - startedMs) * (endOffset - position) / (position - startOffset))))
                    : Optional.empty();
            return new Restore(part.store(), part.changelog(), startOffset, position, endOffset, remaining);
        }
    }
}
