package io.streamwright.task.graph;

import io.streamwright.log.FetchedRecords;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputRecord;
import io.streamwright.task.input.InputSource;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.output.NoOutput;
import io.streamwright.topology.SubTopology;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes records through the source and the processor that maintain a store, outside of any transaction. It feeds global
 * stores, and restores the stores whose changelog is a source topic.
 *
 * <p>Owner: the thread that owns the store.
 */
public final class StoreFeed {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFeed.class);
    private static final long NO_DEADLINE = Long.MAX_VALUE;

    private final TaskContext context;
    private final RecordFaults faults;
    private final ProcessorGraph graph;
    private final InputSource source;
    private final Map<TopicPartition, InputQueue> queues = new LinkedHashMap<>();
    private boolean open;
    private long records;

    /**
     * Builds the source and processor nodes that maintain a store. The processor instance is created later, by {@link
     * #open()}.
     *
     * @param part a sub-topology that contains only the source and the processor
     * @param handlers the exception handlers, whose dead letters are discarded
     * @param defaultExtractor used if the source has no timestamp extractor
     */
    public StoreFeed(
            SubTopology part, TaskContext context, RecordHandlers handlers, TimestampExtractor defaultExtractor) {
        this.context = context;
        NoOutput output = new NoOutput(part.id());
        this.faults = new RecordFaults(
                handlers.withoutDeadLetters(), output, context.environment().clock());
        this.graph = new ProcessorGraph(part, context, output, faults, defaultExtractor);
        this.source = graph.source(part.nodes().get(0).name());
    }

    public RecordFaults faults() {
        return faults;
    }

    /** Returns how many records were processed, those that were repeated included. */
    public long records() {
        return records;
    }

    /** Restores a batch. The timestamp extractor sees the same partition times as when the records were processed. */
    public void processAll(FetchedRecords fetched) {
        InputQueue queue = queue(fetched.partition());
        queue.reset(fetched.nextOffset(), context.stores().partitionTime(fetched.partition()));
        try {
            process(fetched, Integer.MAX_VALUE, NO_DEADLINE);
            graph.emitPending(); // frees the table's cache; there are no children to receive the updates
            faults.check();
        } catch (Throwable e) {
            closeAfter(e);
            throw e;
        }
        context.stores().notePartitionTime(fetched.partition(), queue.partitionTime());
    }

    private InputQueue queue(TopicPartition partition) {
        return queues.computeIfAbsent(partition, any -> {
            InputQueue queue = new InputQueue(partition, source);
            queue.reset(0, TaskTime.UNKNOWN);
            return queue;
        });
    }

    private void closeAfter(Throwable failure) {
        try {
            close();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Creates and initializes the processor, unless it is running. */
    public void open() {
        if (!open) {
            open = true; // a processor whose init fails is closed too
            graph.init();
        }
    }

    /**
     * Processes the first records of a batch, at least one, and returns the offset to continue at.
     *
     * @param deadlineMs the monotonic time after which no further record is started
     */
    public long process(FetchedRecords fetched, int maxRecords, long deadlineMs) {
        open();
        InputQueue queue = queue(fetched.partition());
        queue.reset(fetched.nextOffset(), queue.partitionTime());
        queue.add(fetched, Long.MAX_VALUE);
        for (int count = 0; count < maxRecords && queue.peek() != null; count++) {
            process(queue);
            records++;
            if (deadlineMs != NO_DEADLINE && context.environment().monotonicMs() > deadlineMs) {
                break;
            }
        }
        return queue.consumedOffset();
    }

    private void process(InputQueue queue) {
        InputRecord next = queue.take();
        long timestamp = next.record().timestamp();
        context.cursor().enterRecord(queue.partition(), next.raw(), timestamp);
        context.time().advance(timestamp);
        source.process(next.record());
        faults.check();
        if (Thread.interrupted()) {
            LOG.warn("the processor of partition {} left the thread interrupted, which is cleared", queue.partition());
        }
    }

    /** Closes the processor, whose fields are not transactional. The next record gets a new one. */
    public void close() {
        faults.rewound();
        queues.clear();
        if (open) {
            open = false;
            graph.close();
        }
    }
}
