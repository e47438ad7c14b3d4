package io.streamwright.control.topic;

import com.google.common.collect.Sets;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionApi;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Changes the deployment record for an instance, or for a command that changes it beside the instances.
 *
 * <p><b>Rule: fence, read the image, commit.</b> All instances use one transactional id. Opening it aborts a transaction that a crashed
 * instance left open, and a commit fails if another instance has opened it since. An image from before the fencing may be stale.
 * Other commands have another id, so that neither side fences the other. A change includes the {@linkplain DeploymentImage#conversion conversion},
 * so its caller must know that no instance runs which cannot read that.
 *
 * <p>Each method throws a {@link TimeoutException} if it may succeed when repeated, for example after another instance fenced it.
 */
public record DeploymentWriter(DeploymentTopic topic, Clock clock) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Changes the record as it is after fencing, so that no other instance's change is lost. */
    public void update(UnaryOperator<Deployment> change) {
        commit(() -> {
            DeploymentImage image = readToChange();
            return afterConversion(image, image.deployment().changesTo(change.apply(image.deployment())));
        });
    }

    /** Like {@link #update}, but writes nothing if the change makes no difference. */
    public void updateIfNeeded(UnaryOperator<Deployment> change) {
        Deployment seen = readSettled();
        if (!change.apply(seen).equals(seen)) {
            update(change);
        }
    }

    /**
     * Writes a change that was decided before fencing. If it or a change since concerns the fill, the corrections or a mend, the record must be as it was then, since tasks
     * may already follow another instance's decision.
     */
    public void replace(Deployment before, Deployment after) {
        commit(() -> {
            boolean concernsTasks = differForTasks(before, after);
            boolean mayBeStale = concernsTasks && topic.hasOpenTransaction();
            DeploymentImage image = readToChange();
            Deployment present = image.deployment();
            if (mayBeStale
                    || differForTasks(before, present)
                    || (concernsTasks && !present.state().equals(before.state()))) {
                throw new TimeoutException("another instance or a command is changing topic " + topic.name());
            }
            return afterConversion(image, before.changesTo(after));
        });
    }

    /** A conversion writes every value. If a command's open transaction hid an earlier one, it would undo all changes since. */
    private DeploymentImage readToChange() {
        DeploymentImage image = topic.read();
        if (!image.awaitsConversion()) {
            return image;
        }
        if (topic.hasOpenTransaction()) {
            throw new TimeoutException("a command has an open transaction in topic " + topic.name());
        }
        return topic.read(); // one may have ended since
    }

    private static List<Entry> afterConversion(DeploymentImage image, List<Entry> changes) {
        return Stream.concat(image.conversion().stream(), changes.stream()).toList();
    }

    private static boolean differForTasks(Deployment one, Deployment other) {
        return !one.fill().equals(other.fill())
                || !one.corrections().equals(other.corrections())
                || !one.resends().equals(other.resends())
                || !one.mend().map(Entry.Mend::id).equals(other.mend().map(Entry.Mend::id));
    }

    /** Reads the record for a decision that nothing is to be done. An open transaction could hide that work, so it is {@linkplain #settle ended} first. */
    public Deployment readSettled() {
        settle();
        return topic.read().deployment();
    }

    /** Ends the last transaction of an instance if it is open, so that a change is not based on an outdated record. */
    public void settle() {
        if (topic.hasOpenTransaction()) {
            fence();
        }
    }

    /** Ends the last transaction of an instance, and waits until readers see its outcome. */
    public void fence() {
        var _ = afterFencing(Set.of(), _ -> true);
    }

    /**
     * Runs several transactions after one fencing. Each fails if anybody else has begun to change the record since.
     *
     * @param written the other topics that they write
     */
    public <T> T inSession(Set<String> written, Function<Session, T> work) {
        return afterFencing(written, writer -> work.apply(new Session(this, writer)));
    }

    private void commit(Supplier<List<Entry>> decision) {
        var _ = afterFencing(Set.of(), writer -> commit(writer, decision.get(), _ -> {}));
    }

    private CommitResult commit(
            TransactionalWriter writer, List<Entry> entries, Consumer<TransactionalWriter> records) {
        writer.begin();
        records.accept(writer);
        topic.append(writer, entries, clock);
        return writer.commit().join();
    }

    private <T> T afterFencing(Set<String> written, Function<TransactionalWriter, T> work) {
        var options = new WriterOptions(topic.name(), TIMEOUT, TIMEOUT);
        try (TransactionalWriter writer =
                topic.log().openWriter(options, Sets.union(Set.of(topic.name()), written), Optional.empty())) {
            return work.apply(writer);
        } catch (CompletionException failure) {
            throw classified(Objects.requireNonNull(failure.getCause()));
        } catch (KafkaException failure) {
            throw classified(failure);
        }
    }

    private KafkaException classified(Throwable cause) {
        ErrorCategory category = ErrorClassifier.standard().classify(cause, TransactionApi.TRANSACTION);
        return category == ErrorCategory.INVALID_CONFIGURATION
                ? new InvalidConfigurationException(Causes.message(cause), cause)
                : new TimeoutException("cannot write topic " + topic.name() + ": " + cause, cause);
    }

    /** The transactions behind one fencing. Confined to one thread. */
    public static final class Session {
        private final DeploymentWriter owner;
        private final TransactionalWriter writer;
        private final DeploymentImage image;
        private Deployment recorded;

        private Session(DeploymentWriter owner, TransactionalWriter writer) {
            this.owner = owner;
            this.writer = writer;
            this.image = owner.topic.read();
            this.recorded = image.deployment();
        }

        /** Returns the image from before its first commit. */
        public DeploymentImage image() {
            return image;
        }

        /** Commits a change of the record together with other records. */
        public void commit(UnaryOperator<Deployment> change, Consumer<TransactionalWriter> records) {
            Deployment next = change.apply(recorded);
            var _ = owner.commit(writer, recorded.changesTo(next), records);
            recorded = next;
        }
    }
}
