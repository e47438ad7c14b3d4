package io.streamwright.examples.ledger;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The payment writer's position, committed together with the payments.
 *
 * @param written the number of payments written, which is also the next payment id
 */
record LedgerPosition(Payments payments, long written) {
    private static final Pattern TEXT = Pattern.compile("seed=(-?[0-9]+) accounts=([0-9]+) written=([0-9]+)");

    /** Reads what {@link #toString} wrote. */
    static LedgerPosition parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("invalid ledger position: '" + text + "'");
        }
        return new LedgerPosition(
                new Payments(Long.parseLong(matcher.group(1)), Integer.parseInt(matcher.group(2))),
                Long.parseLong(matcher.group(3)));
    }

    @Override
    public String toString() {
        return "seed=" + payments.seed() + " accounts=" + payments.accounts() + " written=" + written;
    }
}
