package io.streamwright.replay;

import static java.util.Objects.requireNonNull;
import static org.apache.kafka.common.acl.AclOperation.READ;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.HashCode;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.reset.stopped.History;
import io.streamwright.reset.stopped.Origin;
import io.streamwright.reset.stopped.Preflight;
import io.streamwright.reset.stopped.ReplayLedger;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.LedgerTopic;
import io.streamwright.runtime.deployment.RecordedIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Decides the status of the dead letters that a topic had when the scan was created. Later ones are ignored, or a replay into an
 * application that still fails would never end.
 *
 * <p>Confined to one thread.
 */
final class DeadLetterScan {
    private final StoppedApplication application;
    private final Map<TopicPartition, Long> ends;
    private final ReplayLedger ledger;
    private final History history;
    private final Map<String, String> topicIds = new HashMap<>();
    private final Map<String, String> recordedIds = new HashMap<>();
    private final SetMultimap<String, String> otherApplicationsBySource = HashMultimap.create();
    private final Set<Identity> replayed = new HashSet<>();

    /** Two dead letters that share an identity are about the same record. */
    interface Identity {}

    private record InInput(HashCode inputId) implements Identity {}

    /** An input id includes the timestamp, which depends on the extractor. */
    private record AtPosition(String topicId, int partition, long offset) implements Identity {}

    /** The offsets of an internal topic start over after each rewind. */
    private record InInternalTopic(HashCode inputId, long lastRewind) implements Identity {}

    DeadLetterScan(StoppedApplication application, String topic) {
        Set<TopicPartition> partitions = application.partitionsOf(Set.of(topic));
        if (partitions.isEmpty()) {
            throw new UnknownTopicOrPartitionException("topic " + topic + " does not exist; check the name");
        }
        this.application = application;
        this.ends = application.log().topics().stableOffsets(partitions);
        String ledgerTopic = LedgerTopic.of(application.id()).topic();
        var check = new Preflight(application, Set.of(), IllegalArgumentException::new);
        check.need(topic, READ);
        check.need(ledgerTopic, READ); // or replayed records would seem to wait
        check.conclude();
        this.ledger = new ReplayLedger(application.log(), application.id());
        this.history = ledger.history();
        for (ReplayLedger.Copy copy : ledger.copies()) {
            if (copy.origin().map(origin -> !history.isInternal(origin)).orElse(true)) {
                replayed.addAll(inInput(copy.inputId(), copy.origin()));
            }
            if (copy.origin()
                            .map(origin -> history.isInternal(origin) && !wasResetByAnotherTool(origin))
                            .orElse(true)
                    && !history.isUndone(copy.offset() + 1)) {
                replayed.add(new InInternalTopic(
                        copy.inputId(),
                        history.rewindBefore(copy.origin().map(Origin::history).orElse(0L))));
            }
        }
        // A copy that another application has added to a shared input reaches this one too.
        read(deadLetter -> deadLetter
                .source()
                .filter(source -> isOfOther(deadLetter))
                .ifPresent(source -> otherApplicationsBySource.put(source.topic(), deadLetter.application())));
        for (String other : Set.copyOf(otherApplicationsBySource.values())) {
            ReplayLedger.ofOther(application.log(), other).ifPresent(its -> {
                its.copies().forEach(copy -> replayed.addAll(inInput(copy.inputId(), copy.origin())));
            });
        }
    }

    ReplayLedger ledger() {
        return ledger;
    }

    /** Returns the other applications that have dead letters from a topic. */
    Set<String> otherApplications(String source) {
        return otherApplicationsBySource.get(source);
    }

    /** Visits each dead letter, with its input record if it is waiting. */
    void forEach(BiConsumer<DeadLetter, Optional<LogRecord>> visitor) {
        read(deadLetter -> {
            Status status = statusOf(deadLetter);
            Optional<LogRecord> input =
                    status == Status.WAITING ? deadLetter.input().or(() -> fetch(deadLetter)) : Optional.empty();
            visitor.accept(
                    deadLetter.with(status == Status.WAITING && input.isEmpty() ? Status.UNAVAILABLE : status), input);
        });
    }

