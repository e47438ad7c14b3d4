package io.streamwright.transaction.committer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.ChunkFile;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.processor.TaskId;
import io.streamwright.store.disk.WaitingWrite;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordBufferTest {
    private static final TaskId TASK = new TaskId(0, 1);
    private static final long BUDGET_BYTES = 1 << 20;
    private static final Duration APPEND_TIME = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 300, 10_000})
    void records_areWrittenAsAppended_eachTime_withinTheBudget(int count) {
        var budget = new BufferBudget(BUDGET_BYTES, APPEND_TIME, directory);
        var buffer = new RecordBuffer(TASK, budget, partition -> (timestamp, key, value, headers) -> {});
        Random random = new Random(count);
        List<String> appended = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            var partition = new TopicPartition("out", random.nextInt(3));
            byte[] key = bytes(random);
            byte[] value = index == 5_000 ? new byte[200_000] : bytes(random);
            Header[] headers = new Header[random.nextInt(3)];
            Arrays.setAll(headers, number -> new RecordHeader("clé " + number, bytes(random)));
            buffer.append(partition, index, key, value, headers);
            appended.add(Arrays.deepToString(new Object[] {partition, (long) index, key, value, headers}));
            if (key != null) {
                Arrays.fill(key, (byte) 0); // as a serializer that reuses its array
            }
        }
        buffer.seal();

        assertThat(written(buffer)).isEqualTo(appended);
        assertThat(written(buffer)).isEqualTo(appended);
        assertThat(buffer.isLarge()).isEqualTo(count == 10_000);
        assertThat(budget.usedBytes()).isBetween(1L, BUDGET_BYTES / 2);
        buffer.release();
        assertThat(budget.usedBytes()).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fullDisk_isWaitedFor_untilSpaceIsFreedOrTheApplicationCloses(boolean spaceIsFreed) throws Exception {
        var isDiskFull = new AtomicBoolean(true);
        var isRunning = new AtomicBoolean(true);
        var budget = new BufferBudget(BUDGET_BYTES, APPEND_TIME, directory);
        var buffer = new RecordBuffer(TASK, budget, _ -> (_, _, _, _) -> {}) {
            @Override
            ChunkFile createFile() throws IOException {
                return new ChunkFile(fileOnDisk(isDiskFull));
            }
        };
        List<String> appended = new ArrayList<>();
        var appending = new FutureTask<>(() -> {
            var partition = new TopicPartition("out", 0);
            for (long index = 0; index < 500; index++) {
                byte[] value = new byte[1_000];
                Arrays.fill(value, (byte) index);
                buffer.append(partition, index, null, value, new Header[0]);
                appended.add(Arrays.deepToString(new Object[] {partition, index, null, value, new Header[0]}));
            }
            buffer.seal();
            return buffer;
        });
        try (var _ = WaitingWrite.permit(directory, isRunning::get)) {
            Thread.ofPlatform().start(appending);
            await().until(() -> appending.isDone() || WaitingWrite.isAnyWaiting(directory.resolve(TASK.toString())));
            assertThat(appending).isNotDone();

            if (spaceIsFreed) {
                isDiskFull.set(false);
                assertThat(written(appending.get())).isEqualTo(appended);
            } else {
                isRunning.set(false);
                assertThatThrownBy(appending::get).hasMessageContaining("No space left");
            }
        } finally {
            buffer.release();
        }
    }

    /** While the disk is full, a write fails after it has written some bytes. */
    private SeekableByteChannel fileOnDisk(AtomicBoolean isDiskFull) throws IOException {
        SeekableByteChannel file = Files.newByteChannel(directory.resolve("chunks"), CREATE, READ, WRITE);
        return Reflection.newProxy(SeekableByteChannel.class, (proxy, method, arguments) -> {
            if (method.getName().equals("write") && isDiskFull.get()) {
                file.write(((ByteBuffer) arguments[0]).limit(100));
                throw new IOException("No space left on device");
            }
            Object result = method.invoke(file, arguments);
            return file.equals(result) ? proxy : result;
        });
    }

    @Test
    void reusedChunks_showNoneOfTheirEarlierRecords() {
        var budget = new BufferBudget(64 * BUDGET_BYTES, APPEND_TIME, directory);
        RecordBuffer first = filled(budget, 10_000);
        first.recycle();

        try {
            assertThat(written(filled(budget, 3_000))).hasSize(3_000);
        } finally {
            Reference.reachabilityFence(first); // keeps the weakly held chunks
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void chunks_areReused_onlyAfterACommit(boolean committed) {
        var budget = new BufferBudget(64 * BUDGET_BYTES, APPEND_TIME, directory);
        RecordBuffer buffer = filled(budget, 10_000);

        if (committed) {
            buffer.recycle();
        } else {
            buffer.release(); // a committer may still be reading it
        }

        try {
            byte[] next = budget.spareChunks.allocate(BufferBudget.MAX_CHUNK_BYTES);
            assertThat(Arrays.equals(next, new byte[next.length])).as("is new").isEqualTo(!committed);
            assertThat(budget.usedBytes()).isZero();
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    @Test
    void buffersOfTheSameTimeSpan_areMergedByTime_andEachKeepsItsOrder() {
        var budget = new BufferBudget(64 * BUDGET_BYTES, APPEND_TIME, directory);
        int records = 20_000;
        List<RecordBuffer> buffers = List.of(filled(budget, records), filled(budget, records));
        List<Long> timestamps = new ArrayList<>();

        long count = merge(
                buffers.stream().map(buffer -> buffer.read(partition -> true)).toList(),
                Reflection.newProxy(
                        TransactionalWriter.class, (proxy, append, args) -> timestamps.add((Long) args[1])));

        assertThat(count).isEqualTo(2L * records);
        long[] nextOfBuffer = {0, 0};
        for (long timestamp : timestamps) {
            int buffer = timestamp == nextOfBuffer[0] ? 0 : 1;
            assertThat(timestamp).isEqualTo(nextOfBuffer[buffer]++);
            assertThat(nextOfBuffer[0] - nextOfBuffer[1]).as("lead of a buffer").isLessThan(2_000);
        }
    }

    private static RecordBuffer filled(BufferBudget budget, int records) {
        var buffer = new RecordBuffer(TASK, budget, partition -> (timestamp, key, value, headers) -> {});
        for (int index = 0; index < records; index++) {
            buffer.append(new TopicPartition("out", 0), index, null, new byte[10], new Header[0]);
        }
        buffer.seal();
        return buffer;
    }

    private static byte[] bytes(Random random) {
        if (random.nextInt(5) == 0) {
            return null;
        }
        byte[] bytes = new byte[random.nextInt(60)];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void recordsThatTakeLongToAppend_fillTheBufferBeforeItsMemory() {
        var budget = new BufferBudget(1024 * BUDGET_BYTES, APPEND_TIME, directory);
        assertThat(filled(budget, 5_000).isFull).isFalse();

        for (int chunk = 0; chunk < 16; chunk++) {
            budget.appendCost.appended(1_000, APPEND_TIME.toNanos());
        }

        assertThat(filled(budget, 900).isFull).isFalse();
        assertThat(filled(budget, 5_000).isFull).isTrue();
    }

    private static long merge(List<RecordBuffer.Unwritten> buffers, TransactionalWriter writer) {
        long count = 0;
        for (var records = new MergedRecords(buffers); records.hasNext(); ) {
            count += records.appendChunk(writer);
        }
        return count;
    }

    private static List<String> written(RecordBuffer buffer) {
        List<String> records = new ArrayList<>();
        merge(
                List.of(buffer.read(partition -> true)),
                Reflection.newProxy(
                        TransactionalWriter.class, (proxy, append, args) -> records.add(Arrays.deepToString(args))));
        return records;
    }
}
