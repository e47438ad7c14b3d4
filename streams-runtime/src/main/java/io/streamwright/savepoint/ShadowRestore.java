package io.streamwright.savepoint;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.History;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Question;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Entry;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Clock;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Keeps the restore of a shadow under its prefix. The shadow's copies take the place of the intermediate topics. */
final class ShadowRestore {
    /** The copies of the intermediate topics, by their saved names. */
    final Map<String, String> copies = new TreeMap<>();

    private final Manifest manifest;
    private final Preflight check;
    private final ShadowTopics names;
    private final ShadowTopics savedNames;
    private final boolean isShadow;

    /** Whether the application has taken over in a switch. */
    private final boolean isLive;

    /** Whether the savepoint is this application's from after a switch, and has copies that it goes on reading. */
    private final boolean isLiveWithCopies;

    ShadowRestore(Manifest manifest, Preflight check, Set<String> intermediate, StreamsConfig settings) {
        this.manifest = manifest;
        this.check = check;
        this.names = new ShadowTopics(check.application().id());
        this.savedNames = new ShadowTopics(manifest.applicationId());
        EngineLog log = check.application().log();
        boolean wasShadow =
                ShadowTopics.of(settings).isPresent() || log.topics().names().contains(names.mark());
        boolean wroteOutputs = names.equals(savedNames)
                && !Sets.union(
                                manifest.recorded().outputs(),
                                manifest.recorded().routable())
                        .stream()
                        .allMatch(names::isCopy)
                && manifest.recorded().isComplete();
        this.isLiveWithCopies =
                wroteOutputs && !manifest.recorded().readCopies(names).isEmpty();
        this.isLive = wasShadow && check.application().readImage().isLive();
        this.isShadow = wasShadow && !isLiveWithCopies && !isLive;
        if (isLive && !wroteOutputs) {
            askBeforeSwitch(settings);
        }
        if (isShadow && wroteOutputs) {
            check.refuse("application " + names.id()
                    + " was no shadow at this savepoint. Remove shadow.of, or give the shadow another application.id");
        }
        if (names.id().equals(settings.getString(StreamsConfig.SHADOW_OF_CONFIG))) {
            check.refuse("shadow.of names the application itself. Give the shadow another application.id");
        }
        for (String input : Lists.transform(manifest.topics(SavedTopic.Role.INPUT), SavedTopic::name)) {
            if (isShadow
                    && !names.isCopy(input)
                    && (intermediate.contains(input)
                            || manifest.recorded().outputs().contains(input))) {
                names.checkLength(savedNames.declaredName(input));
                copies.put(input, names.copyOf(savedNames.declaredName(input)));
            } else if (!isShadow && savedNames.isCopy(input) && !(wasShadow && names.isCopy(input))) {
                check.refuse("the savepoint is of a shadow that reads its copy " + input
                        + ", so it suits only a shadow. Set shadow.of");
            }
        }
    }

    /** Asks if a successor gets a savepoint of its original or of its time as a shadow, and cannot simply go on from there. */
    private void askBeforeSwitch(StreamsConfig settings) {
        RecordedTopics saved = manifest.recorded();
        Set<String> fedBack = new TreeSet<>(Sets.filter(
                saved.inputs(), input -> saved.mayWrite(input) || saved.mayWrite(savedNames.copyOf(input))));
        List<String> risks = new ArrayList<>();
        if (!fedBack.isEmpty()) {
            risks.add("records that were under way in " + fedBack + " may be lost or count twice");
        }
        Set<TopicPartition> deadLetters = check.application()
                .partitionsOf(Sets.intersection(
                        Optional.ofNullable(settings.deadLetterQueueTopic()).stream()
                                .flatMap(topic -> Stream.of(topic, names.copyOf(topic), savedNames.copyOf(topic)))
                                .collect(Collectors.toSet()),
                        check.application().log().topics().names()));
        if (!names.equals(savedNames)
                && !deadLetters.isEmpty()
                && check.application().log().topics().endOffsets(deadLetters).values().stream()
                        .anyMatch(end -> end > 0)) {
            risks.add("dead letters that waited at that time can no longer be replayed");
        }
        if (!risks.isEmpty()) {
            check.ask(
                    Question.BEFORE_SWITCH,
                    "the savepoint is not from after the switch to " + names.id() + ", so "
                            + String.join(", and ", risks)
                            + ". Restore one from after the switch. If the application had no such records at the savepoint");
        }
    }

