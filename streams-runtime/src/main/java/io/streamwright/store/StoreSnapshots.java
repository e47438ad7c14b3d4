package io.streamwright.store;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.snapshot.Downloads;
import io.streamwright.store.snapshot.FrozenStore;
import io.streamwright.store.snapshot.SnapshotManifest;
import io.streamwright.store.snapshot.SnapshotStore;
import io.streamwright.store.snapshot.Snapshots;
import io.streamwright.store.snapshot.Uploads;
import io.streamwright.store.view.TaskView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Connects an open store to its snapshots. Confined to the store's owner, except as a {@link SnapshotStore}. */
final class StoreSnapshots implements SnapshotStore, AutoCloseable {
    private final OpenStore store;
    private final TaskView view;
    private final Snapshots snapshots;
    private final Uploads.Schedule uploads;

    /** The rows come first: after a crash between two parts, an index is rebuilt from them. */
    private final List<String> parts;

    /** What the latest upload reads. Set under the view's lock while the view is open. */
    private @Nullable FrozenStore frozen;

    // Volatile: each restore sets it, and uploads read it.
    private volatile OptionalLong tombstoneRetentionMs = OptionalLong.empty();

    StoreSnapshots(OpenStore store, TaskView view, Snapshots snapshots) {
        this.store = store;
        this.view = view;
        this.snapshots = snapshots;
        this.parts = Lists.reverse(store.bytes().parts());
        this.uploads = snapshots.schedule(this);
    }

    /**
     * Returns whether a store's entries are all that a restore would give it. That is not so if the restore runs the user's
     * code, which may have changed, or if the order of the records matters, as in an LRU store.
     */
    static boolean suit(OpenStore store) {
        return store.definition().writesChangelog()
                && !store.definition().isUserDefined()
                && !(store.bytes() instanceof TransactionalStore.Bounded);
    }

    /**
     * Starts an upload if one may be due. The stores of standby tasks are never current. Without a lasting id of the
     * changelog, nothing could tell that a snapshot is of a former topic.
     */
    void uploadIfDue() {
        if (uploads.isDue()
                && view.isCurrent()
                && SubstituteId.isLasting(checkpoint().topicId())) {
            uploads.start(checkpoint().topicId(), checkpoint().endOffset());
        }
    }

    void noteTombstoneRetention(OptionalLong retentionMs) {
        tombstoneRetentionMs = retentionMs;
    }

    Downloads.Download download(Uuid topicId, Function<SnapshotManifest, Optional<String>> objection) {
        return snapshots.download(this, topicId, objection);
    }

    private Checkpoint checkpoint() {
        return store.checkpoints().current().orElseThrow();
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public int partition() {
        return store.definition().changelog().orElseThrow().partition();
    }

    @Override
    public String format() {
        return store.keys().format() + " " + store.layout().valueLayout() + " " + parts;
    }

    @Override
    public int parts() {
        return parts.size();
    }

    @Override
    public OptionalLong tombstoneRetentionMs() {
        return tombstoneRetentionMs;
    }

    @Override
    public FrozenStore freeze() {
        view.write(() -> {
            if (!view.isCurrent()) {
                throw new CancellationException("the store is restoring or closed");
            }
            frozen = new FrozenStore(
                    store.position(), checkpoint(), store.storage().freeze(parts));
        });
        return requireNonNull(frozen);
    }

    @Override
    public CommittedStorage.Load prepareLoad(List<Path> files) throws IOException {
        return store.storage().prepareLoad(files);
    }

    @Override
    public Optional<ProcessorStateException> load(SnapshotManifest manifest, List<CommittedStorage.Load> loads) {
        List<ProcessorStateException> refusals = new ArrayList<>();
        store.bytes().beforeWrite();
        view.write(() -> {
            clear();
            try {
                for (int part = 0; part < parts.size(); part++) {
                    loads.get(part).into(parts.get(part), manifest.position(), manifest.checkpoint());
                }
                store.checkpoints().loaded(manifest.checkpoint());
            } catch (ProcessorStateException e) {
                refusals.add(e);
                clear();
            }
        });
        store.bytes().afterRestore();
        return refusals.stream().findFirst();
    }

    private void clear() {
        store.bytes().parts().forEach(store.storage()::reset);
    }

    /** Ends any upload. Call it after closing the view, and before closing the storage. */
    @Override
    public void close() {
        uploads.close();
        if (frozen != null) {
            frozen.close();
        }
    }
}
