package io.streamwright.runtime.standby;

import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StandbyUpdateListener.SuspendReason;
import io.streamwright.processor.TaskId;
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

    void loaded(TopicPartition changelog, String store, TaskId task, Batch batch) {
        callListener(user ->
                user.onBatchLoaded(changelog, store, task, batch.lastOffset(), batch.records(), batch.endOffset()));
    }

    void suspended(TopicPartition changelog, String store, Batch last, SuspendReason reason) {
        LOG.info("standby store={} changelog={} at={} ended={}", store, changelog, last.lastOffset(), reason);
        callListener(user -> user.onUpdateSuspended(changelog, store, last.lastOffset(), last.endOffset(), reason));
    }

    private void callListener(Consumer<StandbyUpdateListener> call) {
        ListenerFailedException.guard(listener, call);
    }

    /**
     * A batch of changelog records applied to a standby store.
     *
     * @param lastOffset the last offset applied to the store
     * @param endOffset the changelog's end offset at that time
     */
    record Batch(long lastOffset, long records, long endOffset) {}
}
