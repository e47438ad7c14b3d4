package io.streamwright.examples.ledger;

/** A request to transfer a positive amount from payer to payee. Ids are sequential, starting at 0. */
record Payment(long id, int payer, int payee, long cents) {
    /** The serialized size. */
    static final int BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    Payment {
        if (id < 0 || payer < 0 || payee < 0 || payer == payee || cents <= 0) {
            throw new IllegalArgumentException(
                    "invalid payment: id=" + id + " payer=" + payer + " payee=" + payee + " cents=" + cents);
        }
    }
}
