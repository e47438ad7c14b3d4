package io.streamwright.runtime;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultBuilder;
import io.streamwright.testing.LogCall;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The group gives tasks to another instance while their transactions are in the middle: all is counted once (KIP-447, KIP-429). */
@Tag("slow")
final class TasksTakenAwayTest extends SharedGroupFixture {

    /**
     * A second instance joins and is to get half of the tasks, which the first cannot release before the given moment.
     */
    private void takeAway(StreamsApp first, Runnable letGo) throws InterruptedException {
        StreamsApp second = start("second");
        await().atMost(AppHarness.LONG).until(() -> tasksOf(first) == PARTITIONS / 2);
        letGo.run();
        awaitShare(first, PARTITIONS / 2);
        awaitShare(second, PARTITIONS / 2);
        write();
        awaitCaughtUp(first, second);
        assertCountedOnce();
    }

    private StreamsApp startFirst() throws InterruptedException {
        StreamsApp first = start("first");
        awaitShare(first, PARTITIONS);
        write();
        awaitCaughtUp(first);
        return first;
    }

    /** @param commits faults of each task's commits */
    private void takeAwayDuring(Function<FaultBuilder, Fault> commits, Consumer<Fault> end)
            throws InterruptedException {
        StreamsApp first = startFirst();
        List<Fault> all = IntStream.range(0, PARTITIONS)
                .mapToObj(task -> commits.apply(log.at(LogCall.COMMIT).ofWriter(id + "-0_" + task)))
                .toList();
        write();
        for (Fault commit : all) {
            commit.awaitFired(AppHarness.LONG);
        }
        takeAway(first, () -> all.forEach(end));
    }

    @Test
    void recordsHalfProcessed() throws InterruptedException {
        StreamsApp first = startFirst();
        CountDownLatch entered = new CountDownLatch(KEYS.size() / 2);
        CountDownLatch goOn = new CountDownLatch(1);
        onRecord = (instance, record) -> {
            entered.countDown();
            if (entered.getCount() == 0) {
                Uninterruptibles.awaitUninterruptibly(goOn);
            }
        };
        write();
        await().atMost(AppHarness.LONG).until(() -> entered.getCount() == 0);
        takeAway(first, goOn::countDown);
    }

    @Test
    void commitsOnTheirWay() throws InterruptedException {
        takeAwayDuring(commit -> commit.afterItTookEffect().hold(), Fault::release);
    }

    @Test
    void commitsThatFailAndAreTriedAgain() throws InterruptedException {
        takeAwayDuring(
                commit -> commit.before().always().fail(() -> new ConcurrentTransactionsException("try again")),
                Fault::disarm);
    }
}
