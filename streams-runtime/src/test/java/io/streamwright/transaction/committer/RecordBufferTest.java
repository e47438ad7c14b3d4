package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.TransactionalWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordBufferTest {
    private static final long BUDGET_BYTES = 1 << 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 300, 10_000})
    void records_areWrittenAsAppended_eachTime_withinTheBudget(int count) {
        var budget = new BufferBudget(BUDGET_BYTES, directory);
        var buffer = new RecordBuffer(budget, partition -> (timestamp, key, value, headers) -> {});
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

    private static byte[] bytes(Random random) {
        if (random.nextInt(5) == 0) {
            return null;
        }
        byte[] bytes = new byte[random.nextInt(60)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static List<String> written(RecordBuffer buffer) {
        List<String> records = new ArrayList<>();
        buffer.writeTo(
                Reflection.newProxy(
                        TransactionalWriter.class, (proxy, append, args) -> records.add(Arrays.deepToString(args))),
                partition -> true);
        return records;
    }
}
