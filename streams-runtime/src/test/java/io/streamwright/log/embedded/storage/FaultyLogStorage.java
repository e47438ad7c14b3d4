package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.KafkaStorageException;

/** In-memory storage that loses unsynced writes in a crash, and fails on demand. */
public final class FaultyLogStorage implements LogStorage {
    /** How a write fails. */
    public enum Failure {
        /** Nothing of it is stored. */
        NOTHING_WRITTEN,
        /** It is stored, and only the response is lost. */
        RESPONSE_LOST
    }

    private final MemoryLogStorage stored = new MemoryLogStorage("faulty");
    private final List<StorageWrite> writes = new ArrayList<>();
    private int syncedWrites;
    private int syncs;
    private boolean broken;
    private Failure nextFailure;
    private Runnable afterNextWrite = () -> {};
    private boolean closed;
    private CountDownLatch gate = new CountDownLatch(0);

    @Override
    public String location() {
        return "/faulty";
    }

    @Override
    public void write(StorageWrite write, boolean sync) {
        awaitGate();
        store(write, sync);
        Runnable then = afterNextWrite;
        afterNextWrite = () -> {};
        then.run();
    }

    private synchronized void store(StorageWrite write, boolean sync) {
        if (broken) {
            throw new KafkaStorageException("/faulty: write before recovery");
        }
        Failure failure = nextFailure;
        nextFailure = null;
        broken = failure != null;
        if (failure == Failure.NOTHING_WRITTEN) {
            throw new KafkaStorageException("/faulty: the disk is full");
        }
        stored.write(write, sync);
        writes.add(write);
        if (sync) {
            syncs++;
            syncedWrites = writes.size();
        }
        if (failure == Failure.RESPONSE_LOST) {
            throw new KafkaStorageException("/faulty: no response");
        }
    }

    private void awaitGate() {
        CountDownLatch current;
        synchronized (this) {
            current = gate;
        }
        try {
            current.await();
        } catch (InterruptedException interrupt) {
            throw new AssertionError(interrupt);
        }
    }

    /** Lets the next write fail. */
    public synchronized void failNextWrite(Failure failure) {
        nextFailure = failure;
    }

    /**
     * Runs an action after the next write is stored, before the log learns of it. Only for a log that the test steps.
     */
    public void afterNextWrite(Runnable what) {
        afterNextWrite = what;
    }

    /** Lets writes wait until the gate is opened. */
    public synchronized CountDownLatch closeGate() {
        gate = new CountDownLatch(1);
        return gate;
    }

    public synchronized int syncs() {
        return syncs;
    }

    /** Returns how many writes a crash of the machine may lose. */
    public synchronized int unsyncedWrites() {
        return writes.size() - syncedWrites;
    }

    /**
     * Returns the storage after a machine crash.
     *
     * @param unsyncedKept the number of unsynced writes that survive
     */
    public synchronized FaultyLogStorage afterCrash(int unsyncedKept) {
        FaultyLogStorage after = new FaultyLogStorage();
        writes.subList(0, syncedWrites + unsyncedKept).forEach(write -> after.write(write, true));
        after.syncs = 0;
        return after;
    }

    @Override
    public synchronized void recover() {
        broken = false;
    }

    @Override
    public void forEach(StateTable table, BiConsumer<String, byte[]> entries) {
        stored.forEach(table, entries);
    }

    @Override
    public void readBatches(PartitionKey partition, long fromOffset, Predicate<RecordBatch> consumer) {
        stored.readBatches(partition, fromOffset, consumer);
    }

    @Override
    public boolean maintain(boolean urgentOnly) {
        return stored.maintain(urgentOnly);
    }

    @Override
    public Optional<String> logId() {
        return stored.logId();
    }

    @Override
    public void backup(Path target) {
        stored.backup(target);
    }

    @Override
    public synchronized void close() {
        closed = true; // what was written stays
    }

    public synchronized boolean isClosed() {
        return closed;
    }
}
