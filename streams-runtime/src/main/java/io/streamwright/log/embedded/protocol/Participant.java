package io.streamwright.log.embedded.protocol;

import org.jspecify.annotations.Nullable;

/** A partition or group that holds data of a transaction and must receive its end marker. */
public sealed interface Participant permits PartitionId, GroupId {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R partition(PartitionId partition);

        R group(GroupId group);
    }
}
