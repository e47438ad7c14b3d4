package io.streamwright;

import io.streamwright.state.HostInfo;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The partition and hosts that hold a key of a store (KIP-535). Immutable. */
public class KeyQueryMetadata {

    /** Indicates that the key's location is unknown. Retry once tasks are assigned. */
    public static final KeyQueryMetadata NOT_AVAILABLE = new KeyQueryMetadata(HostInfo.unavailable(), Set.of(), -1);

    private final HostInfo activeHost;
    private final Set<HostInfo> standbyHosts;
    private final int partition;

    /** Creates the metadata for a key in the given store partition. */
    public KeyQueryMetadata(HostInfo activeHost, Set<HostInfo> standbyHosts, int partition) {
        this.activeHost = activeHost;
        this.standbyHosts = Set.copyOf(standbyHosts);
        this.partition = partition;
    }

    /** Returns the host of the active task. */
    public HostInfo activeHost() {
        return activeHost;
    }

    /** Returns the hosts of the standby replicas, if any. */
    public Set<HostInfo> standbyHosts() {
        return standbyHosts;
    }

    /** Returns the partition of the store that the key is in. */
    public int partition() {
        return partition;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof KeyQueryMetadata that
                        && partition == that.partition
                        && activeHost.equals(that.activeHost)
                        && standbyHosts.equals(that.standbyHosts));
    }

    @Override
    public int hashCode() {
        return Objects.hash(activeHost, standbyHosts, partition);
    }

    @Override
    public String toString() {
        return "KeyQueryMetadata(activeHost=" + activeHost + ", standbyHosts=" + standbyHosts + ", partition="
                + partition + ")";
    }
}
