package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.change.deploy.ReplayPlacement;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.change.replay.TaskContributions;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.log.client.EngineLog;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.savepoint.KeySample.Verdict;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.store.NoteStores;
import io.streamwright.task.graph.SkippedOffsets;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.time.MovedTimes;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.RowKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.utils.Bytes;

/** Turns a savepoint into one for more partitions. It changes no topic. Confined to one thread. */
final class Redistribution {
    private static final int SAFE_METADATA_LENGTH = 1024;
    private static final int COMPARED_INPUT_RECORDS = 1_000;

    private final Path directory;
    private final Manifest manifest;
    private final Map<String, SavedTopic> topics;
    private final TopicGrowth growth;
    private final Rescaling rescaling;
    private final EngineLog log;
    private final DraftDirectory draft;
    private final Map<String, WindowMove> windowsByStore = new HashMap<>();
    private final Map<String, Set<Bytes>> latestKeys = new HashMap<>();

    /** Takes the directory of a savepoint, the check that it has passed, and the place for the result. */
    Redistribution(Path directory, RescaleCheck passed, DraftDirectory draft) {
        this.directory = directory;
        this.manifest = passed.manifest();
        this.topics = Maps.uniqueIndex(manifest.topics(), SavedTopic::name);
        this.growth = passed.growth();
        this.rescaling = passed.rescaling();
        this.log = passed.target().log();
        this.draft = draft;
    }

    Manifest run(Consumer<String> progress) {
        Map<String, StateDescription> deployment = new HashMap<>(manifest.descriptions());
        Map<String, SavedTopic> moved = new HashMap<>();
        growth.used.forEach((name, store) -> {
            SavedTopic saved = topics.get(store.topic());
            String changelog = store.topic();
            if (saved != null
                    && (store.hasOwnChangelog() || growth.of(changelog).grows())) {
                SavedTopic rows = store.hasOwnChangelog()
                        ? move(name, store, saved, directory)
                        : move(name, store, changelogOfSource(name, saved), draft.path());
                changelog = rows.name();
                moved.put(changelog, rows);
                progress.accept("divided the rows of " + changelog + " among "
                        + rows.partitions().size() + " partitions");
            }
            deployment.put(
                    name, store.rescaled(changelog, input -> growth.of(input).after(), hashedInputs(name)));
        });
        manifest.edits().forEach((name, edits) -> moved.put(edits.name(), moveBeside(name, edits, RowMove::edits)));
        topics.forEach((name, notes) -> NoteStores.ownerOf(manifest.applicationId(), name)
                .filter(growth.used::containsKey)
                .ifPresent(owner -> moved.put(name, moveBeside(owner, notes, RowMove::notes))));
        manifest.topics().stream()
                .filter(manifest::holdsReplays)
                .forEach(replays ->
                        moved.put(replays.name(), moveReplays(replays, new ReplayPlacement(deployment, Map.of()))));
        int maxLength = log.topics().maxOffsetMetadataLength().orElse(SAFE_METADATA_LENGTH);
        topics.forEach((name, topic) -> moved.computeIfAbsent(name, _ -> withNewPartitions(topic, maxLength)));
        return new Manifest(
                manifest.applicationId(),
                manifest.createdMs(),
                manifest.state().withDescriptions(deployment),
                List.copyOf(moved.values()),
                manifest.omissions().stream()
                        .filter(line -> !line.startsWith("store "))
                        .toList(),
                manifest.recorded(),
                Maps.transformValues(
                        Maps.filterKeys(
                                manifest.sourceRows(),
                                store -> !requireNonNull(deployment.get(store)).hasOwnChangelog()),
                        files -> files.stream().map(this::copyOf).toList()));
    }

    private RecordFile copyOf(RecordFile file) {
        RecordFile.Writer copy = draft.newFile();
        file.forEach(directory, copy::add);
        return copy.finish();
    }

