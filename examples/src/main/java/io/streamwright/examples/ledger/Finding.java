package io.streamwright.examples.ledger;

/**
 * The result of one audit check.
 *
 * @param holds whether the check passed
 * @param what a description of the check with the observed numbers
 */
public record Finding(boolean holds, String what) {

    @Override
    public String toString() {
        return (holds ? "ok      " : "FAILED  ") + what;
    }
}
