package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.math.LongMath;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.TopicTrial;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.runtime.topics.StreamTimeRetention;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.store.NoteStores;
import io.streamwright.topology.RowKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;

/**
 * Decides the settings of the topics that a restore creates, and tries them. Confined to one thread.
 *
 * <p>A topic gets the settings that it was saved with. If those could not be read, it gets its present ones. If those cannot be
 * read either, it gets the ones that the application has recorded, or else the ones that its kind of store needs.
 */
final class RestoredTopics {
    /** The settings that say what a topic keeps. Others may not suit another cluster. */
    private static final Pattern PORTABLE_SETTING = Pattern.compile(
            "cleanup\\.policy|(delete\\.)?retention\\..+|m(in|ax)\\.compaction\\.lag\\.ms|max\\.message\\.bytes|message\\.timestamp\\.type|segment\\.bytes");

    /** The settings that decide whether a topic accepts a record. */
    private static final Pattern LIMIT =
            Pattern.compile("max\\.message\\.bytes|message\\.timestamp\\..+\\.ms|min\\.insync\\.replicas");

    private static final String POLICY = TopicConfig.CLEANUP_POLICY_CONFIG;

    final List<TopicSpec> inputs = new ArrayList<>();
    final List<TopicSpec> internal = new ArrayList<>();
    final List<String> lines = new ArrayList<>();

    private final Manifest manifest;
    private final RestorePlan plan;
    private final StreamsConfig settings;
    private final Preflight check;
    private final LogAdmin topics;
    private final TopicCreation creation;
    private final TopicTrial trial;

    RestoredTopics(Savepoint savepoint, RestorePlan plan, StreamsConfig settings) {
        this.manifest = plan.manifest;
        this.plan = plan;
        this.settings = settings;
        this.check = plan.inventory.check();
        this.topics = check.application().log().topics();
        this.creation = plan.repair.creation();
        this.trial = new TopicTrial(plan.inventory, creation);
        trial.prepare(plan.changedTopics());
        plan.newInputs.forEach(input -> inputs.add(trial.accepted(
                new TopicSpec(input.name(), input.partitions().size(), portable(input.config())), creation::accepted)));
        Map<String, SavedTopic> written = plan.writtenTopics();
        written.forEach((name, saved) -> internal.add(trial.accepted(
                new TopicSpec(name, saved.partitions().size(), settingsOf(name, saved)),
                wanted -> accepted(wanted, saved))));
        plan.repeatedInputs.forEach(
                input -> trial.run(topics.ownConfig(input.name()).orElse(Map.of()), unreadExtremes(input)));
        check.conclude();
        for (Collection<TopicSpec> alike : Multimaps.index(
                        internal, topic -> Maps.filterKeys(topic.config(), LIMIT.asMatchPredicate()::test))
                .asMap()
                .values()) {
            Multimap<String, LogRecord> samples =
                    extremes(visitor -> alike.forEach(topic -> requireNonNull(written.get(topic.name()))
                            .files()
                            .forEach(file -> file.forEach(
                                    savepoint.directory(), record -> visitor.accept(topic.name(), record)))));
            trial.run(alike.iterator().next().config(), samples).ifPresent(this::checkReplicas);
            check.conclude();
        }
    }

    /** Only a topic itself can show limits that this user may not read. Its readers may see the aborted records, so no dry run does this. */
    void tryIntermediateTopics() {
        plan.repeatedInputs.stream()
                .filter(input -> !plan.shadow.copies.containsKey(input.name()))
                .forEach(input -> trial.write(
                        new TopicPartition(input.name(), 0),
                        unreadExtremes(input),
                        "Raise that limit of the topic. To try regardless"));
        check.conclude();
    }

    private Multimap<String, LogRecord> unreadExtremes(SavedTopic input) {
        return extremes(visitor -> IntStream.range(0, input.partitions().size())
                .forEach(number -> input.forEachUnread(
                        check.application().log(), number, record -> visitor.accept(input.name(), record))));
    }

