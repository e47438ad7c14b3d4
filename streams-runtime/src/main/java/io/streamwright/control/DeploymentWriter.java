package io.streamwright.control;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionApi;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Changes the deployment record for an instance.
 *
 * <p><b>Rule: fence, read the image, commit.</b> All instances use one transactional id. Opening it aborts a transaction that a crashed
 * instance left open, and a commit fails if another instance has opened it since. An image from before the fencing may be stale.
 * Commands have another id, so that neither side fences the other.
 *
 * <p>Each method throws a {@link TimeoutException} if it may succeed when repeated, for example after another instance fenced it.
 */
public record DeploymentWriter(DeploymentTopic topic, Clock clock) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Changes the record as it is after fencing, so that no other instance's change is lost. */
    public void update(UnaryOperator<Deployment> change) {
        commit(() -> {
            Deployment present = topic.read().deployment();
            return present.changesTo(change.apply(present));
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
     * Writes a change that was decided before fencing. If it or a change since concerns the fill or the corrections, the record must be as it was then, since tasks
     * may already follow another instance's decision.
     */
    public void replace(Deployment before, Deployment after) {
        commit(() -> {
            boolean concernsTasks = differForTasks(before, after);
            boolean mayBeStale = concernsTasks && topic.hasOpenTransaction();
            Deployment present = topic.read().deployment();
            if (mayBeStale
                    || differForTasks(before, present)
                    || (concernsTasks && !present.stores().equals(before.stores()))) {

                throw new TimeoutException("another instance or a command is changing topic " + topic.name());
            }
            return before.changesTo(after);
        });
    }

    private static boolean differForTasks(Deployment one, Deployment other) {
        return !one.fill().equals(other.fill()) || !one.corrections().equals(other.corrections());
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
        afterFencing(writer -> {});
    }

    private void commit(Supplier<List<Entry>> decision) {
        afterFencing(writer -> {
            List<Entry> entries = decision.get();
            writer.begin();
            topic.append(writer, entries, clock);
            writer.commit().join();
        });
    }

    private void afterFencing(Consumer<TransactionalWriter> work) {
        var options = new WriterOptions(topic.name(), TIMEOUT, TIMEOUT);
        try (TransactionalWriter writer = topic.log().openWriter(options, Set.of(topic.name()), Optional.empty())) {
            work.accept(writer);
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
}
