package io.streamwright.shadow;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.change.command.History;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.change.replay.SkipMarks;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.loop.Causes;
import io.streamwright.replay.DeadLetter;
import io.streamwright.topology.ShadowTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.utils.Bytes;

/**
 * Compares what the two sides of a switch have skipped and replayed. Confined to one thread.
 *
 * <p><b>Rule: both must lack the same records, and the shadow must have a dead letter of its own for each.</b> A replay after the switch then
 * applies it once. Records are known by their content, since the offsets of internal topics differ between the sides. Skips without a
 * dead letter are compared by their {@linkplain SkipMarks checksum}.
 */
final class SkipCheck {
    /** The outputs are silent while the dead letters are read. */
    private static final long MAX_DEAD_LETTERS = 100_000;

    private final Party original;
    private final Party shadow;
    private final ShadowRecord.Beginning beginning;
    private final Preflight check;
    private final Optional<String> topic;

    private final Optional<String> ownTopic;

    SkipCheck(Party original, Party shadow, ShadowRecord.Beginning beginning, Preflight check) {
        this.original = original;
        this.shadow = shadow;
        this.beginning = beginning;
        this.check = check;
        this.ownTopic = topicOf(shadow);
        this.topic = topicOf(original).or(() -> ownTopic);
    }

    /** The command's settings need not be those of the instances. */
    private static Optional<String> topicOf(Party side) {
        return SkipMarks.topicIn(side.drain().offsets(), side.topics().names()).or(() -> side.deadLetterTopic);
    }

    /**
     * Asks about the differences, while neither side runs.
     *
     * @param uncorrected the outputs that will not get the results that only the shadow has
     */
    void run(Set<String> uncorrected) {
        boolean correctsAll = uncorrected.stream().allMatch(output -> ownTopic.equals(Optional.of(output)));
        compareChecksums(correctsAll);
        // The original has a copy too if it was a shadow once.
        Set<String> theirTopics = Sets.intersection(
                topic.map(name -> Set.of(name, new ShadowTopics(original.id()).copyOf(name)))
                        .orElse(Set.of()),
                original.topics().names());
        Set<String> ownTopics =
                ownTopic.map(new ShadowTopics(shadow.id())::copyOf).map(Set::of).orElse(Set.of());
        try {
            if (sizeOf(original, theirTopics) + sizeOf(shadow, ownTopics) > MAX_DEAD_LETTERS) {
                ask("there are too many dead letters or replays of " + Sets.union(theirTopics, ownTopics)
                        + " to compare them. Check with dead-letters list that both sides have the same");
            } else {
                compare(new Skips(original, theirTopics), new Skips(shadow, ownTopics), correctsAll);
                compareResults(theirTopics, ownTopics);
            }
        } catch (AuthorizationException denied) {
            ask("the dead letters of the two sides cannot be compared (" + Causes.message(denied) + "). Grant the ACL");
        }
    }

    private void compareChecksums(boolean correctsAll) {
        long own = SkipMarks.checksumIn(shadow.drain().offsets());
        if (own == SkipMarks.checksumIn(original.drain().offsets())) {
            return;
        }
        if (own != 0) {
            ask(
                    "records were skipped without a dead letter, and the shadow and " + original.id()
                            + " are not known to lack the same. See the logs of both, fix the cause, and reset the shadow or restore a new savepoint");
        } else if (!correctsAll) {
            ask(
                    "only " + original.id()
                            + " has skipped records without a dead letter, so the outputs lack their results. Name the tables with --correct");
        }
    }

    private static long sizeOf(Party side, Set<String> topics) {
        Set<String> replays = Sets.intersection(
                Set.of(new ReplayTopic(side.id()).name()), side.topics().names());
        return Sets.union(topics, replays).stream().mapToLong(side::sizeOf).sum();
    }

