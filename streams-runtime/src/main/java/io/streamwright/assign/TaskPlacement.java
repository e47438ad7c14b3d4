package io.streamwright.assign;

import java.util.Map;

/** Computes the target assignment of tasks to instances. Must be thread-safe. */
@FunctionalInterface
public interface TaskPlacement {

    /** Assigns each task to one member, and any standbys to others. {@code members} is keyed by member id. */
    Placement place(Map<String, MemberState> members);
}
