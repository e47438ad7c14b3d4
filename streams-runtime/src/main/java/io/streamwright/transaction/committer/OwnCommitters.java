package io.streamwright.transaction.committer;

import io.streamwright.log.client.GroupCommitSupport.RecordCheck;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Loops;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Gives each task an {@link OwnCommitter}, for as long as it is open. Thread-safe. */
public final class OwnCommitters implements Committers {
    private final CommitterResources resources;
    private final Loops loops;
    private final BufferBudget budget;
    private final Set<OwnCommitter> open = ConcurrentHashMap.newKeySet();

    /** Never starts, because no transaction is shared. */
    private final Gathering gathering = new Gathering(this, () -> {});

    public OwnCommitters(CommitterResources resources, Loops loops) {
        this.resources = resources;
        this.loops = loops;
        this.budget = resources.settings().newBudget();
    }

    @Override
    public TaskWriter writerFor(TaskId task, WriterLoad load) {
        String id = resources.settings().ownId(task);
        Function<TopicPartition, RecordCheck> checks = resources.support().recordChecks(id);
        var committer = new OwnCommitter(task, load, resources, budget.appendCost, loops, open::remove);
        open.add(committer);
        return new BufferingWriter<>(
                task,
                resources.membership().memberSince(),
                id,
                resources.settings().transactionTimeout(),
                committer,
                () -> new RecordBuffer(task, budget, checks));
    }

    @Override
    public void renewProducers() {
        open.forEach(OwnCommitter::renewProducer);
    }

    @Override
    public Gathering.Attendee attend(Runnable wake) {
        return gathering.attend(wake);
    }

    @Override
    public Set<String> transactionalIds(List<TaskId> tasks) {
        return tasks.stream().map(resources.settings()::ownId).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Optional<String> exclusiveId(TaskId task) {
        return Optional.of(resources.settings().ownId(task));
    }

    /** A task does not continue before its committer has ended the transaction that it left. */
    @Override
    public boolean mayHoldBackOutput() {
        return false;
    }
}