    /** Returns the inputs whose keys are known to be partitioned by default, because a store's rows were. */
    private Set<String> hashedInputs(String store) {
        RowPlacement placement = placementOf(store);
        Partitioning rows = placement.partitioning();
        boolean isByHash =
                placement.keys().grows() && Collections.disjoint(rows.keyedBy(), rescaling.partitioners.keySet());
        // Responses and held records have the keys of the store, and not those that placed its rows.
        boolean hasOtherKeys = rescaling.recordKeys.containsKey(store);
        return Sets.filter(
                rows.keyedBy(),
                topic -> isByHash && !(hasOtherKeys && (placement.isInTransit() || RecordedKinds.hasResponses(topic))));
    }

    private SavedTopic move(String name, StateDescription store, SavedTopic changelog, Path from) {
        RowPlacement placement = checked(name, placementOf(name));
        List<RecordFile.Writer> targets = Stream.generate(draft::newFile)
                .limit(growth.ofTasks(store).after())
                .toList();
        var rows = new RowMove(placement, from, changelog.files(), targets);
        Runnable move = switch (placement.partitioning().kind()) {
            case TABLE -> rows::table;
            case VERSIONS -> rows::versions;
            case SUPPRESSED, JOIN_BUFFER, UNMATCHED -> rows::buffer;
            case WINDOWS, SESSIONS -> () -> moveWindows(store, rows);
            case SUBSCRIPTIONS ->
                () -> rows.subscriptions(placementOf(placement.partitioning().subscribers()));
            case TIMERS, DELAYED -> rows::timers;
            case CALLS -> () -> rows.calls(manifest.createdMs());
            case RECORDS, COMBINED, SINKS, CHANGES, REQUESTS, RESPONSES ->
                throw new IllegalStateException(name + " is not a store");
        };
        move.run();
        return changelog.withPartitions(targets.stream()
                .map(file -> SavedTopic.Partition.of(file.finish()))
                .toList());
    }

    /** Moves the records of a topic that follow the rows of a store. */
    private SavedTopic moveBeside(String store, SavedTopic topic, Consumer<RowMove> move) {
        List<RecordFile.Writer> targets = Stream.generate(draft::newFile)
                .limit(growth.ofTasks(requireNonNull(growth.used.get(store))).after())
                .toList();
        move.accept(new RowMove(placementOf(store), directory, topic.files(), targets));
        return topic.withPartitions(targets.stream()
                .map(file -> SavedTopic.Partition.of(file.finish()))
                .toList());
    }

    private SavedTopic moveReplays(SavedTopic saved, ReplayPlacement placement) {
        RecordFile file = QueuedReplays.copy(
                manifest,
                saved.files().getFirst(),
                directory,
                draft,
                replay -> Optional.of(placement.place(replay)),
                ReplayState.WITHDRAWN);
        return saved.withPartitions(List.of(SavedTopic.Partition.of(file)));
    }

    /** Returns the placement to use, unless the keys of a store may be other bytes than those that are partitioned. */
    private RowPlacement checked(String name, RowPlacement placement) {
        Partitioning rows = placement.partitioning();
        // A subscription has the bytes of its topic, and a table without a changelog those of its source.
        if (!placement.keys().grows()
                || rows.kind() == RowKind.SUBSCRIPTIONS
                || !manifest.changelogs().containsKey(name)) {
            return placement;
        }
        StoreImage image = StoreImage.of(directory, manifest, name);
        boolean mayStay = placement.isInTransit() && rescaling.staying.containsAll(rows.laterStores());
        if (rescaling.recordKeys.containsKey(name)) {
            requireFormerTasksByHash(image, placement);
        } else if (rows.owner() == Partitioning.Owner.KEY
                && Collections.disjoint(rows.keyedBy(), rescaling.partitioners.keySet())) {
            var keys = new KeySample(image);
            mayStay &= !keys.mayHaveSchemaIds();
            if (!mayStay) {
                requireSameBytes(image, keys, placement);
            }
        }
        // Rows that their keys do not explain have got other keys in their task. They stay unless a later store moves.
        return mayStay && !image.allKeysMatch(placement::explains) ? placement.staying() : placement;
    }

