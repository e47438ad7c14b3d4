package io.streamwright.examples.ledger;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Checks every balance that was ever committed, and not only the last one of each account.
 *
 * <p>A balance must equal the account's first credits less its first accepted payments, with no fewer of either than the
 * balance before. All money that has left an account is then in another one or in transit, so the sum is zero.
 *
 * <p>Add all payments before the first balance, each account's in their order. Not thread-safe.
 */
final class BalanceHistory {
    private final Map<Integer, Account> accounts = new HashMap<>();
    private final Set<Integer> wrongAccounts = new HashSet<>();
    private long balances;

    void accepted(Payment payment) {
        account(payment.payer()).debits.add(payment.cents());
    }

    void credited(Payment payment) {
        account(payment.payee()).credits.add(payment.cents());
    }

    void balance(int number, long cents) {
        balances++;
        if (!account(number).advanceTo(cents)) {
            wrongAccounts.add(number);
        }
    }

    private Account account(int number) {
        return accounts.computeIfAbsent(number, _ -> new Account());
    }

    Finding finding() {
        return new Finding(
                wrongAccounts.isEmpty(),
                String.format(
                        Locale.ROOT,
                        "history: %,d committed balances, %,d accounts ever differed from a sum of whole payments",
                        balances,
                        wrongAccounts.size()));
    }

    private static final class Account {
        private final Queue<Long> debits = new ArrayDeque<>();
        private final Queue<Long> credits = new ArrayDeque<>();
        private long cents;

        /** Books the fewest further payments that give a balance: only a credit can raise it, and only a debit lower it. */
        boolean advanceTo(long balance) {
            while (cents != balance) {
                Long amount = (cents < balance ? credits : debits).poll();
                if (amount == null) {
                    return false;
                }
                cents += cents < balance ? amount : -amount;
            }
            return true;
        }
    }
}
