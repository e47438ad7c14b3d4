package io.streamwright.shadow;

import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.ExpiringRecords;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Causes;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;

/**
 * Lets a switch go ahead unasked only where it is known to be exact. It changes nothing. Confined to one thread.
 *
 * <p>That takes the same inputs, operators that {@linkplain OperatorTime#UNREPEATABLE repeat their results}, the {@linkplain TimeAlignment same
 * times}, the {@linkplain HeldCheck same held records}, {@linkplain StateCheck whole state}, the {@linkplain SkipCheck same skipped records}, and {@linkplain TableCheck outputs with the shadow's rows}.
 */
final class SwitchCheck {
    private final Party original;
    private final Party shadow;
    private final ShadowRecord record;
    private final Set<String> tables;
    private final ShadowTopics names;
    private final Preflight check;
    private final Set<String> outputs;
    private final Set<String> outdated = new HashSet<>();
    private final Set<String> givenWarnings = new HashSet<>();
    private final List<PostponedComparison> postponed = new ArrayList<>();

    SwitchCheck(Party original, Party shadow, ShadowRecord record, SwitchOptions options) {
        this.original = original;
        this.shadow = shadow;
        this.record = record;
        this.tables = options.tables();
        this.names = new ShadowTopics(shadow.id());
        this.check = new Preflight(shadow.application, options.accepted(), SwitchException::new);
        this.outputs = declared(Sets.filter(shadow.topics().names(), names::isCopy));
    }

    Set<String> outputs() {
        return outputs;
    }

    /** Checks what every run needs, also one that finishes an earlier one. */
    void requireAccess() {
        var ofOriginal = new Preflight(original.application, Set.of(), SwitchException::new);
        for (Preflight side : List.of(ofOriginal, check)) {
            side.needGroup();
            side.needWriter();
            side.need(DeploymentTopic.nameFor(side.application().id()), AclOperation.READ, AclOperation.WRITE);
        }
        if (!ofOriginal.missingAcls().isEmpty()) {
            ofOriginal.refuse("give the settings of the original's user with --original-config-file");
        }
        ofOriginal.conclude();
        outputs.forEach(output -> check.need(output, AclOperation.WRITE));
        for (String table : tables) {
            if (outputs.contains(table)) {
                check.need(table, AclOperation.READ);
            } else {
                check.refuse("there is no output " + table + " to correct. Choose among " + outputs);
            }
        }
        check.requireAcls();
        original.application.requireWholeState();
        shadow.application.requireWholeState();
        Set<String> written = Sets.union(tables, declared(readCopies()));
        Map<String, Integer> counts = shadow.topics()
                .partitionCounts(Sets.union(outputs, Set.copyOf(Collections2.transform(outputs, names::copyOf))));
        for (String output : outputs) {
            if (!counts.containsKey(output)) {
                check.refuse("output " + output
                        + " does not exist. Create it, or delete its copy if the shadow no longer writes that");
            } else if (written.contains(output) && !counts.get(output).equals(counts.get(names.copyOf(output)))) {
                check.refuse("output " + output + " and its copy differ in their partition counts. Start a new shadow");
            }
        }
        check.conclude();
    }

    /** Checks what shows while both run, and returns warnings. */
    List<String> beforeCut() {
        DeploymentImage image = original.readImage();
        image.retirement().ifPresent(retirement -> check.refuse(retirement.explain(original.id())));
        if (image.cutFor(original.id()).isPresent() || image.role() == DeploymentImage.Role.SHADOW) {
            check.refuse("application " + original.id() + " is a shadow itself. Switch to it first");
        }
        if (shadow.readImage().drain().filter(drain -> drain.cut().isEmpty()).isPresent()) {
            check.refuse("the shadow is drained, and cannot catch up. Resume it");
        }
        check.conclude();
        List.of(original, shadow)
                .forEach(party ->
                        ExpiringRecords.findings(party.topics(), party.id()).forEach(check::refuse));
        checkRunning(original);
        checkRunning(shadow);
        Deployment own = shadow.readImage().deployment();
        var state = new StateCheck(original, shadow, record, image.deployment(), own);
        state.ask(check);
        var rows = new TableCheck(shadow, record, image.deployment(), own, check, outdated::add);
        state.askAboutAdoptedStores(check, Sets.union(tables, Sets.filter(outputs, output -> !rows.isTable(output))));
        new HeldCheck(original, shadow).askAboutJoins(outputs, image.deployment(), own, check);
        tables.forEach(rows::beforeCorrecting);
        if (!readCopies().isEmpty()) {
            ask(
                    "own-output",
                    "the shadow reads copies of its outputs " + declared(readCopies())
                            + ". It will write both and go on reading the copies, and so must keep the setting shadow.of. If no other producer writes these outputs");
        }
        askAboutWallClock(Maps.filterKeys(
                shadow.application.offsets(), input -> record.inputs().contains(input.topic())));
        check.conclude();
        return warnings(image.deployment(), own);
    }

