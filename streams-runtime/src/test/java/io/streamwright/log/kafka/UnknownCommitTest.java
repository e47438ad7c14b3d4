package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.apache.kafka.common.errors.WakeupException;
import org.junit.jupiter.api.Test;

/** A member has asked to commit offset 2, and then reads offset 1. */
final class UnknownCommitTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> READ = Map.of(INPUT, new OffsetAndMetadata(1));

    private final MockConsumer<String, String> consumer = new MockConsumer<>("earliest");
    private final AtomicInteger rebalances = new AtomicInteger();
    private final CurrentOffsets offsets = new CurrentOffsets(consumer, rebalances::incrementAndGet);

    UnknownCommitTest() {
        consumer.assign(List.of(INPUT));
        consumer.commitSync(READ);
        offsets.committing(Map.of(INPUT, new OffsetAndMetadata(2)), member("first"));
    }

    @Test
    void memberHasNotJoinedSince_asksForOneRebalance() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> offsets.confirm(Set.of(INPUT), READ, member("first")))
                    .isInstanceOf(UnstableOffsetCommitException.class);
        }

        assertThat(rebalances).hasValue(1);
    }

    /** A static member that has lost its id gets another one in the same generation, so no later one need come. */
    @Test
    void memberHasJoinedUnderAnotherId_itsCoordinatorConfirmsTheRead() {
        var confirmation = CompletableFuture.runAsync(
                () -> offsets.confirm(Set.of(INPUT), READ, member("second")), Thread::startVirtualThread);

        await().pollInSameThread().ignoreException(WakeupException.class).until(() -> {
            offsets.serve();
            return confirmation.isDone();
        });

        assertThat(confirmation).isCompleted();
        assertThat(rebalances).hasValue(0);
    }

    @SuppressWarnings("removal") // only a consumer has another way to make it
    private static ConsumerGroupMetadata member(String id) {
        return new ConsumerGroupMetadata("app", 7, id, Optional.of("instance"));
    }
}
