package io.streamwright.runtime;

/** A simulated application has broken one of the engine's promises. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String property;

    public Violation(String property, String details) {
        this(property, details, null);
    }

    public Violation(String property, String details, Throwable cause) {
        super(details, cause);
        this.property = property;
    }

    public String property() {
        return property;
    }
}
