package io.streamwright.log.embedded.group;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A group's response to a request for its committed offsets. */
public sealed interface FetchOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /**
     * The committed offsets.
     *
     * @param offsets by partition; those without one are left out
     */
    record Offsets(Map<TopicPartition, OffsetAndMetadata> offsets) implements FetchOutcome {
        public Offsets {
            offsets = Map.copyOf(offsets);
        }

        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.offsets(this);
        }
    }

    /** These requested partitions have offsets in a pending transaction: retry after it ends. */
    record Unstable(Set<TopicPartition> partitions) implements FetchOutcome {
        public Unstable {
            partitions = Set.copyOf(partitions);
        }

        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.unstable(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R offsets(Offsets outcome);

        R unstable(Unstable outcome);
    }
}