    private void compare(Skips theirs, Skips own, boolean correctsAll) {
        askAboutQueued(original, theirs);
        askAboutQueued(shadow, own);
        Predicate<HashCode> wasRead = readByShadow().or(own.all::contains);
        // A savepoint has the ids of the replays before it. Each later one must be of a record that the shadow has read
        // itself.
        long later = Sets.difference(theirs.taken(), own.taken()).size();
        long lacking = later
                - theirs.replayed.stream().map(Failure::content).filter(wasRead).count();
        if (lacking > 0 && (beginning.skipsInput() || topic.isEmpty())) {
            check.ask(
                    StateCheck.PARTIAL_STATE,
                    "the shadow may lack " + lacking + " records that " + original.id() + " has replayed from "
                            + topic.orElse("a dead letter topic that the settings do not name")
                            + " since the shadow's beginning. Start it from a new savepoint. If its results do not depend on them");
        }
        Multiset<HashCode> stranded = Multisets.filter(
                Multisets.difference(theirs.missing(), own.missing()),
                record -> !(correctsAll && wasRead.test(record)));
        if (!stranded.isEmpty()) {
            ask(
                    stranded.size() + " dead letters in " + topic.orElseThrow() + " wait only for " + original.id()
                            + ", and cannot be replayed once it is retired. Replay them first; if they precede the shadow's savepoint, then restore a new one");
        }
        Multiset<HashCode> skipped = Multisets.difference(own.missing(), theirs.missing());
        if (!skipped.isEmpty()) {
            ask("the shadow has skipped " + skipped.size() + " records for which " + original.id()
                    + " has no waiting dead letter. " + adviceOn(skipped, theirs));
        }
    }

    /** Waiting helps only if a task reads the topic of a queued record. */
    private void askAboutQueued(Party side, Skips skips) {
        Set<String> queued = new TreeSet<>(skips.queuedTopics.values());
        Set<String> unread = Sets.difference(
                queued, Inventory.topicsOf(side.drain().offsets().keySet()));
        if (!unread.isEmpty()) {
            ask("replayed dead letters are queued for topics " + unread + ", which " + side.id()
                    + " no longer reads. If their results are needed, first deploy a version that reads those topics");
        }
        if (unread.size() < queued.size()) {
            ask("replayed dead letters of " + side.id()
                    + " are still queued. Try again when the tasks have taken them");
        }
    }

    /** Nothing shows whether another id is a former one of the original, or what it has replayed. */
    private static String adviceOn(Multiset<HashCode> skipped, Skips theirs) {
        Set<String> ids = new TreeSet<>(
                Multimaps.filterKeys(theirs.otherIds, skipped::contains).values());
        return (theirs.otherIds.keySet().containsAll(skipped)
                        ? "They have dead letters under the ids " + ids
                                + ". Unless it has its state from those, and they were never replayed"
                        : "Unless it has skipped them too and those have expired")
                + ", replay the shadow's dead letters first, with its own settings";
    }

    /** Compares the skips of derived results by their keys, since caches give each side other values. */
    private void compareResults(Set<String> theirTopics, Set<String> ownTopics) {
        Set<ResultKey> keys =
                keysOfResults(shadow, ownTopics, copy -> beginning.endOffsets().getOrDefault(copy, 0L));
        if (!keys.isEmpty()) {
            Set<ResultKey> theirs = keysOfResults(original, theirTopics, beginning::expectedFrom);
            Set<Bytes> stored = theirs.stream().map(ResultKey::stored).collect(Collectors.toSet());
            Set<String> texts = theirs.stream().map(ResultKey::text).collect(Collectors.toSet());
            keys.removeIf(key -> stored.contains(key.stored) || (!key.text.isEmpty() && texts.contains(key.text)));
        }
        if (!keys.isEmpty()) {
            ask("only the shadow has skipped derived results of " + keys.size()
                    + " keys, which any stores behind them lack. See its dead letters in " + ownTopics
                    + ", fix the cause, and reset it or restore a new savepoint");
        }
    }

    /** In the replacement jars, a dead letter has the stored key of a result or that of its last input. The text is always the result's. */
    private record ResultKey(Bytes stored, String text) {}

    /** Returns the keys of the skipped results that no replay repeats in full. */
    private static Set<ResultKey> keysOfResults(Party side, Set<String> topics, ToLongFunction<TopicPartition> starts) {
        Set<ResultKey> keys = new HashSet<>();
        scan(side, topics, starts, record -> {
            var headers = new DeadLetterHeaders(record.headers());
            Predicate<String> has = name -> !headers.text(name).isEmpty();
            if (headers.text(DeadLetterHeaders.FAILED).equals("derived")
                    && headers.text(DeadLetterHeaders.APPLICATION).equals(side.id())
                    && !has.test(DeadLetterHeaders.ATTEMPT)
                    && (has.test(DeadLetterHeaders.OUTDATED) || !has.test(DeadLetterHeaders.HELD))) {
                keys.add(new ResultKey(
                        Bytes.wrap(Objects.requireNonNullElse(record.key(), Bytes.EMPTY)),
                        headers.text(DeadLetterHeaders.KEY)));
            }
        });
        return keys;
    }

