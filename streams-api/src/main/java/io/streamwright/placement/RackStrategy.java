package io.streamwright.placement;

import io.streamwright.processor.assignment.ApplicationState;

/** The values of {@code rack.aware.assignment.strategy} (KIP-925). */
enum RackStrategy {
    /** Ignores racks. */
    NONE,
    /** Minimizes cross-rack traffic. */
    MIN_TRAFFIC,
    /** Minimizes cross-rack traffic while spreading each sub-topology evenly. */
    BALANCE_SUBTOPOLOGY;

    static RackStrategy of(ApplicationState application) {
        String name = application.assignmentConfigs().rackAwareAssignmentStrategy();
        return switch (name) {
            case "none" -> NONE;
            case "min_traffic" -> MIN_TRAFFIC;
            case "balance_subtopology" -> BALANCE_SUBTOPOLOGY;
            default -> throw new IllegalArgumentException("unknown rack.aware.assignment.strategy: " + name);
        };
    }
}
