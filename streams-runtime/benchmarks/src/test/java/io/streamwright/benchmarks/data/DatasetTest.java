package io.streamwright.benchmarks.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.VerifyException;
import com.google.common.primitives.Longs;
import io.streamwright.log.client.KeyPartitioner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The output checks accept a naive implementation, and notice one record that is lost or processed twice. */
final class DatasetTest {
    private static final int PARTITIONS = 4;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "CDC|COPY_AND_COUNT|LEDGER|ROWS|UNIQUE_KEYS|LARGE_.*|Q\\d+")
    void exactlyOnce_isAccepted(Pipeline pipeline) {
        assertThat(dataset(pipeline).check(process(pipeline, 1)))
                .isEqualTo(dataset(pipeline).steps());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "CDC|COPY_AND_COUNT|LEDGER|ROWS|UNIQUE_KEYS|LARGE_.*|Q\\d+")
    void lostRecord_isRefused(Pipeline pipeline) {
        assertThatThrownBy(() -> dataset(pipeline).check(process(pipeline, 0))).isInstanceOf(VerifyException.class);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "CDC|COPY_AND_COUNT|LEDGER|ROWS|UNIQUE_KEYS|LARGE_.*|Q\\d+")
    void repeatedRecord_isRefused(Pipeline pipeline) {
        assertThatThrownBy(() -> dataset(pipeline).check(process(pipeline, 2))).isInstanceOf(VerifyException.class);
    }

    private static Dataset dataset(Pipeline pipeline) {
        return new Input(pipeline, 14_000, PARTITIONS, 500).dataset();
    }

    /** Processes the input, and the first record that has a result as often as requested. */
    private static List<ConsumerRecord<byte[], byte[]>> process(Pipeline pipeline, int timesOfFirst) {
        List<Row> input = new ArrayList<>();
        Map<ByteBuffer, List<Row>> others = new HashMap<>();
        dataset(pipeline)
                .generate(
                        (key, value, timeMs) -> input.add(new Row(key, value, timeMs)),
                        (key, value, timeMs) -> others.computeIfAbsent(
                                        ByteBuffer.wrap(key), absent -> new ArrayList<>())
                                .add(new Row(key, value, timeMs)));
        NaiveEngine once = new NaiveEngine(pipeline, others);
        NaiveEngine engine = new NaiveEngine(pipeline, others);
        for (Row row : input) {
            int times = once.output.isEmpty() ? timesOfFirst : 1;
            once.process(row);
            for (int time = 0; time < times; time++) {
                engine.process(row);
            }
        }
        return engine.output;
    }

    private record Row(byte[] key, byte[] value, long timeMs) {}

    private static final class NaiveEngine {
        private final Pipeline pipeline;
        private final Map<ByteBuffer, List<Row>> others;
        private final Map<ByteBuffer, Long> sums = new HashMap<>();
        private final Map<Long, Orders.Totals> totals = new HashMap<>(); // the input fits into one window
        private final List<ConsumerRecord<byte[], byte[]>> output = new ArrayList<>();

        NaiveEngine(Pipeline pipeline, Map<ByteBuffer, List<Row>> others) {
            this.pipeline = pipeline;
            this.others = others;
        }

        void process(Row row) {
            List<Row> matches = others.getOrDefault(ByteBuffer.wrap(row.key), List.of());
            switch (pipeline) {
                case PASS_THROUGH, GLOBAL_TABLE, SLOW_CALLS, FAST_CALLS -> emit(row.key, Payloads.transform(row.value));
                case WORD_COUNT ->
                    Lines.split(new String(row.value, UTF_8)).forEach(word -> add(word.getBytes(UTF_8), 1));
                case SUM, WIDE_SUM, SCATTERED, LARGE_ROWS -> add(row.key, Longs.fromByteArray(row.value));
                case JOIN ->
                    matches.stream()
                            .filter(match -> Math.abs(match.timeMs - row.timeMs) <= Events.WINDOW.toMillis())
                            .map(match -> Events.join(Longs.fromByteArray(row.value), Longs.fromByteArray(match.value)))
                            .forEach(pair -> emit(row.key, Longs.toByteArray(pair)));
                case Q5, Q7, Q8, Q11, Q17, Q19, UNIQUE_KEYS, LARGE_JOIN, LARGE_SESSIONS ->
                    throw new IllegalArgumentException("NexmarkTest checks the queries");
                case LEDGER -> throw new IllegalArgumentException("PaymentsTest has the model of the ledger");
                case CDC -> throw new IllegalArgumentException("ShopTest checks the joins");
                case COPY_AND_COUNT -> throw new IllegalArgumentException("CopiesAndCountsTest checks both outputs");
                case ROWS -> throw new IllegalArgumentException("rows are no input");
                case JSON -> {
                    Orders.Order order = Json.read(row.value, Orders.Order.class);
                    Orders.Sale sale = order.soldTo(Json.read(matches.get(0).value, Orders.Customer.class));
                    totals.put(
                            order.customer(),
                            totals.getOrDefault(order.customer(), Orders.Totals.NONE)
                                    .add(sale));
                    emit(row.key, Json.write(totals.get(order.customer())));
                }
            }
        }

        private void add(byte[] key, long amount) {
            emit(key, Longs.toByteArray(sums.merge(ByteBuffer.wrap(key), amount, Long::sum)));
        }

        private void emit(byte[] key, byte[] value) {
            output.add(new ConsumerRecord<>(
                    "output", KeyPartitioner.partition(key, PARTITIONS), output.size(), key, value));
        }
    }
}
