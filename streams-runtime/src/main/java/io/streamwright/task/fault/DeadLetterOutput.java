package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.loop.Clock;
import io.streamwright.task.output.Output;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Writes dead letters into a task's transaction. One of the built-in format gets the longest {@link DeadLetterForm} that its
 * topic accepts; any other stays as its handler made it.
 *
 * <p>Confined to the task's thread.
 */
public final class DeadLetterOutput {
    private static final int MAX_KEY_TEXT_BYTES = 200;

    private final Output output;
    private final Clock clock;
    private final String applicationId;
    private final RunHistory history;
    private final CompletableFuture<Optional<String>> clusterId;
    private final Map<TopicPartition, CompletableFuture<Uuid>> topicIds;

    /** The topics that have rejected a null key. Without DESCRIBE_CONFIGS, each rejection costs aborts. */
    private final Set<String> keyedTopics = new HashSet<>();

    private SkipImpact impact = SkipImpact.NONE;

    /** Creates an instance for processors outside a task, which name no application. */
    public DeadLetterOutput(Output output, Clock clock) {
        this(
                output,
                clock,
                "",
                new RunHistory(0, 0, () -> ""),
                CompletableFuture.completedFuture(Optional.empty()),
                Map.of());
    }

    /**
     * Creates an instance for a task.
     *
     * @param clusterId a lookup that is never awaited
     * @param topicIds such lookups for the task's inputs
     */
    public DeadLetterOutput(
            Output output,
            Clock clock,
            String applicationId,
            RunHistory history,
            CompletableFuture<Optional<String>> clusterId,
            Map<TopicPartition, CompletableFuture<Uuid>> topicIds) {
        this.output = output;
        this.clock = clock;
        this.applicationId = applicationId;
        this.history = history;
        this.clusterId = clusterId;
        this.topicIds = topicIds;
    }

    void assessWith(SkipImpact ofTask) {
        impact = ofTask;
    }

    /** Reports a skip, and returns its dead letters with the task's headers. */
    List<ProducerRecord<byte[], byte[]>> describe(Skip skip, DeadLetterFacts facts) {
        List<ProducerRecord<byte[], byte[]>> described = skip.deadLetters().stream()
                .map(deadLetter -> describe(deadLetter, skip.at(), facts))
                .toList();
        impact.skipped(
                skip.at(),
                facts,
                described.stream()
                        .filter(deadLetter ->
                                DeadLetterHeaders.areIn(deadLetter.headers().toArray()))
                        .map(ProducerRecord::topic)
                        .collect(Collectors.toSet()));
        return described;
    }

    /** Adds the task's headers to a dead letter of the built-in format. */
    ProducerRecord<byte[], byte[]> describe(
            ProducerRecord<byte[], byte[]> deadLetter, FaultContext at, DeadLetterFacts facts) {
        List<Header> all = withoutMarks(deadLetter.headers());
        List<Header> ofInput = withoutMarks(at.headers());
        int inherited = Collections.indexOfSubList(all, ofInput) == 0 ? ofInput.size() : 0;
        // The dead letter of a late record has a message, but no exception.
        if (all.stream()
                .skip(inherited)
                .map(Header::key)
                .noneMatch(Set.of(DeadLetterHeaders.EXCEPTION, DeadLetterHeaders.MESSAGE)::contains)) {
            return deadLetter;
        }
        Headers headers = new RecordHeaders(all);
        add(headers, DeadLetterHeaders.OPERATOR, at.processorNodeId());
        add(headers, DeadLetterHeaders.FAILED, facts.isDerived() ? "derived" : "input");
        add(headers, DeadLetterHeaders.EFFECTS, facts.hasEffects() ? "kept" : "none");
        add(headers, DeadLetterHeaders.APPLICATION, applicationId);
        Object key = facts.key() != null ? facts.key() : deadLetter.key();
        if (key != null) {
            headers.add(DeadLetterHeaders.KEY, DeadLetterForm.cut(textOf(key).getBytes(UTF_8), MAX_KEY_TEXT_BYTES));
        }
        resultOf(clusterId).flatMap(id -> id).ifPresent(id -> add(headers, DeadLetterHeaders.CLUSTER, id));
        Optional.ofNullable(at.source())
                .map(topicIds::get)
                .flatMap(DeadLetterOutput::resultOf)
                .filter(SubstituteId::isLasting)
                .ifPresent(id -> add(headers, DeadLetterHeaders.TOPIC_ID, id));
        if (history.ledgerOffset() != 0) {
            add(headers, DeadLetterHeaders.HISTORY, history.ledgerOffset());
        }
        add(headers, DeadLetterHeaders.DEPLOYMENT_OFFSET, history.deploymentOffset());
        String deploymentId = history.deploymentId().get();
        if (!deploymentId.isEmpty()) {
            add(headers, DeadLetterHeaders.DEPLOYMENT, deploymentId);
        }
        impact.describe(at, facts, headers);
        addHolder(headers, deadLetter, at);
        if (ofInput.stream().anyMatch(DeadLetterHeaders::isReserved)) {
            add(headers, DeadLetterHeaders.INHERITED, inherited);
        }
        return new ProducerRecord<>(
                deadLetter.topic(),
                deadLetter.partition(),
                deadLetter.timestamp(),
                deadLetter.key(),
                deadLetter.value(),
                headers);
    }

