package io.streamwright.store.changelog;

import io.streamwright.store.view.Catchup;
import io.streamwright.store.view.TaskView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Translates the progress of changelog reading into restore listener events and into the restore lag that queries
 * report.
 *
 * <p>Confined to the thread that reads the changelogs. Its state changes before each event, because the user's listener
 * may throw.
 */
public final class RestoreTracker implements ChangelogFollower.Listener {
    private final RestoreProgress progress;
    private final TaskView view;
    private final Map<ChangelogCursor, Restoring> restoring = new LinkedHashMap<>();
    private final Set<ChangelogCursor> seen = new HashSet<>();
    private boolean ended;

    public RestoreTracker(RestoreProgress progress, TaskView view) {
        this.progress = progress;
        this.view = view;
    }

    @Override
    public void positioned(ChangelogCursor cursor) {
        Restoring before = restoring.get(cursor);
        if (ended) {
            return;
        }
        boolean isNew = seen.add(cursor);
        if (before == null && cursor.isAtEnd()) {
            if (isNew) {
                progress.started(cursor.store(), cursor.partition(), cursor.position(), cursor.endOffset());
                progress.finished(cursor.store(), cursor.partition(), 0);
            }
            return;
        }
        restoring.put(cursor, new Restoring(cursor.endOffset(), before == null ? 0 : before.records()));
        publishLag(cursor.store());
        if (before == null) {
            progress.started(cursor.store(), cursor.partition(), cursor.position(), cursor.endOffset());
        }
        finishAtEnd(cursor);
    }

    @Override
    public void applied(ChangelogCursor cursor, int records) {
        Restoring before = restoring.get(cursor);
        if (before != null) {
            restoring.put(cursor, new Restoring(before.endOffset(), before.records() + records));
            publishLag(cursor.store());
            progress.restored(cursor.store(), cursor.partition(), cursor.position(), records);
            finishAtEnd(cursor);
        }
    }

    private void finishAtEnd(ChangelogCursor cursor) {
        Restoring state = Objects.requireNonNull(restoring.get(cursor));
        if (cursor.position() >= state.endOffset()) {
            restoring.remove(cursor);
            progress.finished(cursor.store(), cursor.partition(), state.records());
        }
    }

    private void publishLag(String store) {
        long position = 0;
        long endOffset = 0;
        for (ChangelogCursor cursor : restoring.keySet()) {
            if (cursor.store().equals(store)) {
                position += cursor.position();
                endOffset += cursor.endOffset();
            }
        }
        if (position < endOffset) {
            view.restoring(store, new Catchup(position, endOffset));
        } else {
            view.restored(store);
        }
    }

    /** Reports incomplete partitions as suspended, and ignores later progress. */
    public void end() {
        ended = true;
        Map<ChangelogCursor, Restoring> incomplete = new LinkedHashMap<>(restoring);
        restoring.clear();
        incomplete.forEach((cursor, state) -> progress.suspended(cursor.store(), cursor.partition(), state.records()));
    }

    private record Restoring(long endOffset, long records) {}
}
