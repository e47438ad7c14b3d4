package io.streamwright.savepoint;

import com.google.common.collect.Maps;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Repair;
import io.streamwright.change.correct.SparedKeys;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Event;
import io.streamwright.control.RepairMark;
import io.streamwright.control.Rewind;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Clock;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.InputTopicIds;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.PendingGaps;
import io.streamwright.task.sink.FormerTopic;
import io.streamwright.task.sink.Mirrors;
import io.streamwright.task.time.MovedTimes;
import io.streamwright.topology.SinkDefinition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes a savepoint to a log.
 *
 * <p>It is a {@link Repair}. Inputs grow last, because only that cannot be undone by another restore.
 */
record Restore(
        Path directory,
        Manifest manifest,
        RestorePlan plan,
        ApplicationLog target,
        RestoredTopics created,
        RestoredOutputs outputs,
        Consumer<String> progress) {
    private static final long TRANSACTION_BYTES = 8 << 20;
    private static final int RECORD_OVERHEAD_BYTES = 64;
    private static final int RECORDS_PER_REPORT = 1_000_000;

    /**
     * Makes the changes.
     *
     * @param first the writer that was opened before the checks
     * @param beforeGrowth throws if the inputs must no longer grow
     */
    void run(TransactionalWriter first, GroupMembership membership, RepairMark.Command command, Runnable beforeGrowth) {
        LogAdmin topics = target.log().topics();
        Repair repair = plan.repair;
        Rewind rewind = command == RepairMark.Command.RESCALE ? Rewind.NOTHING : plan.rewind();
        Map<TopicPartition, OffsetAndMetadata> offsets =
                new HashMap<>(Maps.transformValues(plan.inputOffsets, OffsetAndMetadata::new));
        SparedKeys spared = SparedKeys.in(plan.inventory.offsets().values());
        Map<TopicPartition, OffsetAndMetadata> present =
                Maps.transformValues(plan.inventory.inputOffsetsWithoutTime(), spared::putInto);
        created.tryIntermediateTopics();
        repair.tryOffsets(first, membership, offsets.keySet());

        created.inputs.forEach(topics::create);
        Entry.Corrections corrections =
                outputs.write((notes, count, partition) -> copyOrAbort(notes, count, partition, first));
        repair.begin(
                first,
                membership,
                new RepairMark(command, manifest.createdMs()),
                plan.inputs,
                present.isEmpty() ? offsets : present,
                plan.newNames.values(),
                corrections);
        if (repair.hasHistory()
                && command == RepairMark.Command.RESCALE
                && plan.inventory.mark().isEmpty()) {
            plan.inputs.history().append(first, new Event.Savepoint(manifest.createdMs(), Optional.empty()));
        }
        try (TransactionalWriter writer = repair.commitMark(first)) {
            repair.delete(writer, membership, plan.deletedTopics);
            for (TopicSpec topic : created.internal) {
                if (!repair.creation().create(topic)) { // a client's request has created it, with the brokers' defaults
                    topics.delete(topic.name());
                    topics.create(topic);
                }
            }
            manifest.topics().forEach(topic -> restore(topic, writer, offsets));
            plan.retained.writeFormerRows(
                    (rows, count, partition) -> copy(rows, count, partition, LogRecord::headers, writer));
            plan.repeatedInputs.forEach(input -> repeatUnread(input, writer));
            plan.shadow.mark(repair.creation(), plan.movedInputs, writer);
            beforeGrowth.run();
            plan.grownTopics.forEach(topics::growTo);

            repair.finish(
                    writer,
                    membership,
                    rewind,
                    outputs.addTo(deployment()),
                    Maps.transformValues(offsets, spared::putInto));
        }
    }

    /** The restore goes on with the same writer if these records are refused. */
    private long copyOrAbort(
            Consumer<Consumer<LogRecord>> records, long count, TopicPartition partition, TransactionalWriter writer) {
        try {
            return copy(records, count, partition, LogRecord::headers, writer);
        } catch (KafkaException failure) {
            if (RestoredOutputs.isRefusal(failure)) {
                writer.abort().join();
            }
            throw failure;
        }
    }

    private Deployment deployment() {
        long nowMs = Clock.system().nowMs();
        Deployment stores = Deployment.EMPTY.withState(manifest.state()
                .withEach(store -> FormerInputs.restored(store, plan.replacedInputs, nowMs))
                .copied(plan::newName));
        return manifest.recorded().isComplete() && plan.shadow.copies.isEmpty()
                ? stores.withTopics(plan.shadow.asWritten(manifest.recorded().renamed(plan.newNames)))
                : stores;
    }

    private void repeatUnread(SavedTopic input, TransactionalWriter writer) {
        for (int number = 0; number < input.partitions().size(); number++) {
            SavedTopic.Partition saved = input.partitions().get(number);
            var partition = new TopicPartition(plan.newName(input.name()), number);
            copy(
                    visitor -> input.forEachUnread(target.log(), partition.partition(), visitor),
                    saved.endOffset() - saved.committed().offset(),
                    partition,
                    LogRecord::headers,
                    writer);
        }
    }

    private void restore(SavedTopic topic, TransactionalWriter writer, Map<TopicPartition, OffsetAndMetadata> offsets) {
        boolean isOfSink = topic.isOfSink();
        boolean isKept = plan.keptTopics.contains(topic.name());
        for (int number = 0; number < topic.partitions().size(); number++) {
            SavedTopic.Partition saved = topic.partitions().get(number);
            var partition = new TopicPartition(plan.newName(topic.name()), number);
            long copiedBelow = copy(
                    visitor -> saved.file().forEach(directory, visitor),
                    saved.file().records(),
                    partition,
                    isOfSink ? FormerTopic::headersOfCopy : LogRecord::headers,
                    writer);
            if (isKept) {
                offsets.put(partition, saved.committed());
            } else if (topic.role() != Role.CHANGELOG) {
                String metadata = isOfSink
                        ? metadataOfSink(
                                FormerTopic.afterRestore(topic.id(), saved.committed(), saved.endOffset(), copiedBelow))
                        : adapted(saved.committed().metadata(), new TopicPartition(topic.name(), number));
                offsets.put(partition, new OffsetAndMetadata(plan.inputOffsets.getOrDefault(partition, 0L), metadata));
            }
        }
        if (topic.role() != Role.INPUT && !isKept) {
            progress.accept("wrote " + topic.describeRecords() + " to " + plan.newName(topic.name()));
        }
    }

    /** Returns the offset behind the last record. */
    private long copy(
            Consumer<Consumer<LogRecord>> records,
            long maxCount,
            TopicPartition partition,
            Function<LogRecord, Header[]> headers,
            TransactionalWriter writer) {
        if (maxCount <= 0) {
            return 0;
        }
        var openBytes = new AtomicLong();
        var count = new AtomicLong();
        writer.begin();
        records.accept(record -> {
            if (openBytes.get() >= TRANSACTION_BYTES) {
                ApplicationLog.commit(writer);
                writer.begin();
                openBytes.set(0);
            }
            writer.append(partition, record.timestamp(), record.key(), record.value(), headers.apply(record));
            openBytes.addAndGet(sizeOf(record));
            if (count.incrementAndGet() % RECORDS_PER_REPORT == 0) {
                progress.accept("writing " + partition + ": record " + count + " of " + maxCount);
            }
        });
        return ApplicationLog.commit(writer).nextOffsets().getOrDefault(partition, 0L);
    }

    static long sizeOf(LogRecord record) {
        long bytes = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static String metadataOfSink(List<FormerTopic> former) {
        var saved = new OffsetValues();
        FormerTopic.save(former, saved);
        return new CommittedTime(CommittedTime.UNKNOWN, Map.of(), saved).encode();
    }

    private String adapted(String metadata, TopicPartition input) {
        CommittedTime time = CommittedTime.decode(metadata);
        if (time.saved().equals(CommittedTime.NONE.saved())) {
            return metadata;
        }
        MovedTimes.adapt(time.saved(), input.topic(), plan.newNames);
        if (plan.replacedInputs.contains(input.topic())) {
            InputTopicIds.removeFrom(time.saved());
        }
        if (plan.shadow.startsOver()) { // the original checks its own gaps, and they make no difference between the two
            PendingGaps.removeFrom(time.saved(), input);
        }
        // A mirror may be ahead of the savepoint, and rows may have been edited.
        plan.newNames
                .keySet()
                .forEach(topic -> SinkDefinition.readerOf(manifest.applicationId(), topic)
                        .ifPresent(sink -> Mirrors.requestRefill(time.saved(), sink)));
        return time.encode();
    }
}
