package io.streamwright.change.replay;

import com.google.common.hash.HashCode;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.InputQueue;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.TopicRef;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the replayed records that an operator drops as late. On the way to such an operator, a record of a repartition topic has the id of its
 * replay in a header, which processors do not see.
 *
 * <p>Confined to the task's thread.
 */
final class LateReplays {
    private static final Logger LOG = LoggerFactory.getLogger(LateReplays.class);

    /** The name is stored. */
    private static final String HEADER = "__streamwright.replayed";

    private final ReplayFeed feed;
    private final TaskAccess task;
    private boolean marksRecords;
    private @Nullable HashCode running;

    LateReplays(ReplayFeed feed, TaskAccess task) {
        this.feed = feed;
        this.task = task;
    }

    /** Follows the replays of earlier tasks, if there can be any. */
    void connect() {
        if (hasDeadLetters()
                && task.definition().subTopology().sources().stream()
                        .anyMatch(source -> source.topics().stream().anyMatch(TopicRef::internal)
                                && feed.updates().reachesTimedStore(source.name()))) {
            task.wrapDelivery(plain ->
                    (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> {
                        Header mark = raw.headers().length == 0
                                ? null
                                : record.headers().lastHeader(HEADER);
                        if (mark == null) {
                            plain.deliver(queue, raw, record);
                        } else {
                            record.headers().remove(HEADER);
                            follow(HashCode.fromBytes(mark.value()), () -> plain.deliver(queue, raw, record));
                        }
                    });
        }
    }

    private boolean hasDeadLetters() {
        return task.context().environment().configs().get(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG)
                != null;
    }

    private void follow(HashCode replay, Runnable work) {
        if (running != null) { // it has failed here too, and this is its next replay
            work.run();
        } else if (isLate(replay, work)) {
            KafkaException refusal = task.output()
                    .topic(feed.topic.name())
                    .send(
                            0,
                            task.context().clock().nowMs(),
                            replay.asBytes(),
                            ReplayTopic.encode(ReplayState.LATE),
                            LogRecord.NO_HEADERS);
            if (refusal != null) {
                LOG.warn("a replayed record was late, which cannot be noted in topic {}", feed.topic.name(), refusal);
            }
        }
    }

    /** Runs the work of a replay in this task, and returns whether an operator has dropped its record. */
    boolean isLate(HashCode replay, Runnable work) {
        if (!marksRecords && hasDeadLetters()) {
            marksRecords = true;
            task.definition().subTopology().sinks().stream()
                    .map(SinkNode::name)
                    .filter(feed.updates()::reachesTimedStore)
                    .forEach(sink -> task.nodes().intercept(sink, (record, process) -> process.accept(marked(record))));
        }
        long before = task.context().drops().late();
        running = replay;
        try {
            work.run();
        } finally {
            running = null;
        }
        return task.context().drops().late() > before;
    }

    private Record<@Nullable Object, @Nullable Object> marked(Record<@Nullable Object, @Nullable Object> record) {
        return running == null
                ? record
                : record.withHeaders(new RecordHeaders(record.headerArray()).add(HEADER, running.asBytes()));
    }
}