    /** Returns the topics to record, given those of the savepoint. */
    RecordedTopics asWritten(RecordedTopics saved) {
        return isLive ? saved.live(names) : saved;
    }

    /** Returns whether a shadow or successor gets its original's state, which owes nothing to its own skips and replays. */
    boolean startsOver() {
        return (isShadow || isLive) && !names.equals(savedNames);
    }

    /** Takes the topics that the restore would create or grow beside the internal ones. */
    void verify(Iterable<String> changedTopics) {
        if (!isShadow) {
            return;
        }
        for (String topic : changedTopics) {
            if (!names.isCopy(topic)) {
                check.refuse("a shadow must not create or grow topic " + topic
                        + ". Change the original, and restore a savepoint of it");
            }
        }
        Set<String> ofTables = new TreeSet<>(Sets.intersection(
                manifest.recorded().globals(), manifest.recorded().outputs()));
        manifest.descriptions().values().stream()
                .map(StateDescription::topic)
                .filter(copies::containsKey)
                .forEach(ofTables::add);
        ofTables.removeIf(names::isCopy);
        if (!ofTables.isEmpty()) {
            check.refuse("tables have their rows only in the outputs " + ofTables
                    + ", and the shadow's copies lack them. Start the shadow from the beginning");
        }
    }

    /** Returns a warning if the result will be a second application with the same outputs. */
    Optional<String> warningOnSameLog() {
        return isShadow || names.equals(savedNames)
                ? Optional.empty()
                : Optional.of("application " + names.id() + " will write to the same outputs and databases as "
                        + manifest.applicationId() + ". To run it beside that application, set shadow.of="
                        + manifest.applicationId() + " (docs/change/shadows.md)");
    }

    /** Keeps a shadow from making even its first start without the setting, and notes where its comparisons begin. */
    void mark(TopicCreation creation, Set<String> movedInputs, TransactionalWriter writer) {
        if (isLiveWithCopies
                && check.application().readImage().retirement().isEmpty()) { // another cluster lacks its history
            ShadowRecord.createTopic(names, creation);
            writer.begin();
            check.application().deploymentTopic().append(writer, List.of(new Entry.Live()));
            ApplicationLog.commit(writer);
        }
        if (!isShadow) {
            return;
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        History.ifAllowed(check.application().log(), manifest.applicationId())
                .flatMap(history -> history.outputsAt(manifest.createdMs()))
                .ifPresent(outputs -> outputs.topics()
                        .forEach((name, output) -> IntStream.range(
                                        0, output.offsets().size())
                                .forEach(number -> ends.put(
                                        new TopicPartition(name, number),
                                        output.offsets().get(number)))));
        String historyId = manifest.state().storesInUse().values().stream()
                .map(StateDescription::writtenTo)
                .filter(id -> !id.isEmpty() && SubstituteId.isLasting(Uuid.fromString(id)))
                .findFirst()
                .orElse("");
        ShadowRecord.createTopic(names, creation);
        writer.begin();
        ShadowRecord.ofRestore(
                        manifest.applicationId(),
                        new ShadowRecord.Saved(manifest.createdMs(), historyId),
                        ends,
                        movedInputs)
                .appendTo(writer, names, Clock.system().nowMs());
        ApplicationLog.commit(writer);
    }

    /**
     * Returns the original's outputs, which a shadow's copies continue. Its first start can then tell which of them its topology changes. Empty
     * for any other restore, or if they are unknown.
     */
    Optional<Map<String, TableOutput>> outputsOfOriginal() {
        if (!isShadow || names.equals(savedNames)) {
            return Optional.empty();
        }
        return new DeploymentTopic(check.application().log(), savedNames.id())
                .readIfAllowed()
                .deployment()
                .outputs()
                .map(all -> {
                    Map<String, TableOutput> renamed = new HashMap<>();
                    all.forEach((name, output) -> renamed.put(copies.getOrDefault(name, name), output));
                    return renamed;
                });
    }

    boolean isShadow() {
        return isShadow;
    }
}
