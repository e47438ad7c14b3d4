package io.streamwright.task.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.hash.Hashing;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.SubstituteId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task from continuing in a recreated topic at an offset of the deleted one. A log deletes committed offsets with their topic,
 * but a task that is still open commits its position again.
 *
 * <p><b>Rule: a position belongs to the topic in which it began, at offset 0 or by the reset policy, and each commit names that
 * topic.</b> The task compares it with the present topic when it opens, and again after its first fetch, since a restore can take long.
 * From then on the reader reports a recreated topic. A position beyond the new topic's end is left to the reset policy.
 *
 * <p>The entry in the offset's metadata has 32 bits of a hash of the cluster id, partition and offset, then 32 bits of a hash of the
 * topic id. So it says nothing about an offset that was mirrored to another cluster or moved by a tool. An offset without such an entry
 * belongs to the present topic.
 *
 * <p>Confined to the task's thread, which it does not block.
 */
public final class InputTopicIds {
    private static final String NAME = "input-topic";

    private final PartitionLookups lookups;
    private final Predicate<TopicPartition> hasResetPolicy;
    private final List<Input> inputs = new ArrayList<>();

    InputTopicIds(InputQueues queues, PartitionLookups lookups, Predicate<TopicPartition> hasResetPolicy) {
        this.lookups = lookups;
        this.hasResetPolicy = hasResetPolicy;
        queues.all().forEach(queue -> inputs.add(new Input(queue.partition())));
    }

    /** Removes the entry from the metadata of an offset that the user has chosen for another topic. */
    public static void removeFrom(OffsetValues saved) {
        saved.remove(NAME);
    }