    private void requireSameBytes(StoreImage image, KeySample keys, RowPlacement placement) {
        Verdict verdict =
                keys.compare(placement.keys().before(), placement::explains, () -> latestKeysIn(image.placingTopics()));
        if (verdict != Verdict.SAME_BYTES) {
            throw new SavepointException("the keys of store " + image.name()
                    + (keys.mayHaveSchemaIds() ? " seem to have a schema id" : " were serialized again by its serde")
                    + (verdict == Verdict.OTHER_BYTES
                            ? ", and its rows are not where their hashes put them. If they belong to their tasks, use --in-place "
                            : ", and its rows cannot show that " + image.placingTopics()
                                    + " has the same bytes. If it has, use --by-key ")
                    + image.name() + ". Otherwise convert them with Rescaling.byKey from Java");
        }
    }

    /** Returns the keys of the last records that tasks have read from those of some topics that are growing inputs. */
    private Set<Bytes> latestKeysIn(Set<String> names) {
        return manifest.topics(Role.INPUT).stream()
                .filter(input ->
                        names.contains(input.name()) && growth.of(input.name()).grows())
                .flatMap(input -> latestKeys.computeIfAbsent(input.name(), _ -> readLatestKeys(input)).stream())
                .collect(Collectors.toSet());
    }

    /** Leaves out deleted keys, which a table does not keep. */
    private Set<Bytes> readLatestKeys(SavedTopic input) {
        Set<Bytes> keys = new HashSet<>();
        int partitions = input.isIn(log.topics()) ? input.partitions().size() : 0;
        for (int partition = 0; partition < partitions; partition++) {
            long endOffset = input.offsetOf(partition);
            input.forEachInLog(log, partition, Math.max(0, endOffset - COMPARED_INPUT_RECORDS), endOffset, record -> {
                if (record.key() != null) {
                    Bytes key = Bytes.wrap(record.key());
                    if (record.value() == null) {
                        keys.remove(key);
                    } else {
                        keys.add(key);
                    }
                }
            });
        }
        return keys;
    }

    /** An aggregation that takes over from several tasks finds the former task of a key by the hash of its stored bytes. */
    private static void requireFormerTasksByHash(StoreImage image, RowPlacement placement) {
        Growth keys = placement.keys();
        int windowBytes = placement.partitioning().windowBytes();
        if (image.description().isOfWindowedAggregation()
                && keys.after() % keys.before() != 0
                && !image.allKeysMatch((key, _) -> Arrays.equals(
                        placement.recordKey().apply(key), Partitioning.withoutWindow(key, windowBytes)))) {
            throw new SavepointException("store " + image.name()
                    + " has windows, and other keys than its records. Choose a multiple of " + keys.before()
                    + " partitions");
        }
    }

    private RowPlacement placementOf(String name) {
        StateDescription store = growth.used.get(name);
        if (store == null) {
            throw new SavepointException("a foreign-key join refers to the rows of store " + name
                    + ", which has no changelog. Enable its logging");
        }
        return RowPlacement.of(TopicGrowth.storeName(name), store.partitioning().orElseThrow(), growth, rescaling);
    }

    private void moveWindows(StateDescription store, RowMove rows) {
        var windows = new WindowMove(
                rows.placement(),
                rows.files(),
                directory,
                former -> store.inputs().keySet().stream()
                        .map(input -> timeOf(topics, input, former))
                        .toList(),
                rows.targets().size());
        rows.windows(windows);
        windowsByStore.put(rows.placement().store(), windows);
        for (int partition = 0; partition < rows.targets().size() && !store.isOfStreamJoin(); partition++) {
            rows.targets().get(partition).add(windows.lastRecord(partition));
        }
    }

