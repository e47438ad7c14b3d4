package io.streamwright.log.embedded;

import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.embedded.execution.FaultPoints;
import io.streamwright.log.embedded.execution.WriteSteps;
import io.streamwright.log.embedded.storage.FlushMode;
import io.streamwright.log.embedded.storage.RocksLogStorage;
import io.streamwright.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** A process that writes numbered transactions and prints its progress until its parent kills it. */
final class CommittingProcess {
    /** Printed when the log is open. */
    static final String OPEN = "open";
    /** Printed, with its name, when the point is reached. */
    static final String AT = "at ";
    /** Printed when everything is done and the point was not reached. */
    static final String PASSED = "passed";

    /** The work to do, which also determines when the fault point is armed. */
    enum Doing {
        /** Commits transactions and prints the number of each, without end; looks for no point. */
        COMMIT_FOR_EVER,
        /** Opens the log, looking for the point. */
        OPEN,
        /** Writes a transaction, looking for the point. */
        WRITE,
        /** Writes a transaction, then commits it, looking for the point. */
        COMMIT,
        /** Writes a transaction, then leaves it open for longer than its timeout, looking for the point. */
        TIMEOUT
    }

    private CommittingProcess() {}

    /**
     * Starts the process.
     *
     * @param directory holds the log; what else the process needs is beside it
     * @param point where it stops for ever; nothing if it looks for no point
     */
    static JavaProcess start(Path directory, WriteSteps steps, Doing doing, FaultPoints.FaultPoint... point)
            throws IOException {
        return JavaProcess.start(
                directory.resolveSibling(directory.getFileName() + "-process"),
                CommittingProcess.class,
                Stream.concat(
                                Stream.of(directory.toString(), steps.name(), doing.name()),
                                Arrays.stream(point).map(Enum::name))
                        .toArray(String[]::new));
    }

    // ---- the child process

    public static void main(String[] args) {
        Doing doing = Doing.valueOf(args[2]);
        StopAt stop = new StopAt(args.length > 3 ? args[3] : "");
        FakeClock clock = new FakeClock();
        stop.looking = doing == Doing.OPEN;
        EmbeddedLogSettings settings =
                EmbeddedLogSettings.DEFAULT.with(WriteSteps.valueOf(args[1])).with(stop);
        NumberedTransactions transactions = new NumberedTransactions(
                EmbeddedLog.start(RocksLogStorage.open(Path.of(args[0]), FlushMode.SYNC), settings, clock)
                        .client());
        System.out.println(OPEN);
        if (doing != Doing.OPEN) {
            write(transactions, doing, stop, clock);
        }
        transactions.awaitSent(); // blocks if the loop stopped at a point after the last reply
        System.out.println(PASSED);
    }

    private static void write(NumberedTransactions transactions, Doing doing, StopAt stop, FakeClock clock) {
        transactions.createTopics();
        GroupMembership member = transactions.member();
        TransactionalWriter writer = transactions.openWriter();
        int number = transactions.committed() + 1;
        for (; doing == Doing.COMMIT_FOR_EVER; number++) {
            NumberedTransactions.write(writer, member, number);
            writer.commit().join();
            System.out.println(number);
        }
        stop.looking = doing == Doing.WRITE;
        NumberedTransactions.write(writer, member, number);
        transactions.awaitSent();
        stop.looking = true;
        if (doing != Doing.WRITE) {
            Ending.valueOf(doing.name()).end(transactions, writer, clock);
        }
    }

    /** Tells the parent of the point and lets the loop go no further. Thread-safe: a flag that the main thread sets. */
    private static final class StopAt implements FaultPoints {
        private final String point;
        private volatile boolean looking;
        private boolean replying;

        StopAt(String point) {
            this.point = point;
        }

        @Override
        public void reached(FaultPoint here) {
            if (!looking) {
                return;
            }
            replying |= here == FaultPoint.BEFORE_REPLY;
            // A reply may have been under way when it began to look.
            boolean counts = here != FaultPoint.AFTER_REPLY || replying;
            if (counts && here.name().equals(point)) {
                System.out.println(AT + point);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException impossible) {
                    throw new AssertionError(impossible);
                }
            }
        }
    }
}
