package io.streamwright.processor.assignment;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Identifies one instance of an application (KIP-924). */
public class ProcessId implements Comparable<ProcessId> {

    private final UUID id;

    /** Creates a process id. A process keeps its UUID for as long as it keeps its state directory. */
    public ProcessId(UUID id) {
        this.id = id;
    }

    /** Returns a new random process id. */
    public static ProcessId randomProcessId() {
        return new ProcessId(UUID.randomUUID());
    }

    /** Returns the identifier. */
    public UUID id() {
        return id;
    }

    @Override
    public String toString() {
        return id.toString();
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof ProcessId that && id.equals(that.id));
    }

    /** Orders as {@link UUID} does. */
    @Override
    public int compareTo(ProcessId other) {
        return id.compareTo(other.id);
    }
}