    /** Reads the rows of a table that has used its source topic as its changelog. */
    private SavedTopic changelogOfSource(String store, SavedTopic source) {
        if (!source.isIn(log.topics())) {
            throw new SavepointException("store " + store + " has its rows only in topic " + source.name()
                    + " of the log that was saved. Rescale there first");
        }
        List<SavedTopic.Partition> partitions = new ArrayList<>();
        for (SavedTopic.Partition saved : source.partitions()) {
            RecordFile.Writer file = draft.newFile();
            LongPredicate wasSkipped = SkippedOffsets.skippedAt(
                    saved.committed(), store, new TopicPartition(source.name(), partitions.size()));
            Optional.ofNullable(manifest.sourceRows().get(store))
                    .ifPresentOrElse(
                            rows -> rows.get(partitions.size()).forEach(directory, file::add),
                            () -> source.forEachInLog(
                                    log, partitions.size(), 0, saved.committed().offset(), row -> {
                                        if (!wasSkipped.test(row.offset())) {
                                            file.add(row);
                                        }
                                    }));
            partitions.add(SavedTopic.Partition.of(Compaction.of(file.finish(), draft)));
        }
        Map<String, String> sizeLimit = Maps.filterKeys(source.config(), TopicConfig.MAX_MESSAGE_BYTES_CONFIG::equals);
        return new SavedTopic(
                manifest.applicationId() + "-" + store + "-changelog",
                Role.CHANGELOG,
                Uuid.ZERO_UUID,
                new InternalTopicSettings(sizeLimit).compacted(),
                partitions);
    }

    /** Adds empty partitions to a topic whose records stay where they are, and gives its readers their times. */
    private SavedTopic withNewPartitions(SavedTopic topic, int maxLength) {
        List<SavedTopic.Partition> partitions = new ArrayList<>();
        for (int number = 0; number < growth.of(topic.name()).after(); number++) {
            RecordFile.Writer copy = draft.newFile();
            topic.partition(number).ifPresent(saved -> saved.file().forEach(directory, copy::add));
            RecordFile file = copy.finish();
            SavedTopic.Partition saved = topic.partition(number).orElse(SavedTopic.Partition.of(file));
            String metadata = topic.role() == Role.CHANGELOG || topic.isOfSink()
                    ? saved.committed().metadata()
                    : mergedTime(topic.name(), number, maxLength).encode();
            partitions.add(new SavedTopic.Partition(
                    new OffsetAndMetadata(saved.committed().offset(), metadata), saved.endOffset(), file));
        }
        return topic.withPartitions(partitions);
    }

    private CommittedTime mergedTime(String input, int partition, int maxLength) {
        List<CommittedTime> sources = growth.of(input).sourcesOf(partition).stream()
                .map(former -> timeOf(topics, input, former))
                .toList();
        Map<String, Long> closings = new HashMap<>();
        windowsByStore.forEach((store, windows) -> {
            if (requireNonNull(growth.used.get(store)).inputs().containsKey(input)) {
                closings.put(store, windows.emitted(partition).get(FormerProgress.CLOSED));
            }
        });
        CommittedTime merged = MovedTimes.merge(
                sources,
                Maps.filterValues(closings, timeMs -> timeMs >= 0),
                growth.used.keySet(),
                Lists.transform(manifest.topics(Role.REPARTITION), SavedTopic::name),
                maxLength);
        FillPlan.keepCommonProgress(Lists.transform(sources, CommittedTime::saved), merged.saved());
        TaskContributions.keepCommonProgress(Lists.transform(sources, CommittedTime::saved), merged.saved());
        return merged;
    }

    static CommittedTime timeOf(Map<String, SavedTopic> topics, String input, int partition) {
        return Optional.ofNullable(topics.get(input))
                .flatMap(topic -> topic.partition(partition))
                .map(saved -> CommittedTime.decode(saved.committed().metadata()))
                .orElse(CommittedTime.NONE);
    }
}
