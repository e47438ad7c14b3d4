package io.streamwright.log.embedded;

import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.TransactionListing;
import io.streamwright.log.WriterOptions;
import io.streamwright.log.embedded.read.PublishedTopics;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Serves committers on the embedded log. Thread-safe. */
record EmbeddedGroupCommit(EmbeddedLogClient client, PublishedTopics topics) implements GroupCommitSupport {
    @Override
    public Writer openSharedWriter(WriterOptions options) {
        return client.openWriter(options);
    }

    @Override
    public RecordCheck recordCheck(TopicPartition partition) {
        var unused = topics.view(partition); // throws if it does not exist
        RecordLimit limit = RecordLimit.of(topics.existing(partition.topic()).spec());
        return (timestamp, key, value, headers) -> {
            long unusedBytes = limit.checkedSize(partition, timestamp, key, value, headers);
        };
    }

    /** An id without an open transaction needs no fence, because the group has fenced its former member. */
    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        for (TransactionListing last : client.topics().transactions()) {
            if (last.startTimeMs().isPresent() && transactionalIds.contains(last.transactionalId())) {
                client.openWriter(new WriterOptions(
                                last.transactionalId(), transactionTimeout, EmbeddedLog.REPLY_TIMEOUT))
                        .close();
            }
        }
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return Set.of();
    }
}
