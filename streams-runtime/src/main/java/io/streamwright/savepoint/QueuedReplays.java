package io.streamwright.savepoint;

import com.google.common.collect.Lists;
import io.streamwright.change.replay.Replay;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.log.LogRecord;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Changes the replays that are queued in a savepoint. An entry remains of each, so that its dead letter does not simply wait again. */
final class QueuedReplays {
    private QueuedReplays() {}

    /** Returns the topics that the queued records are from. */
    static Set<String> sourcesIn(Manifest manifest, Path directory) {
        var replays = new ReplayTopic(manifest.applicationId());
        Set<String> sources = new HashSet<>();
        manifest.topics().stream()
                .filter(manifest::holdsReplays)
                .forEach(saved -> saved.files()
                        .getFirst()
                        .forEach(
                                directory,
                                entry -> replays.queuedIn(entry)
                                        .ifPresent(replay ->
                                                sources.add(replay.source().topic()))));
        return sources;
    }

    /**
     * Returns the manifest with the changed entries.
     *
     * @param change returns nothing to take a record out of the queue
     * @param otherwise the state of such a record
     */
    static Manifest rewrite(
            Manifest manifest, DraftDirectory draft, Function<Replay, Optional<Replay>> change, ReplayState otherwise) {
        SavedTopic saved = manifest.topics().stream()
                .filter(manifest::holdsReplays)
                .findAny()
                .orElse(null);
        if (saved == null) {
            return manifest;
        }
        RecordFile changed = copy(manifest, saved.files().getFirst(), draft.path(), draft, change, otherwise);
        saved.files().forEach(draft::delete);
        return manifest.with(saved.withFiles(List.of(changed)));
    }

    /** Copies the entries from a file in a directory, with such a change. */
    static RecordFile copy(
            Manifest manifest,
            RecordFile entries,
            Path directory,
            DraftDirectory draft,
            Function<Replay, Optional<Replay>> change,
            ReplayState otherwise) {
        var replays = new ReplayTopic(manifest.applicationId());
        Set<String> internal =
                Set.copyOf(Lists.transform(manifest.topics(SavedTopic.Role.REPARTITION), SavedTopic::name));
        RecordFile.Writer file = draft.newFile();
        entries.forEach(
                directory,
                entry -> file.add(replays.queuedIn(entry)
                        .map(queued -> change.apply(queued)
                                .map(kept -> replays.encode(
                                        kept, internal.contains(kept.source().topic())))
                                .orElseGet(() -> ReplayTopic.encode(otherwise)))
                        .map(value ->
                                new LogRecord(entry.offset(), entry.timestamp(), entry.key(), value, entry.headers()))
                        .orElse(entry)));
        return file.finish();
    }
}
