package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.primitives.Longs;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Payments, keyed by their id, for a ledger that emits each account's running balance and its final total per window.
 * The first and the last payments visit each account once: the first open every task, and the last close the windows
 * of all others. Those in between draw accounts uniformly, and are due at a fixed rate.
 *
 * @param rate payments per second of event time
 */
public record Payments(int records, int accounts, int rate) implements Dataset {
    public static final Duration WINDOW = Duration.ofSeconds(5);
    public static final Duration GRACE = Duration.ofSeconds(2);

    @Override
    public void generate(Sink first, Sink second) {
        for (long id = 0; id < records; id++) {
            write(id, timestampMs(id), first);
        }
    }

    /** Generates one record. */
    public void write(long id, long timestampMs, Sink sink) {
        sink.write(Longs.toByteArray(id), Json.write(payment(id)), timestampMs);
    }

    private Payment payment(long id) {
        boolean isPaced = id >= accounts && id < closingId();
        return new Payment(id, isPaced ? Draws.below(accounts, id) : id % accounts, Amounts.amount(id));
    }

    /** Returns the id of the first payment that closes the windows. */
    public int closingId() {
        return records - accounts;
    }

    public long timestampMs(long id) {
        long pacedMs = Math.max(0, Math.min(id, closingId()) - accounts) * 1000L / rate;
        return START_MS + pacedMs + (id < closingId() ? 0 : WINDOW.plus(GRACE).toMillis());
    }

    @Override
    public long steps() {
        return records;
    }

    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        Audit audit = new Audit(this);
        output.forEach(audit::add);
        audit.verifyComplete();
        return records;
    }

    /** An input record. */
    public record Payment(long id, long account, long cents) {}

    /**
     * An output record, keyed by account.
     *
     * @param reference the id of the payment that led to a balance, or the start of a total's window
     */
    public record Entry(Kind kind, long reference, long cents) {
        public static final Entry NO_BALANCE = new Entry(Kind.BALANCE, -1, 0);

        /** The user function of the running balance. */
        public Entry add(Payment payment) {
            return new Entry(Kind.BALANCE, payment.id, cents + payment.cents);
        }
    }

    /** What an {@link Entry} reports. */
    public enum Kind {
        BALANCE,
        WINDOW_TOTAL
    }

    /** Checks the output while it arrives. Owned by the thread that reads it. */
    public static final class Audit {
        private final Payments payments;
        private final long[] balances;
        private final BitSet booked = new BitSet();
        private final Map<AccountWindow, Long> awaitedTotals = new HashMap<>();
        private final long windowedCents;
        private long reportedCents;

        public Audit(Payments payments) {
            this.payments = payments;
            balances = new long[payments.accounts];
            for (long id = 0; id < payments.closingId(); id++) {
                Payment payment = payments.payment(id);
                long startMs = payments.timestampMs(id) / WINDOW.toMillis() * WINDOW.toMillis();
                awaitedTotals.merge(new AccountWindow(payment.account, startMs), payment.cents, Long::sum);
            }
            windowedCents =
                    awaitedTotals.values().stream().mapToLong(Long::longValue).sum();
        }

        /** Checks one output record. A total may be too low here, as after a late payment was dropped. */
        public Entry add(ConsumerRecord<byte[], byte[]> record) {
            int account = Math.toIntExact(Longs.fromByteArray(record.key()));
            Entry entry = Json.read(record.value(), Entry.class);
            if (entry.kind == Kind.BALANCE) {
                Payment payment = payments.payment(entry.reference);
                int id = Math.toIntExact(payment.id);
                verify(payment.account == account && !booked.get(id), "%s is booked twice or wrongly", payment);
                booked.set(id);
                balances[account] += payment.cents;
                verify(entry.cents == balances[account], "the balance after %s is %s", payment, entry.cents);
            } else {
                Long total = awaitedTotals.remove(new AccountWindow(account, entry.reference));
                verify(
                        total != null && entry.cents <= total,
                        "%s of account %s is repeated or too high",
                        entry,
                        account);
                reportedCents += entry.cents;
            }
            return entry;
        }

        /** Returns whether all payments with lower ids have their balances. */
        public boolean hasBalancesBefore(int id) {
            return booked.nextClearBit(0) >= id;
        }

        public boolean hasAllWindows() {
            return awaitedTotals.isEmpty();
        }

        /** Returns the share of the money that no window total includes. */
        public double droppedPercent() {
            return 100.0 * (windowedCents - reportedCents) / windowedCents;
        }

        public void verifyComplete() {
            verify(hasBalancesBefore(payments.records), "payment %s has no balance", booked.nextClearBit(0));
            verify(reportedCents == windowedCents, "the window totals lack %s cents", windowedCents - reportedCents);
        }

        private record AccountWindow(long account, long startMs) {}
    }
}
