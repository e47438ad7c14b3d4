package io.streamwright.examples.ledger;

/**
 * The result of one audit check.
 *
 * @param passed whether the check passed
 * @param description a description of the check with the observed numbers
 */
public record Finding(boolean passed, String description) {

    @Override
    public String toString() {
        return (passed ? "ok      " : "FAILED  ") + description;
    }
}
