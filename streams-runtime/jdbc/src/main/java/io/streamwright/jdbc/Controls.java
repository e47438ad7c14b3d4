package io.streamwright.jdbc;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkSystem.Run;
import io.streamwright.sink.SinkWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a control for a record that one writer's target has refused: another record, which that target accepts in its place.
 *
 * <p>The candidates are the record that the sink has accepted last, and those that followed the suspect in a rejected batch. A mirror's
 * deletion is none, since it needs no room and may find no row. Its calls must not overlap.
 */
final class Controls<K extends @Nullable Object, V extends @Nullable Object> {
    /** Bounds the work of one search. Each search draws other candidates, so repeated ones find a control among any number of bad records. */
    private static final int MAX_CANDIDATES = 16;

    private final SinkWriter<K, V> writer;
    private final boolean isMirror;
    private final AtomicReference<@Nullable Record<K, V>> accepted;

    /** The rejected batch that the task is halving, or has halved last. */
    private List<Run<?, ?>> rejected = List.of();

    /** Creates the controls of a writer, which shares {@code accepted} with the other writers of its sink. */
    Controls(SinkWriter<K, V> writer, boolean isMirror, AtomicReference<@Nullable Record<K, V>> accepted) {
        this.writer = writer;
        this.isMirror = isMirror;
        this.accepted = accepted;
    }

    void accepted(List<Record<K, V>> records) {
        Iterables.tryFind(Lists.reverse(records), this::isCandidate)
                .toJavaUtil()
                .ifPresent(accepted::set);
    }

    @SuppressWarnings("ReferenceEquality") // equal records at different offsets are not the same
    void rejected(List<Run<?, ?>> batch) {
        Record<?, ?> last = batch.getLast().records().getLast();
        if (rejected.stream().flatMap(run -> run.records().stream()).noneMatch(record -> record == last)) {
            rejected = List.copyOf(batch);
        }
    }

    /**
     * Returns whether the target accepts a control.
     *
     * @param trial tells whether the database accepts some runs, and rolls them back
     */
    boolean anyPasses(Record<?, ?> suspect, Predicate<List<Run<?, ?>>> trial) {
        Record<K, V> latest = accepted.get();
        if (latest != null && trial.test(List.of(alone(latest)))) {
            return true;
        }
        for (Candidate<K, V> candidate : drawAfter(suspect)) {
            Run<K, V> run = alone(candidate.record());
            List<Run<?, ?>> withParents = new ArrayList<>(candidate.parents());
            withParents.add(run);
            if (trial.test(List.of(run)) || (withParents.size() > 1 && trial.test(withParents))) {
                accepted.set(candidate.record());
                return true;
            }
        }
        return false;
    }

    @SuppressWarnings({"ReferenceEquality", "unchecked"}) // as above; the runs of this writer have its types
    private List<Candidate<K, V>> drawAfter(Record<?, ?> suspect) {
        List<Candidate<K, V>> candidates = new ArrayList<>();
        List<Run<?, ?>> parents = new ArrayList<>();
        boolean isAfterSuspect = false;
        for (Run<?, ?> run : rejected) {
            if (run.writer() == writer) {
                for (Record<K, V> record : ((Run<K, V>) run).records()) {
                    if (isAfterSuspect && isCandidate(record)) {
                        candidates.add(new Candidate<>(record, parents));
                    }
                    isAfterSuspect |= record == suspect;
                }
                parents = new ArrayList<>();
            } else if (isAfterSuspect) {
                parents.add(run);
            }
        }
        Collections.shuffle(candidates);
        return candidates.subList(0, Math.min(MAX_CANDIDATES, candidates.size()));
    }

    private boolean isCandidate(Record<K, V> record) {
        return !isMirror || record.value() != null;
    }

    private Run<K, V> alone(Record<K, V> record) {
        return new Run<>(writer, List.of(record));
    }

    /** A record, with the unwritten runs of other sinks just before it, which its foreign keys may need. */
    private record Candidate<K extends @Nullable Object, V extends @Nullable Object>(
            Record<K, V> record, List<Run<?, ?>> parents) {}
}