    private static void scan(
            Party side, Set<String> topics, ToLongFunction<TopicPartition> starts, Consumer<LogRecord> visitor) {
        side.topics()
                .stableOffsets(side.application.partitionsOf(topics))
                .forEach((partition, end) -> CommittedScan.scan(
                        side.application.log(),
                        partition,
                        Math.min(end, starts.applyAsLong(partition)),
                        end,
                        record -> {
                            visitor.accept(record);
                            return true;
                        }));
    }

    /** Returns the test of whether the original has skipped a record after the shadow's beginning. */
    private Predicate<HashCode> readByShadow() {
        if (!beginning.skipsInput()) {
            return _ -> true;
        }
        Set<HashCode> records = new HashSet<>();
        scan(original, topic.map(Set::of).orElse(Set.of()), beginning::expectedFrom, record -> {
            if (new DeadLetterHeaders(record.headers())
                    .text(DeadLetterHeaders.REPLAY)
                    .isEmpty()) {
                records.add(contentOf(record));
            }
        });
        return records::contains;
    }

    private static HashCode contentOf(LogRecord record) {
        Hasher hash = Hashing.murmur3_128().newHasher().putLong(record.timestamp());
        FieldBytes.hash(hash, record.key());
        FieldBytes.hash(hash, record.value());
        return hash.hash();
    }

    private void ask(String finding) {
        check.ask("dead-letters", finding + ". If the results of those records may be missing or repeated");
    }

    /** One failure of a record, which has a dead letter for each branch. */
    private record Failure(String position, String occasion, HashCode content) {}

    /** The dead letters and replays of one side. */
    private static final class Skips {
        final Set<HashCode> all = new HashSet<>();
        final Set<Failure> replayed = new HashSet<>();
        final Map<HashCode, ReplayState> replays = new HashMap<>();

        /** The source of each replay that is still queued. */
        final Map<HashCode, String> queuedTopics = new HashMap<>();

        /** The other applications that have skipped each record. */
        final SetMultimap<HashCode, String> otherIds = HashMultimap.create();

        private final Set<Failure> waiting = new HashSet<>();

        Skips(Party side, Set<String> topics) {
            for (String topic : Sets.filter(topics, name -> side.sizeOf(name) > 0)) {
                var _ = side.settledEnds(Set.of(topic));
                side.deadLettersIn(topic).forEach(this::add);
            }
            var queue = new ReplayTopic(side.id());
            if (History.of(side.application.log(), side.id()).hasReplays()
                    || side.topics().names().contains(queue.name())) {
                side.settledEnds(Set.of(queue.name()))
                        .forEach((partition, end) ->
                                CommittedScan.scan(side.application.log(), partition, end, entry -> {
                                    HashCode id = ReplayTopic.idOf(entry);
                                    replays.put(id, ReplayTopic.stateOf(entry));
                                    queuedTopics.remove(id);
                                    queue.queuedIn(entry)
                                            .ifPresent(replay -> queuedTopics.put(
                                                    id, replay.source().topic()));
                                    return true;
                                }));
            }
        }

        private void add(DeadLetter letter) {
            var headers = new DeadLetterHeaders(letter.record().headers());
            if (letter.status() == DeadLetter.Status.OTHER_APPLICATION) {
                otherIds.put(contentOf(letter.record()), letter.application());
            }
            Optional<Set<Failure>> kind = switch (letter.status()) {
                case WAITING, UNORDERED, UNAVAILABLE -> Optional.of(waiting);
                case REPLAYED, LATE -> Optional.of(replayed);
                case SUPERSEDED, NOT_SKIPPED, NO_SOURCE, DERIVED, OTHER_APPLICATION, VOID -> Optional.empty();
            };
            kind.ifPresent(failures -> {
                HashCode content = contentOf(letter.record());
                failures.add(new Failure(
                        headers.position(),
                        headers.text(DeadLetterHeaders.REPLAY) + headers.text(DeadLetterHeaders.HELD),
                        content));
                all.add(content);
            });
        }

        Multiset<HashCode> missing() {
            return HashMultiset.create(Iterables.transform(waiting, Failure::content));
        }

        Set<HashCode> taken() {
            return Maps.filterValues(replays, Set.of(ReplayState.APPLIED, ReplayState.LATE)::contains)
                    .keySet();
        }
    }
}