    private Map<String, String> settingsOf(String name, SavedTopic saved) {
        Map<String, String> recorded = manifest.recorded().internal().getOrDefault(saved.name(), Map.of());
        if (recorded.isEmpty()) {
            recorded = plan.inventory.recorded().internal().getOrDefault(name, Map.of());
        }
        Map<String, String> own = portable(saved.config());
        if (own.isEmpty() && plan.deletedTopics.contains(name)) {
            Optional<Map<String, String>> present = topics.ownConfig(name);
            own = present.orElse(own);
            if (present.isEmpty()) {
                lines.add("topic " + name
                        + " loses any setting that was changed by hand, since this user lacks DESCRIBE_CONFIGS on it");
            }
        }
        Map<String, String> chosen = new HashMap<>(own);
        String policy = own.getOrDefault(POLICY, "");
        if (!policy.contains(saved.role() == Role.CHANGELOG ? "compact" : "delete")
                && !policy.equals(recorded.get(POLICY))) {
            chosen.remove(POLICY);
            (recorded.isEmpty() ? derivedSettings(name, saved) : portable(recorded)).forEach(chosen::putIfAbsent);
        }
        // The command's settings can raise a limit that a record has met.
        Maps.filterKeys(settings.topicSettings(), LIMIT.asMatchPredicate()::test)
                .forEach((limit, value) -> chosen.merge(
                        limit,
                        value,
                        BinaryOperator.maxBy(Comparator.comparingLong(text -> Long.parseLong(text.strip())))));
        return chosen;
    }

    /** For a topic whose settings were not saved. These keep at least what the application's own would. */
    private Map<String, String> derivedSettings(String name, SavedTopic saved) {
        var standard = new InternalTopicSettings(creation.common());
        if (saved.role() == Role.REPARTITION) {
            return standard.repartition();
        }
        Map<String, String> derived = standard.compacted();
        Optional<RowKind> kind =
                storeOf(saved).map(store -> RecordedKinds.of(store.getKey(), store.getValue(), List.of()));
        String lag = TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
        if (NoteStores.ownerOf(manifest.applicationId(), saved.name()).isPresent()) {
            return derived;
        }
        if (kind.isEmpty()) {
            lines.add("WARNING: the settings of topic " + name
                    + " are unknown, so it is only compacted. If its store has windows or versions, give it its retention or "
                    + lag + " again");
        } else if (kind.get() == RowKind.VERSIONS) {
            derived.put(lag, Long.toString(Long.MAX_VALUE));
            derived.remove(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);
            lines.add("WARNING: the settings of topic " + name + " are unknown, so it keeps all versions. Set its "
                    + lag + " to the history retention plus a day");
        } else if (kind.get() == RowKind.WINDOWS || kind.get() == RowKind.SESSIONS) {
            return standard.windowed();
        }
        return derived;
    }

    /** Where a policy demands a finite retention, a changelog of windows gets that of Kafka Streams. */
    private TopicSpec accepted(TopicSpec wanted, SavedTopic saved) {
        long retentionMs = storeOf(saved)
                .flatMap(store -> store.getValue().partitioning())
                .map(Partitioning::retentionMs)
                .orElse(0L);
        try {
            return creation.accepted(wanted);
        } catch (ApiException refused) {
            if (!Refusals.isOfSettings(refused)
                    || retentionMs == 0
                    || !"-1".equals(wanted.config().get(TopicConfig.RETENTION_MS_CONFIG))) {
                throw refused;
            }
            long finiteMs = LongMath.saturatedAdd(
                    retentionMs,
                    settings.getLong(StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG));
            return creation.accepted(StreamTimeRetention.finite(wanted, finiteMs, creation.common()));
        }
    }

    private Optional<Map.Entry<String, StateDescription>> storeOf(SavedTopic changelog) {
        return manifest.descriptions().entrySet().stream()
                .filter(store -> store.getValue().topic().equals(changelog.name()))
                .findAny();
    }

    private Map<String, String> portable(Map<String, String> config) {
        return Maps.filterKeys(
                config,
                name -> plan.isSameLog() || PORTABLE_SETTING.matcher(name).matches());
    }

    /** Returns the oldest, the newest and the largest record of some topics. */
    private static Multimap<String, LogRecord> extremes(Consumer<BiConsumer<String, LogRecord>> records) {
        List<ToLongFunction<LogRecord>> measures =
                List.of(record -> -record.timestamp(), LogRecord::timestamp, Restore::sizeOf);
        Map<ToLongFunction<LogRecord>, Map.Entry<String, LogRecord>> highest = new LinkedHashMap<>();
        records.accept((name, record) -> measures.forEach(measure -> highest.merge(
                measure,
                Map.entry(name, record),
                (one, other) ->
                        measure.applyAsLong(one.getValue()) < measure.applyAsLong(other.getValue()) ? other : one)));
        return ImmutableSetMultimap.copyOf(highest.values());
    }

    private void checkReplicas(int now) {
        int before = plan.deletedTopics.stream()
                .mapToInt(topics::replicationFactor)
                .max()
                .orElse(0);
        if (now < before && !settings.originals().containsKey(StreamsConfig.REPLICATION_FACTOR_CONFIG)) {
            check.refuse("the internal topics have " + before + " replicas, and would get " + now
                    + ". Set replication.factor, for example with the application's --config-file");
        }
    }
}
