package io.streamwright.runtime.standby;

import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StandbyUpdateListener.SuspendReason;
import io.streamwright.processor.TaskId;
import io.streamwright.store.changelog.ChangelogCursor;
import io.streamwright.store.changelog.ListenerFailedException;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs standby progress and forwards it to the user's listener (KIP-988). Thread-safe. */
public final class StandbyReports {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyReports.class);

    // Volatile: set before the application starts.
    private volatile @Nullable StandbyUpdateListener listener;

    public void listener(StandbyUpdateListener newListener) {
        listener = newListener;
    }

    void started(TopicPartition changelog, String store, long startOffset) {
        LOG.info("standby store={} changelog={} from={}", store, changelog, startOffset);
        callListener(user -> user.onUpdateStart(changelog, store, startOffset));
    }

    void loaded(ChangelogCursor at, TaskId task, int records) {
        callListener(user ->
                user.onBatchLoaded(at.partition(), at.store(), task, at.position() - 1, records, at.endOffset()));
    }

    void suspended(ChangelogCursor at, SuspendReason reason) {
        long lastOffset = at.position() - 1;
        LOG.info("standby store={} changelog={} at={} ended={}", at.store(), at.partition(), lastOffset, reason);
        callListener(user -> user.onUpdateSuspended(at.partition(), at.store(), lastOffset, at.endOffset(), reason));
    }

    private void callListener(Consumer<StandbyUpdateListener> call) {
        ListenerFailedException.guard(listener, call);
    }
}
