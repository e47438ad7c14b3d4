package io.streamwright.benchmarks.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.VerifyException;
import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.Payments.Entry;
import io.streamwright.benchmarks.data.Payments.Kind;
import io.streamwright.benchmarks.data.Payments.Payment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PaymentsTest {
    private static final Payments PAYMENTS = new Payments(1_400, 100, 100);

    @Test
    void exactlyOnce_isAccepted() {
        assertThat(PAYMENTS.check(process())).isEqualTo(PAYMENTS.steps());
    }

    @ParameterizedTest
    @EnumSource
    void lostResult_isRefused(Kind kind) {
        List<ConsumerRecord<byte[], byte[]>> output = process();
        output.remove(first(kind, output));

        assertThatThrownBy(() -> PAYMENTS.check(output)).isInstanceOf(VerifyException.class);
    }

    @ParameterizedTest
    @EnumSource
    void repeatedResult_isRefused(Kind kind) {
        List<ConsumerRecord<byte[], byte[]>> output = process();
        output.add(first(kind, output));

        assertThatThrownBy(() -> PAYMENTS.check(output)).isInstanceOf(VerifyException.class);
    }

    private static ConsumerRecord<byte[], byte[]> first(Kind kind, List<ConsumerRecord<byte[], byte[]>> output) {
        return output.stream()
                .filter(record -> Json.read(record.value(), Entry.class).kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    /** Emits the balances, and then the totals of the windows that the last payment has closed. */
    private static List<ConsumerRecord<byte[], byte[]>> process() {
        List<ConsumerRecord<byte[], byte[]>> output = new ArrayList<>();
        Map<Long, Entry> balances = new HashMap<>();
        Map<Window, Long> totals = new HashMap<>();
        Dataset.Sink ledger = (key, value, timeMs) -> {
            Payment payment = Json.read(value, Payment.class);
            Entry balance =
                    balances.getOrDefault(payment.account(), Entry.NO_BALANCE).add(payment);
            balances.put(payment.account(), balance);
            output.add(record(payment.account(), balance));
            Window window = new Window(payment.account(), timeMs - timeMs % Payments.WINDOW.toMillis());
            totals.merge(window, payment.cents(), Long::sum);
        };
        PAYMENTS.generate(ledger, ledger);
        long lastClosedMs = PAYMENTS.timestampMs(PAYMENTS.records() - 1)
                - Payments.WINDOW.plus(Payments.GRACE).toMillis();
        totals.forEach((window, total) -> {
            if (window.startMs <= lastClosedMs) {
                output.add(record(window.account, new Entry(Kind.WINDOW_TOTAL, window.startMs, total)));
            }
        });
        return output;
    }

    private static ConsumerRecord<byte[], byte[]> record(long account, Entry entry) {
        return new ConsumerRecord<>("output", 0, 0, Longs.toByteArray(account), Json.write(entry));
    }

    private record Window(long account, long startMs) {}
}