    /** Returns a filter that accepts one waiting dead letter for each record, which can have failed in several branches. */
    Predicate<DeadLetter> firstOfEachRecord() {
        Set<Identity> seen = new HashSet<>();
        return deadLetter -> {
            List<Identity> identities = identitiesOf(deadLetter);
            return identities.stream().noneMatch(seen::contains) && seen.addAll(identities);
        };
    }

    private Status statusOf(DeadLetter deadLetter) {
        String failed = deadLetter.headers().text(DeadLetterHeaders.FAILED);
        if (isOfOther(deadLetter)) {
            return Status.OTHER_APPLICATION;
        }
        if (failed.equals("derived")) {
            return Status.DERIVED;
        }
        // Earlier releases wrote a failed result without key and value, but with the position of its last input.
        if (deadLetter.source().isEmpty()
                || (failed.isEmpty()
                        && deadLetter.record().key() == null
                        && deadLetter.record().value() == null)) {
            return Status.NO_SOURCE;
        }
        if (!deadLetter.headers().text(DeadLetterHeaders.ATTEMPT).isEmpty()) {
            return Status.NOT_SKIPPED;
        }
        Origin origin = deadLetter.origin(history);
        if ((history.isOrdered(deadLetter.headers()) && history.isUndone(origin)) || wasResetByAnotherTool(origin)) {
            return Status.VOID;
        }
        return identitiesOf(deadLetter).stream().anyMatch(replayed::contains) ? Status.REPLAYED : Status.WAITING;
    }

    private boolean isOfOther(DeadLetter deadLetter) {
        return !deadLetter.application().isEmpty() && !deadLetter.application().equals(application.id());
    }

    private boolean wasResetByAnotherTool(Origin origin) {
        if (!history.isInternal(origin) || history.hasRewindSince(origin)) {
            return false;
        }
        String topic = origin.partition().topic();
        return SubstituteId.isSubstitute(origin.topicId())
                ? !origin.topicId()
                        .equals(recordedIds.computeIfAbsent(
                                topic, new RecordedIds(application.log(), application.id())::textOf))
                : !origin.mayBeIn(topicIds.computeIfAbsent(topic, application::topicId));
    }

    List<Identity> identitiesOf(DeadLetter deadLetter) {
        Origin origin = deadLetter.origin(history);
        return history.isInternal(origin)
                ? List.of(new InInternalTopic(deadLetter.inputId(), history.rewindBefore(origin.history())))
                : inInput(deadLetter.inputId(), Optional.of(origin));
    }

    private static List<Identity> inInput(HashCode inputId, Optional<Origin> origin) {
        List<Identity> identities = new ArrayList<>(List.of(new InInput(inputId)));
        origin.filter(at -> !at.topicId().isEmpty())
                .ifPresent(at -> identities.add(
                        new AtPosition(at.topicId(), at.partition().partition(), at.offset())));
        return identities;
    }

    /** Reads a record from its own topic. The input id proves that it is the same one. */
    private Optional<LogRecord> fetch(DeadLetter deadLetter) {
        TopicPartition source = deadLetter.source().orElseThrow();
        long offset = deadLetter.sourceOffset();
        if (!application.partitionsOf(Set.of(source.topic())).contains(source)) {
            return Optional.empty();
        }
        long end = requireNonNull(
                application.log().topics().stableOffsets(Set.of(source)).get(source));
        List<LogRecord> found = new ArrayList<>();
        CommittedScan.scan(application.log(), source, offset, Math.min(end, offset + 1), found::add);
        // Either timestamp may be the failed one: an extractor can differ from the first, and a broker replace the
        // second.
        return found.stream()
                .filter(record -> record.offset() == offset)
                .filter(record -> Stream.of(
                                record.timestamp(), deadLetter.record().timestamp())
                        .map(timestamp -> deadLetter.headers().inputId(timestamp, record.key(), record.value()))
                        .anyMatch(deadLetter.inputId()::equals))
                .findFirst();
    }

    private void read(Consumer<DeadLetter> visitor) {
        ends.entrySet().stream()
                .sorted(Comparator.comparingInt(end -> end.getKey().partition()))
                .forEach(end -> CommittedScan.scan(application.log(), end.getKey(), end.getValue(), record -> {
                    if (record.offset() < end.getValue()) {
                        visitor.accept(new DeadLetter(record));
                    }
                    return true;
                }));
    }
}
