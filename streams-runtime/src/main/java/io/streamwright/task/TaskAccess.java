package io.streamwright.task;

import io.streamwright.log.LogRecord;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.TableWrites;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.Restriction;
import io.streamwright.task.output.Output;
import java.util.Collection;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * What a {@link WorkSource} from outside the core may use of a task.
 *
 * <p>Confined to the task's thread, except for {@link #post}.
 */
public interface TaskAccess {
    TaskDefinition definition();

    TaskContext context();

    Collection<InputQueue> queues();

    NodeCalls nodes();

    TableWrites tables();

    Output output();

    /** Returns whether the orders that the task has applied hold something back. */
    boolean holds(Hold hold);

    /** Runs an action on the task's thread, between its turns. Thread-safe. */
    void post(Runnable action);

    /** Adds a source for the rest of the task's life. An exclusive one must be added before the task opens. */
    void addSource(WorkSource source);

    void addKeeper(OffsetKeeper keeper);

    /** Confines the task to some inputs. Call it at most once, before the task opens. */
    void restrict(Restriction restriction);

    /** Keeps the task from all processing in each turn at whose start a condition holds. Call it at most once. */
    void holdWhile(BooleanSupplier condition);

    /** Puts something around the processing of each record. */
    void wrapDelivery(UnaryOperator<Delivery> wrapper);

    /** Keeps some input records from advancing the task's times. */
    void exemptFromTime(BiPredicate<TopicPartition, LogRecord> records);

    /** Processes the peeked record of a queue that is not the task's, as a source's unit. It moves no offset and no time. */
    void processExtra(InputQueue queue);

    /** Forwards every update of a table, also those that processors have written. */
    void flushCaches();
}