    private static <T> Optional<T> resultOf(CompletableFuture<T> lookup) {
        return lookup.isDone() && !lookup.isCompletedExceptionally() ? Optional.of(lookup.join()) : Optional.empty();
    }

    private static List<Header> withoutMarks(Headers headers) {
        return List.of(new RecordHeaders(headers.toArray())
                .remove(DeadLetterHeaders.REPLAY_MARK)
                .remove(HeldRecord.MARK)
                .toArray());
    }

    private void addHolder(Headers headers, ProducerRecord<byte[], byte[]> deadLetter, FaultContext at) {
        HeldRecord held = at.isDerived()
                ? HeldRecord.markedIn(deadLetter.headers().toArray()).orElse(null)
                : null;
        if (held != null) {
            TopicPartition source = held.source() != null
                    ? held.source()
                    : topicIds.keySet().iterator().next();
            add(
                    headers,
                    DeadLetterHeaders.HELD,
                    new HeldRecord(held.store(), held.id(), source, held.offset()).toText());
        }
    }

    private static void add(Headers headers, String name, Object value) {
        headers.add(name, value.toString().getBytes(UTF_8));
    }

    private static String textOf(Object key) {
        if (key instanceof byte[] bytes) {
            String text = new String(bytes, UTF_8);
            return Utf8.isWellFormed(bytes) && CharMatcher.javaIsoControl().matchesNoneOf(text)
                    ? text
                    : "0x" + HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, MAX_KEY_TEXT_BYTES));
        }
        try {
            return requireNonNull(key.toString());
        } catch (RuntimeException | StackOverflowError unprintable) {
            return key.getClass().getName();
        }
    }

    /** Returns the reason for a rejection, or null if the dead letter was written. */
    @Nullable
    KafkaException send(ProducerRecord<byte[], byte[]> deadLetter, long defaultTimestamp) {
        long timestamp = requireNonNullElse(deadLetter.timestamp(), Math.max(0, defaultTimestamp));
        KafkaException refusal = sendAt(deadLetter, timestamp, timestamp);
        // A dead letter inherits its record's timestamp, which may be the very reason for it.
        return refusal instanceof InvalidTimestampException ? sendAt(deadLetter, timestamp, clock.nowMs()) : refusal;
    }

    private @Nullable KafkaException sendAt(ProducerRecord<byte[], byte[]> deadLetter, long inherited, long timestamp) {
        Headers headers = new RecordHeaders(deadLetter.headers().toArray());
        boolean isBuiltIn = !applicationId.isEmpty()
                && new DeadLetterHeaders(headers.toArray())
                        .text(DeadLetterHeaders.APPLICATION)
                        .equals(applicationId);
        if (isBuiltIn) {
            add(headers, DeadLetterHeaders.TIMESTAMP, inherited);
            add(headers, DeadLetterHeaders.TIME, clock.nowMs());
        }
        var whole = new LogRecord(-1, timestamp, deadLetter.key(), deadLetter.value(), headers.toArray());
        if (!isBuiltIn) {
            return append(deadLetter, whole);
        }
        KafkaException refusal = null;
        for (DeadLetterForm form : DeadLetterForm.values()) {
            if (!form.appliesTo(whole)) {
                continue;
            }
            refusal = appendKeyed(deadLetter, form.of(whole));
            if (!(refusal instanceof RecordTooLargeException)) {
                break;
            }
        }
        return refusal;
    }

    private @Nullable KafkaException appendKeyed(ProducerRecord<byte[], byte[]> destination, LogRecord record) {
        if (record.key() != null || !keyedTopics.contains(destination.topic())) {
            KafkaException refusal = append(destination, record);
            if (record.key() != null || !(refusal instanceof InvalidRecordException)) {
                return refusal;
            }
            keyedTopics.add(destination.topic());
        }
        Headers headers = new RecordHeaders(record.headers());
        add(headers, DeadLetterHeaders.NULL_KEY, true);
        byte[] key = new DeadLetterHeaders(record.headers()).position().getBytes(UTF_8);
        return append(destination, new LogRecord(-1, record.timestamp(), key, record.value(), headers.toArray()));
    }

    private @Nullable KafkaException append(ProducerRecord<byte[], byte[]> destination, LogRecord record) {
        return output.topic(destination.topic())
                .send(destination.partition(), record.timestamp(), record.key(), record.value(), record.headers());
    }
}
