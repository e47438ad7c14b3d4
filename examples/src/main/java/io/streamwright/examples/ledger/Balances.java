package io.streamwright.examples.ledger;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.state.KeyValueStore;

/** The balances of a task's accounts. Confined to the task's thread. */
final class Balances {
    private final KeyValueStore<Integer, Long> store;

    Balances(ProcessingContext context) {
        this.store = context.getStateStore(LedgerTopology.BALANCES);
    }

    /** Returns an account's balance in cents; 0 for an unknown account. */
    long of(int account) {
        Long balance = store.get(account);
        return balance == null ? 0 : balance;
    }

    /** Adds an amount, which may be negative, to an account's balance. */
    void add(int account, long cents) {
        store.put(account, Math.addExact(of(account), cents));
    }
}
