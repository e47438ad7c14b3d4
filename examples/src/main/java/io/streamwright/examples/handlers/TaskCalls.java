package io.streamwright.examples.handlers;

import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts each task's commits, aborts and producer initializations.
 *
 * <p>Confined to the job's thread; the log updates the counters from its own threads.
 */
final class TaskCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<Fault> commits;
    private final List<Fault> aborts;
    private final List<Fault> openings;

    TaskCalls(FaultyLog log) {
        this.commits = watch(log, LogCall.COMMIT);
        this.aborts = watch(log, LogCall.ABORT);
        this.openings = watch(log, LogCall.OPEN_WRITER);
    }

    private static List<Fault> watch(FaultyLog log, LogCall call) {
        List<Fault> watched = new ArrayList<>();
        for (int task = 0; task < CountTopology.TASKS; task++) {
            watched.add(log.at(call)
                    .ofWriter(CountTopology.writer(task))
                    .afterItTookEffect()
                    .always()
                    .watch());
        }
        return watched;
    }

    /** Waits until the task has committed at least once since the snapshot {@code before}. */
    void awaitCommit(int task, Counts before) throws InterruptedException {
        commits.get(task).awaitFired(before.commits().get(task) + 1, TIMEOUT);
    }

    Counts now() {
        return new Counts(counted(commits), counted(aborts), counted(openings));
    }

    private static List<Integer> counted(List<Fault> watched) {
        return watched.stream().map(Fault::fired).toList();
    }

    /**
     * A snapshot of the counters, indexed by partition.
     *
     * @param openings the number of times the transactional id was opened
     */
    record Counts(List<Integer> commits, List<Integer> aborts, List<Integer> openings) {
        Counts {
            commits = List.copyOf(commits);
            aborts = List.copyOf(aborts);
            openings = List.copyOf(openings);
        }
    }
}
