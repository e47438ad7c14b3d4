package io.streamwright.examples.ledger;

import java.util.BitSet;

/** Tracks the payments found on a topic, including duplicate and unexpected ones. Not thread-safe. */
final class Tally {
    private final Payments payments;
    private final long written;
    private final BitSet seen = new BitSet();
    private long repeated;
    private long foreign;

    /** Creates an empty tally in which the first {@code written} payments of the sequence are valid. */
    Tally(Payments payments, long written) {
        this.payments = payments;
        this.written = written;
    }

    /** Counts a payment; returns false if it is a duplicate or unexpected. */
    boolean add(Payment payment) {
        if (payment.id() >= written || !payments.payment(payment.id()).equals(payment)) {
            foreign++;
            return false;
        }
        int id = Math.toIntExact(payment.id());
        if (seen.get(id)) {
            repeated++;
            return false;
        }
        seen.set(id);
        return true;
    }

    BitSet seen() {
        return seen;
    }

    int count() {
        return seen.cardinality();
    }

    /** Returns whether there were no duplicate or unexpected payments. */
    boolean isClean() {
        return repeated == 0 && foreign == 0;
    }

    /** Returns a message suffix that counts duplicate and unexpected payments; empty if there are none. */
    String flaws() {
        return (repeated == 0 ? "" : ", " + repeated + " repeated")
                + (foreign == 0 ? "" : ", " + foreign + " never written");
    }
}
