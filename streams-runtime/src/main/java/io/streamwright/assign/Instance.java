package io.streamwright.assign;

import java.util.Map;
import java.util.UUID;

/**
 * Describes one instance of an application for task assignment.
 *
 * @param process the process id
 * @param workers the number of stream threads, at least one
 * @param host {@code application.server} as {@code host:port}; empty if not set
 * @param rack {@code client.rack}; empty if not set
 * @param tags the {@code client.tag.} settings
 * @param fingerprint the hash of its topology, with which {@link TopologyAgreement} detects incompatible instances
 * @param queryHost the {@code host:port} at which it serves routed queries; empty if it serves none
 */
public record Instance(
        UUID process,
        int workers,
        String host,
        String rack,
        Map<String, String> tags,
        String fingerprint,
        String queryHost) {
    public Instance {
        if (workers < 1) {
            throw new IllegalArgumentException("an instance has at least one worker, not " + workers);
        }
        tags = Map.copyOf(tags);
    }

    public Instance with(int newWorkers) {
        return new Instance(process, newWorkers, host, rack, tags, fingerprint, queryHost);
    }
}