    private void checkRunning(Party party) {
        if (!party.isRunning()) {
            check.refuse(
                    "no instance of application " + party.id()
                            + " runs, so it cannot be drained. Start it; on the embedded log, both versions must run in one process");
            return;
        }
        try {
            party.instances.requireOwn("switched");
        } catch (GroupMaxSizeReachedException foreign) {
            check.refuse(
                    "application " + party.id()
                            + " runs on Kafka Streams, or another command holds its group. Kafka Streams cannot be drained: move the application under its own id (docs/from-kafka-streams/migration.md)");
        }

        party.readImage()
                .deployment()
                .topics()
                .ifPresent(topics -> refuseSinks(party, topics.internal().keySet()));
    }

    private void refuseSinks(Party party, Set<String> topics) {
        topics.stream()
                .flatMap(topic -> SinkDefinition.readerOf(party.id(), topic).stream())
                .forEach(sink -> check.refuse("application " + party.id() + " has the database sink " + sink
                        + ", whose position cannot be carried over. Deploy the new version under the id "
                        + original.id() + " (docs/change/deployment.md)"));
    }

    private List<String> warnings(Deployment recorded, Deployment own) {
        Optional<RecordedTopics> ofOriginal = recorded.topics();
        List<String> lines = new ArrayList<>(
                warningsOfNewOutputs(new TableCheck(shadow, record, recorded, own, check, outdated::add)));
        lines.addAll(warningsOfCorrections(tables));
        new StateCheck(original, shadow, record, recorded, own)
                .warningOfAdoptedStores()
                .ifPresent(lines::add);
        // A copy outlasts the version of the shadow that has written it.
        Set<String> written =
                own.topics().map(topics -> declared(topics.outputs())).orElse(outputs);
        if (ofOriginal.isEmpty()) {
            lines.add(
                    "the original has not recorded its outputs, as it has no state. Check that the shadow writes them all: it names "
                            + written);
        }
        ofOriginal
                .map(topics -> Sets.difference(declared(topics.outputs()), written))
                .filter(dropped -> !dropped.isEmpty())
                .ifPresent(dropped -> lines.add("the shadow does not write the original's outputs " + dropped
                        + ", unless its code chooses them for each record"));
        ofOriginal
                .flatMap(theirs -> own.topics()
                        .map(ours -> Sets.symmetricDifference(declared(theirs.inputs()), declared(ours.inputs()))))
                .filter(differing -> !differing.isEmpty())
                .ifPresent(differing -> lines.add("only one version read " + differing + " at its start"));
        shadow.deadLetterTopic
                .filter(topic -> !shadow.isUnwritten(topic))
                .ifPresent(topic -> lines.add("the dead letters of " + original.id() + " in " + topic
                        + " cannot be replayed once it is retired (docs/change/shadows.md)"));
        List.of(original, shadow)
                .forEach(party ->
                        ExpiringRecords.doubt(party.topics(), party.id()).ifPresent(lines::add));
        return Lists.transform(lines, line -> "WARNING: " + line);
    }

    private List<String> warningsOfCorrections(Set<String> corrected) {
        return corrected.stream()
                .filter(table -> !shadow.isUnwritten(table))
                .map(
                        table -> "--correct deletes the keys of " + table
                                + " that the shadow lacks, also those of other producers. If it has any, stop here and leave it out")
                .toList();
    }

    /** Returns the outputs of tables that have rows of the original, and are not corrected. */
    List<String> uncorrectedTables() {
        var rows = new TableCheck(
                shadow,
                record,
                original.readImage().deployment(),
                shadow.readImage().deployment(),
                check,
                outdated::add);
        return Sets.difference(outputs, tables).stream()
                .filter(output -> rows.isTable(output) && !shadow.isUnwritten(output))
                .toList();
    }

    /** Checks only some corrections, and returns warnings. */
    List<String> beforeCorrecting(Set<String> corrected) {
        Deployment theirs = original.readImage().deployment();
        Deployment own = shadow.readImage().deployment();
        new StateCheck(original, shadow, record, theirs, own).askAboutAdoptedStores(check, corrected);
        corrected.forEach(new TableCheck(shadow, record, theirs, own, check, outdated::add)::beforeCorrecting);
        check.conclude();
        return Lists.transform(warningsOfCorrections(corrected), line -> "WARNING: " + line);
    }

    /** Gives each warning once. A copy can get its first records during the switch. */
    private List<String> warningsOfNewOutputs(TableCheck rows) {
        List<String> lines = new ArrayList<>();
        for (String output : Sets.filter(Sets.difference(outputs, tables), shadow::isUnwritten)) {
            rows.warningOfNew(output).filter(givenWarnings::add).ifPresent(lines::add);
        }
        return lines;
    }

