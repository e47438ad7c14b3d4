package io.streamwright.cli.launch;

/** Thrown when a command's arguments or input are invalid. The message tells the user what to change. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
