package io.streamwright.transaction.committer;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.streamwright.transaction.Offer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A gathering with a {@link HandOverPlan}: the workers are called once for each stage. Before they seal the tasks of a
 * stage, those take what the commits so far have offered them.
 *
 * <p>Thread-safe, as its superclass is.
 */
public final class StagedGathering extends Gathering {
    /** How long the tasks of a stage may work on their offers. What they leave goes through the topic. */
    public static final long READING_MS = 250;

    /** How long a bundle waits for tasks that have accepted offers. Without it, they lose their work. */
    private static final long MAX_READER_WAIT_MS = 4 * READING_MS;

    private final int stages;
    private final ListMultimap<TopicPartition, BufferedOffer> offers = ArrayListMultimap.create();

    StagedGathering(Object lock, Runnable wakeCommitter, int stages) {
        super(lock, wakeCommitter);
        this.stages = stages;
    }

    @Override
    public StagedAttendee attend(Runnable wake) {
        return added(new StagedAttendee(wake));
    }

    /** A worker that misses a stage costs a trip through the topic, so the wait is the longest. */
    @Override
    void callWorkers(long nowMs) {
        waitMs = MAX_WAIT_MS;
        super.callWorkers(nowMs);
    }

    @Override
    boolean isComplete(Iterable<List<TaskCommit>> waiting, long nowMs) {
        while (stageOf(lastCall) < stages - 1 && endMs() <= nowMs) {
            offers.clear();
            for (TaskCommit commit : Iterables.filter(Iterables.concat(waiting), any -> !any.isWithdrawn())) {
                OfferingBuffer.of(commit).offers().forEach(offer -> offers.put(offer.partition(), offer));
            }
            callWorkers(nowMs);
        }
        return super.isComplete(waiting, nowMs);
    }

    private int stageOf(long call) {
        return Math.floorMod(call, stages);
    }

    @Override
    Bundle bundle(List<TaskCommit> commits, Set<TopicPartition> stalled) {
        return new HandOverBundle(commits, stalled);
    }

    @Override
    void sent(long nowMs) {
        super.sent(nowMs);
        offers.clear();
    }

    /**
     * A request to seal the tasks of a stage.
     *
     * @param unanswered how many calls it stands for: itself, and those that the worker has missed
     */
    public record Call(long number, long unanswered, int stages) {
        public int stage() {
            return Math.floorMod(number, stages);
        }

        public boolean includes(int stage) {
            return Math.floorMod(number - stage, stages) < unanswered;
        }
    }

    /** One worker's part in the stages. */
    public final class StagedAttendee extends Attendee {
        private StagedAttendee(Runnable wake) {
            super(StagedGathering.this, wake);
        }

        /** The order of the commits matters, so a worker also waits between the stages. */
        @Override
        public boolean mustWait() {
            synchronized (lock) {
                isWaiting = isSending || isStarted;
                return isWaiting;
            }
        }

        /** Returns the call to respond to. Stages start here if there is none, since the first may have nothing to commit. */
        public Call join(long nowMs) {
            synchronized (lock) {
                if (!isSending && !isCalled()) {
                    start(nowMs);
                    wakeCommitter.run();
                }
                return new Call(lastCall, Math.max(1, lastCall - answered), stages);
            }
        }

        /** Returns what is offered for a partition, and makes the bundle wait for its reader. */
        public List<? extends Offer> accept(TopicPartition partition) {
            synchronized (lock) {
                List<BufferedOffer> accepted = offers.removeAll(partition);
                if (!accepted.isEmpty()) {
                    accepted.forEach(BufferedOffer::accepted);
                    awaited.add(this);
                    deadlineMs = calledMs + MAX_READER_WAIT_MS;
                }
                return accepted;
            }
        }

        /** Says that the worker has added all commits that it has for a call. That also answers a later one for the same stage. */
        public void responded(Call call) {
            synchronized (lock) {
                if (call.stage() == stageOf(lastCall)) {
                    responded();
                } else {
                    answered = call.number;
                }
            }
        }
    }
}
