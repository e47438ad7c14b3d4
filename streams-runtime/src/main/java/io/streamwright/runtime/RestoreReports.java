package io.streamwright.runtime;

import io.streamwright.processor.StateRestoreListener;
import io.streamwright.runtime.standby.StandbyReports;
import io.streamwright.store.changelog.ListenerFailedException;
import io.streamwright.store.changelog.RestoreProgress;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs restoration progress and forwards it to the user's listener. Thread-safe. */
final class RestoreReports implements RestoreProgress {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreReports.class);

    private final StandbyReports standbys = new StandbyReports();
    // Volatile: set before the workers start.
    private volatile @Nullable StateRestoreListener listener;

    void listener(StateRestoreListener newListener) {
        listener = newListener;
    }

    StandbyReports standbys() {
        return standbys;
    }

    @Override
    public void started(String store, TopicPartition changelog, long startOffset, long endOffset) {
        LOG.info("restore store={} changelog={} from={} to={}", store, changelog, startOffset, endOffset);
        callListener(user -> user.onRestoreStart(changelog, store, startOffset, endOffset));
    }

    @Override
    public void restored(String store, TopicPartition changelog, long nextOffset, long records) {
        callListener(user -> user.onBatchRestored(changelog, store, nextOffset, records));
    }

    @Override
    public void finished(String store, TopicPartition changelog, long records) {
        LOG.info("restored store={} changelog={} records={}", store, changelog, records);
        callListener(user -> user.onRestoreEnd(changelog, store, records));
    }

    @Override
    public void suspended(String store, TopicPartition changelog, long records) {
        callListener(user -> user.onRestoreSuspended(changelog, store, records));
    }

    private void callListener(Consumer<StateRestoreListener> call) {
        ListenerFailedException.guard(listener, call);
    }
}
