package io.streamwright.examples.ledger;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.errorprone.annotations.FormatMethod;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogClient;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.jspecify.annotations.Nullable;

/** Audits a stopped ledger by recomputing its results from the committed records. Not thread-safe. */
final class LedgerAudit {
    private final long written;
    private final int accounts;
    private final Tally requested;
    private final Tally accepted;
    private final Tally rejected;
    private final Tally credited;
    private final long[] computed;

    /** The ids of the dead letters that have not been replayed. */
    private final Multiset<Long> awaitingReplay = HashMultiset.create();

    private final Map<Integer, Long> stored = new TreeMap<>();

    /** Kept only if payments fail halfway, since it needs memory for each payment. */
    private Optional<BalanceHistory> history = Optional.empty();

    LedgerAudit(LedgerPosition position) {
        Payments payments = position.payments();
        this.written = position.written();
        this.accounts = payments.accounts();
        this.requested = new Tally(payments, written);
        this.accepted = new Tally(payments, written);
        this.rejected = new Tally(payments, written);
        this.credited = new Tally(payments, written);
        this.computed = new long[accounts + 1];
    }

    /** Returns one finding per check, or a single failed finding if no payment was ever written. */
    static List<Finding> of(LogClient log, String address, CommittedRecords records, @Nullable LedgerDatabase database)
            throws IOException, InterruptedException {
        Optional<LedgerPosition> position = PaymentWriter.positionOn(log);
        if (position.isEmpty()) {
            return List.of(new Finding(false, "payments: none was ever written"));
        }
        LedgerAudit audit = new LedgerAudit(position.get());
        if (log.topics().names().contains(LedgerJob.FAILED_TOPIC)) {
            audit.history = Optional.of(new BalanceHistory());
            audit.readDeadLetters(address);
        }
        audit.read(records);
        List<Finding> findings = new ArrayList<>(audit.findings());
        audit.history.map(BalanceHistory::finding).ifPresent(findings::add);
        if (database != null) {
            findings.add(audit.table(database.accounts()));
        }
        return Collections.unmodifiableList(findings);
    }

    private void readDeadLetters(String address) {
        var payment = new PaymentDeserializer();
        DeadLetterQueue.of(Map.of(
                        StreamsConfig.APPLICATION_ID_CONFIG,
                        LedgerJob.APPLICATION_ID,
                        StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                        address,
                        StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
                        LedgerJob.FAILED_TOPIC))
                .forEach(deadLetter -> {
                    if (deadLetter.status() != DeadLetter.Status.REPLAYED) {
                        awaitingReplay.add(payment.deserialize(
                                        LedgerJob.FAILED_TOPIC,
                                        requireNonNull(deadLetter.record().value()))
                                .id());
                    }
                });
    }

    private void read(CommittedRecords records) throws IOException, InterruptedException {
        readPayments(records, LedgerTopology.PAYMENTS, this::requested);
        readPayments(records, LedgerTopology.ACCEPTED, this::accepted);
        readPayments(records, LedgerTopology.REJECTED, this::rejected);
        readPayments(records, LedgerTopology.CREDITS, this::credited);
        var account = new IntegerDeserializer();
        var cents = new LongDeserializer();
        String balances = LedgerTopology.BALANCES_CHANGELOG;
        records.read(
                balances,
                (key, value) -> balance(account.deserialize(balances, key), cents.deserialize(balances, value)));
    }

    private static void readPayments(CommittedRecords records, String topic, Consumer<Payment> reading)
            throws IOException, InterruptedException {
        var payment = new PaymentDeserializer();
        records.read(topic, (_, value) -> reading.accept(payment.deserialize(topic, value)));
    }

    void requested(Payment payment) {
        requested.add(payment);
    }

    /** Applies an accepted payment to the expected balances, even if it is a duplicate. */
    void accepted(Payment payment) {
        accepted.add(payment);
        history.ifPresent(all -> all.accepted(payment));
        if (payment.payer() <= accounts && payment.payee() <= accounts) {
            computed[payment.payer()] -= payment.cents();
            computed[payment.payee()] += payment.cents();
        }
    }

    void rejected(Payment payment) {
        rejected.add(payment);
    }

    void credited(Payment payment) {
        credited.add(payment);
        history.ifPresent(all -> all.credited(payment));
    }

    /** Records a balance from the changelog; the latest value wins. */
    void balance(int account, long cents) {
        stored.put(account, cents);
        history.ifPresent(all -> all.balance(account, cents));
    }

    List<Finding> findings() {
        return List.of(requests(), outcomes(), credits(), balances(), sum(), overdrafts());
    }

    private Finding requests() {
        return finding(
                requested.count() == written && requested.isClean(),
                "payments: %,d of %,d written are on their topic, each once%s",
                requested.count(),
                written,
                requested.flaws());
    }

    private Finding outcomes() {
        BitSet decided = (BitSet) accepted.seen().clone();
        decided.or(rejected.seen());
        BitSet both = (BitSet) accepted.seen().clone();
        both.and(rejected.seen());
        for (long id : awaitingReplay) {
            (decided.get(Math.toIntExact(id)) ? both : decided).set(Math.toIntExact(id));
        }
        return finding(
                decided.cardinality() == written && both.isEmpty() && accepted.isClean() && rejected.isClean(),
                "outcome: every payment once, %,d accepted%s, %,d rejected%s, %,d both, %,d neither%s",
                accepted.count(),
                accepted.flaws(),
                rejected.count(),
                rejected.flaws(),
                both.cardinality(),
                written - decided.cardinality(),
                awaitingReplay.isEmpty() ? "" : ", " + awaitingReplay.size() + " awaiting a replay");
    }

    private Finding credits() {
        return finding(
                credited.isClean() && credited.seen().equals(accepted.seen()),
                "credits: %,d for %,d accepted payments, each once%s",
                credited.count(),
                accepted.count(),
                credited.flaws());
    }

    private Finding balances() {
        long wrong =
                stored.keySet().stream().filter(account -> account > accounts).count();
        for (int account = 0; account <= accounts; account++) {
            if (stored.getOrDefault(account, 0L) != computed[account]) {
                wrong++;
            }
        }
        return finding(
                wrong == 0,
                "balances: %,d accounts, %,d differ from the sums of the accepted payments",
                stored.size(),
                wrong);
    }

    Finding table(Map<Integer, LedgerDatabase.Account> rows) {
        var absent = new LedgerDatabase.Account(0, 0);
        long wrong = IntStream.rangeClosed(0, accounts)
                .filter(account -> rows.getOrDefault(account, absent).cents() != computed[account])
                .count();
        long postings = rows.values().stream()
                .mapToLong(LedgerDatabase.Account::postings)
                .sum();
        return finding(
                wrong == 0 && postings == 2L * accepted.count(),
                "database: %,d of %,d postings, %,d balances differ from the sums of the accepted payments",
                postings,
                2L * accepted.count(),
                wrong);
    }

    private Finding sum() {
        long sum = stored.values().stream().mapToLong(Long::longValue).sum();
        return finding(sum == 0, "sum over all accounts: %,d cents", sum);
    }

    private Finding overdrafts() {
        long overdrawn = stored.entrySet().stream()
                .filter(balance -> balance.getKey() != Payments.ISSUER && balance.getValue() < 0)
                .count();
        return finding(overdrawn == 0, "overdrawn accounts: %,d, apart from the issuer", overdrawn);
    }

    @FormatMethod
    private static Finding finding(boolean passed, String format, Object... numbers) {
        return new Finding(passed, String.format(Locale.ROOT, format, numbers));
    }
}