    /** Starts the lookups of an opening task, and returns a future after whose completion {@link #rewind} does not block. */
    CompletableFuture<?> prepare(Map<TopicPartition, OffsetAndMetadata> committed) {
        return CompletableFuture.allOf(inputs.stream()
                .map(input -> input.prepare(committed.get(input.partition)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns to the topics of the committed offsets.
     *
     * @throws StreamsException if the task opens, and an offset belongs to a deleted topic
     * @throws org.apache.kafka.common.KafkaException if a lookup has failed
     */
    public void rewind(Map<TopicPartition, OffsetAndMetadata> committed) {
        inputs.forEach(input -> input.rewind(committed.get(input.partition)));
    }

    /** Notes that a fetch at an offset has succeeded. */
    void fetched(TopicPartition partition, long offset) {
        input(partition).fetched(offset);
    }

    /** Notes that a position was out of range. The reader forgets its topic then, so the next fetch is compared again. */
    void outOfRange(TopicPartition partition) {
        input(partition).afterFetch = null;
    }

    /** Notes that the reset policy has chosen a new position. */
    void reset(TopicPartition partition) {
        input(partition).begin();
    }

    /** Throws a {@link StreamsException} if a partition is known to be read at a position of a deleted topic. */
    void check() {
        for (Input input : inputs) {
            input.check();
        }
    }

    /** Returns the keeper that names the topics in the metadata of the offsets that the function returns. */
    public OffsetKeeper keeper(ToLongFunction<TopicPartition> offsetToCommit) {
        return new OffsetKeeper() {
            @Override
            public void save(TopicPartition partition, OffsetValues saved) {
                input(partition).save(offsetToCommit.applyAsLong(partition), saved);
            }

            @Override
            public void restore(OffsetValues committed) {} // merged from all inputs, unlike the argument of rewind

            @Override
            public boolean needsCommit() {
                for (Input input : inputs) {
                    if (input.lacksEntry && known(input.own).isPresent()) {
                        return true;
                    }
                }
                return false;
            }
        };
    }

    private Input input(TopicPartition partition) {
        for (Input input : inputs) {
            if (input.partition.equals(partition)) {
                return input;
            }
        }
        throw new IllegalArgumentException("partition " + partition + " is no input of the task");
    }

    private static Optional<Topic> known(CompletableFuture<Optional<Topic>> lookup) {
        return lookup.isDone() && !lookup.isCompletedExceptionally() ? lookup.join() : Optional.empty();
    }

    private static int hash(String text) {
        return Hashing.farmHashFingerprint64().hashString(text, UTF_8).asInt();
    }

    private record Topic(String clusterId, int idHash) {
        /** A substitute can change while its topic stays. */
        static Optional<Topic> of(String clusterId, Uuid id) {
            return id.equals(Uuid.ZERO_UUID) || SubstituteId.isSubstitute(id)
                    ? Optional.empty()
                    : Optional.of(new Topic(clusterId, hash(id.toString())));
        }
    }

    private final class Input {
        private final TopicPartition partition;

        /** The topic to which the position belongs; empty on a log without ids. */
        private CompletableFuture<Optional<Topic>> own = completedFuture(Optional.empty());

        /** The topic of that name when the task opened. */
        private CompletableFuture<Optional<Topic>> atOpening = own;

        /** The topic of that name after the first fetch; null before that fetch. */
        private @Nullable CompletableFuture<Optional<Topic>> afterFetch;

        /** Whether the task may open at its committed offset. */
        private CompletableFuture<Boolean> mayOpen = completedFuture(true);

        /** Whether the last commit came before the lookup of its topic had ended. */
        private boolean lacksEntry;

        Input(TopicPartition partition) {
            this.partition = partition;
        }

        CompletableFuture<?> prepare(@Nullable OffsetAndMetadata committed) {
            atOpening = lookUp();
            if (known(own).isEmpty()) {
                own = atOpening;
            }
            mayOpen = completedFuture(true);
            if (committed != null) {
                boolean mayReset = hasResetPolicy.test(partition);
                mayOpen = atOpening.thenCompose(present -> {
                    if (!differ(present, present.flatMap(topic -> namedBy(committed, topic.clusterId())))) {
                        return completedFuture(true);
                    }
                    return lookups.offset(partition, OffsetQuery.END)
                            .thenApply(endOffset -> mayReset && committed.offset() > endOffset);
                });
            }
            return mayOpen;
        }

        private CompletableFuture<Optional<Topic>> lookUp() {
            return lookups.clusterId()
                    .thenCompose(clusterId -> clusterId.isEmpty()
                            ? completedFuture(Optional.empty())
                            : lookups.topicId(partition).thenApply(id -> Topic.of(clusterId.get(), id)));
        }

        void rewind(@Nullable OffsetAndMetadata committed) {
            if (!PartitionLookups.resultOf(mayOpen)) {
                throw refusal(
                        "the committed offset " + requireNonNull(committed).offset());
            }
            if (committed != null) {
                Optional<Topic> named =
                        known(own).or(() -> known(atOpening)).flatMap(topic -> namedBy(committed, topic.clusterId()));
                if (named.isPresent() && !named.equals(known(own))) {
                    own = completedFuture(named);
                    afterFetch = null;
                }
            }
        }

        private Optional<Topic> namedBy(OffsetAndMetadata committed, String clusterId) {
            return Optional.ofNullable(entryIn(committed))
                    .map(entry -> new Topic(clusterId, entry.intValue()))
                    .filter(topic ->
                            Long.valueOf(entryOf(topic, committed.offset())).equals(entryIn(committed)));
        }

        private static @Nullable Long entryIn(OffsetAndMetadata committed) {
            return CommittedTime.decode(committed.metadata()).saved().find(NAME);
        }

        private long entryOf(Topic topic, long offset) {
            long place = hash(topic.clusterId() + " " + partition + "@" + offset);
            return (place << Integer.SIZE) | Integer.toUnsignedLong(topic.idHash());
        }

        void fetched(long offset) {
            if (offset == 0) {
                begin();
            } else if (afterFetch == null) {
                afterFetch = lookUp();
            }
        }

        void begin() {
            own = lookUp();
            afterFetch = own;
        }

        /** Repeats a failed lookup at once: the later it succeeds, the less it says about the position. */
        void check() {
            if (own.isCompletedExceptionally()) {
                begin();
            } else if (afterFetch != null && afterFetch.isCompletedExceptionally()) {
                afterFetch = lookUp();
            }
            if (afterFetch != null && differ(known(own), known(afterFetch))) {
                throw refusal("the task's position");
            }
        }

        private static boolean differ(Optional<Topic> one, Optional<Topic> other) {
            return one.isPresent() && other.isPresent() && !one.equals(other);
        }

        void save(long offset, OffsetValues saved) {
            Optional<Topic> topic = known(own);
            lacksEntry = offset > 0 && topic.isEmpty();
            if (offset > 0 && topic.isPresent()) {
                saved.put(NAME, entryOf(topic.get(), offset));
            }
        }

        private StreamsException refusal(String position) {
            return new StreamsException("topic " + partition.topic() + " was deleted and recreated, and " + position
                    + " in partition " + partition.partition() + " continues that of the deleted topic, so the first"
                    + " records of the new one would be skipped. To process them, stop all instances and run:"
                    + " streamwright reset --to-earliest. To keep the state instead, choose the offsets of that topic"
                    + " with kafka-consumer-groups.sh --reset-offsets");
        }
    }
}
