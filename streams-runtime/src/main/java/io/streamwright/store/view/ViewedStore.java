package io.streamwright.store.view;

import io.streamwright.processor.StateStore;
import io.streamwright.store.committed.CommittedStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * A queryable store of a task.
 *
 * @param changelog the partition that the store is restored from; empty if logging is disabled
 * @param serdeTopic the topic name that the serdes get
 * @param transactional the entries with the uncommitted writes; confined to the task's thread
 * @param pending gives the writes that may be undecided, newest first; called by any thread
 * @param typed wraps serialized entries in the store's type and serdes; called by any thread
 */
public record ViewedStore(
        String name,
        Optional<TopicPartition> changelog,
        String serdeTopic,
        CommittedStore committed,
        StoreBytes transactional,
        Supplier<List<PendingWrites>> pending,
        Function<StoreBytes, StateStore> typed) {}
