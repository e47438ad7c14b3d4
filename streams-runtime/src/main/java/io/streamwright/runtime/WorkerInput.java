package io.streamwright.runtime;

import io.streamwright.log.LogReader;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.task.input.TaskInput;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Lets tasks seek and query lag on their worker thread's consumer. Used only on that thread. */
record WorkerInput(LogReader reader, PartitionLookups lookups) implements TaskInput {
    @Override
    public void seek(TopicPartition partition, long offset) {
        reader.seek(partition, offset);
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        return reader.lag(partition);
    }
}
