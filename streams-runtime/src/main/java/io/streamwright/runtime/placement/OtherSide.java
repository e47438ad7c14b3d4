package io.streamwright.runtime.placement;

import com.google.common.collect.Multimaps;
import io.streamwright.runtime.placement.JoinPartner.Verdict;
import io.streamwright.task.input.InputQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides whether any other input of a table's join follows a {@link KeyRule}.
 *
 * <p>An input with many keys soon {@linkplain JoinPartner shows} that. One with few keys does if its newest records have a key of a {@link
 * Suspect} in the proper partition, and not in the suspect's.
 *
 * <p>Confined to the task's thread.
 */
final class OtherSide {
    private static final int MAX_RECORDS = 1_000;

    final RepeatedRead<Boolean> read;

    private final List<TopicPartition> inputs = new ArrayList<>();
    private final List<JoinPartner> partners = new ArrayList<>();
    private boolean isKnownToFollow;

    /** @param queues the inputs that others write; none if the application places the other side itself */
    OtherSide(List<InputQueue> queues, KeyRule rule, PartitionReader.Pool pool) {
        this.read = new RepeatedRead<>(pool);
        this.isKnownToFollow = queues.isEmpty();
        for (InputQueue queue : queues) {
            var partner = new JoinPartner(rule, queue.partition().partition());
            queue.watch(partner::observe);
            partners.add(partner);
            inputs.add(queue.partition());
        }
    }

    Verdict verdict() {
        Verdict best = isKnownToFollow ? Verdict.FOLLOWS : Verdict.DIFFERS;
        for (int index = 0; index < partners.size() && best != Verdict.FOLLOWS; index++) {
            Verdict own = partners.get(index).verdict();
            best = own == Verdict.DIFFERS ? best : own;
        }
        return best;
    }

    /** Looks for the keys of the suspects now and then, while the verdict is open. */
    void lookFor(Collection<Suspect> suspects, long nowMs) {
        if (suspects.isEmpty() || verdict() != Verdict.OPEN) {
            read.cancel();
        } else {
            isKnownToFollow =
                    read.poll(nowMs, () -> reading(List.copyOf(suspects))).orElse(false);
        }
    }

    private Function<PartitionReader, Boolean> reading(List<Suspect> suspects) {
        return reader -> inputs.stream().anyMatch(input -> {
            List<Suspect> absent = missingIn(input, suspects, reader);
            return Multimaps.index(absent, Suspect::proper).asMap().entrySet().stream()
                    .anyMatch(sought ->
                            missingIn(new TopicPartition(input.topic(), sought.getKey()), sought.getValue(), reader)
                                            .size()
                                    < sought.getValue().size());
        });
    }

    private static List<Suspect> missingIn(
            TopicPartition partition, Collection<Suspect> sought, PartitionReader reader) {
        return new RowSearch(partition, reader.endOf(partition) - MAX_RECORDS, List.copyOf(sought))
                .continueIn(reader)
                .missing();
    }
}
