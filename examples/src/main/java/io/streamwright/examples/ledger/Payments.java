package io.streamwright.examples.ledger;

import java.util.SplittableRandom;

/**
 * A deterministic sequence of payments. Each is computed from the seed and its id, so a restarted writer and the audit
 * can reproduce it.
 *
 * <p>The first payments transfer an opening balance to each account from the issuer, account 0. All balances therefore
 * sum to zero.
 *
 * @param accounts the number of accounts other than the issuer, numbered from 1
 */
public record Payments(long seed, int accounts) {
    /** The account that issues all money, and the only one that may be overdrawn. */
    static final int ISSUER = 0;

    static final int MIN_ACCOUNTS = 2;

    private static final long OPENING_CENTS = 100_000;
    /** Large enough that some accounts run out of money and payments are rejected. */
    private static final long MAX_CENTS = 15_000;

    private static final long SEED_SPREAD = 0xD1342543DE82EF95L;

    public Payments {
        if (accounts < MIN_ACCOUNTS) {
            throw new IllegalArgumentException("payments need at least " + MIN_ACCOUNTS + " accounts, not " + accounts);
        }
    }

    /** Returns the number of opening payments, which is also the id of the first random payment. */
    int openings() {
        return accounts;
    }

    Payment payment(long id) {
        if (id < accounts) {
            return new Payment(id, ISSUER, (int) id + 1, OPENING_CENTS);
        }
        SplittableRandom random = new SplittableRandom(seed * SEED_SPREAD + id);
        int payer = random.nextInt(accounts);
        int payee = (payer + 1 + random.nextInt(accounts - 1)) % accounts;
        return new Payment(id, payer + 1, payee + 1, 1 + random.nextLong(MAX_CENTS));
    }
}