    /** Checks what the tasks have reported in the cut. */
    void atCut(TimeAlignment times, Set<String> unreported) {
        for (Party party : List.of(original, shadow)) {
            askAboutWallClock(party.drain().offsets());
            refuseSinks(party, Inventory.topicsOf(party.drain().offsets().keySet()));
        }
        Map<TopicPartition, Long> theirs = original.drain().inputOffsets();
        Map<TopicPartition, Long> ours = shadow.drain().inputOffsets();
        Set<String> read = Inventory.topicsOf(ours.keySet());
        askAboutInputs(Inventory.topicsOf(theirs.keySet()), read);
        Maps.filterKeys(theirs, input -> read.contains(input.topic())).forEach((input, offset) -> {
            Long own = ours.get(input);
            if (own == null) {
                check.refuse("the shadow has not noticed the new partition " + input + " yet. Try again when it has");
            } else if (own > offset
                    && !CommittedScan.scan(
                            shadow.application.log(), input, offset, own, found -> found.offset() >= own)) {
                check.refuse("the shadow is ahead in " + input
                        + ", because the original was rewound. Try again when that has caught up");
            }
        });

        if (!unreported.isEmpty()) {
            ask(
                    "other-windows",
                    "the tasks that read " + unreported
                            + " have not reported all times of their operators, as after a restart during the drain. Try again. If their results around the switch may be missing or repeated");
        } else if (!times.unmatched.isEmpty()) {
            ask(
                    "other-windows",
                    "the operators with the stores " + times.unmatched
                            + " depend on event time, and differ between the versions in their names, windows, partitions, timestamps or outputs, or in the windows that they have yet to emit. If their results around the switch may be missing or repeated");
        }
        check.conclude();
    }

    /** Checks what both sides have written up to the cut, and returns the lines to report. */
    List<String> whenAligned() {
        Set<String> uncorrected = Sets.difference(outputs, tables);
        new SkipCheck(original, shadow, record.beginning(), check).run(uncorrected);
        Deployment theirs = original.readImage().deployment();
        Deployment own = shadow.readImage().deployment();
        new HeldCheck(original, shadow).askAtCut(check);
        new StateCheck(original, shadow, record, theirs, own).askAtCut(check);
        var rows = new TableCheck(shadow, record, theirs, own, check, outdated::add);
        tables.forEach(rows::beforeCorrecting); // the shadow may since have failed to correct its copy
        List<String> lines = rows.compare(uncorrected, postponed::add);
        check.conclude();
        Stream<String> warnings = Stream.concat(warningsOfNewOutputs(rows).stream(), check.answered().stream());
        return Stream.concat(lines.stream(), warnings.map(line -> "WARNING: " + line))
                .toList();
    }

    /** Compares the tables that were too large for the cut, while the successor runs. */
    void afterSwitch(Consumer<String> progress) {
        outdated.clear();
        postponed.forEach(comparison -> comparison.run(progress));
        if (outdated.isEmpty()) {
            return;
        }
        try {
            Deployment recorded = shadow.readImage().deployment();
            shadow.instances.commit(recorded.changesTo(recorded.withOutdatedOutputs(outdated)));
        } catch (KafkaException failure) { // the switch is complete
            progress.accept(
                    "the status does not show the outputs " + outdated + " as outdated: " + Causes.message(failure));
        }
    }

    /** Returns the outputs that the checks so far have found to differ from the shadow's tables, or could not compare. */
    Set<String> outdatedOutputs() {
        return outdated;
    }

    private void askAboutInputs(Set<String> ofOriginal, Set<String> ofShadow) {
        Set<String> differing = Sets.symmetricDifference(declared(ofOriginal), declared(ofShadow));
        if (!differing.isEmpty()) {
            ask(
                    "other-inputs",
                    "only one version reads " + differing
                            + ", so their records have results only on one side of the switch. If that is intended");
        }
    }

    private void askAboutWallClock(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Set<String> inputs = Inventory.topicsOf(Maps.filterValues(
                        offsets,
                        offset ->
                                CommittedTime.decode(offset.metadata()).saved().get(OperatorTime.UNREPEATABLE)
                                        != OffsetValues.NONE)
                .keySet());
        if (!inputs.isEmpty()) {
            ask(
                    "wall-clock",
                    "the tasks that read " + inputs
                            + " depend on timing, which differs between two applications: they use the wall clock, or have a processor with stores, timers or punctuations whose records can arrive in another order. If their results around the switch may be missing or repeated");
        }
    }

    private void ask(String answer, String finding) {
        check.ask(answer, finding);
    }

    private Set<String> readCopies() {
        return shadow.readImage()
                .deployment()
                .topics()
                .map(topics -> topics.readCopies(names))
                .orElse(Set.of());
    }

    /** The original has copies too if it was a shadow once. */
    private Set<String> declared(Set<String> topics) {
        return topics.stream()
                .map(names::declaredName)
                .map(new ShadowTopics(original.id())::declaredName)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
