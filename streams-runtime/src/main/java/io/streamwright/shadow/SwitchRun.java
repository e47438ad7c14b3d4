package io.streamwright.shadow;

import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.OwnTopics;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Cut;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Requests;
import io.streamwright.control.TableOutput;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.loop.Causes;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes the steps of a switch that the two histories do not show yet.
 *
 * <p><b>Rule: the original is retired only while both stand in a {@link Cut} at the same offsets and times, and the shadow leaves that cut
 * only when all its tasks are live.</b> The retirement is the one step that decides. It uses the writer that asked for the cut, so it fails if
 * another command has touched the original since. Before it the switch can be given up, and after it only be finished.
 *
 * <p>Confined to one thread.
 */
record SwitchRun(Party original, Party shadow, ShadowRecord record, SwitchOptions options, CommandTime time) {
    /** A shadow that catches up within this time is close enough, and an instance reads a new request within it. */
    private static final long MOMENT_MS = 1_000;

    List<String> plan() {
        DeploymentImage own = shadow.readImage();
        if (isFinished(own)) {
            List<String> lines = new ArrayList<>(warningsAfterTheEnd());
            lines.add("application " + shadow.id() + " has taken over already");
            return lines;
        }
        SwitchCheck check = check();
        check.requireAccess();
        Optional<Entry.Retirement> earlier = retirementIn(original.readImage());
        if (own.isLive() || earlier.isPresent()) {
            List<String> lines = new ArrayList<>(checkAddedTables(check, earlier, own));
            lines.add("finish the switch, for which application " + original.id() + " is retired already");
            return lines;
        }
        List<String> lines = new ArrayList<>(check.beforeCut());
        lines.add("drain " + original.id() + " and " + shadow.id()
                + " at the same offsets, and compare their windows, timers, dead letters and small tables");
        lines.add("retire " + original.id());
        options.tables()
                .forEach(table -> lines.add("write the rows that differ to " + table + ", at present "
                        + new TableCorrection(shadow, record.beginning(), table).count()));
        for (String table : check.uncorrectedTables()) {
            lines.add("keep the original's rows in " + table
                    + ". If compare shows wrong ones, add --correct now: it works only during the switch");
        }
        lines.add("let " + shadow.id() + " write " + check.outputs());
        return lines;
    }

    boolean run() {
        if (isFinished(shadow.readImage())) {
            warningsAfterTheEnd().forEach(options.progress());
            return false;
        }
        SwitchCheck check = check();
        check.requireAccess();
        DeploymentImage ofOriginal = original.claim();
        DeploymentImage own = shadow.claim();
        if (isFinished(own)) {
            warningsAfterTheEnd().forEach(options.progress());
            return false;
        }
        Optional<Entry.Retirement> earlier = retirementIn(ofOriginal);
        boolean isDecided = earlier.isPresent() || own.isLive();
        if (!isDecided) {
            giveUp(ofOriginal, own); // the original must not wait while the shadow catches up
            check.beforeCut().forEach(options.progress());
        }
        checkAddedTables(check, earlier, own).forEach(options.progress());
        Cut cut = isDecided
                ? own.cutFor(shadow.id())
                        .orElseThrow(() -> new SwitchException("application " + original.id()
                                + " was retired for an earlier application " + shadow.id() + ", whose history is lost"))
                : cutOrGiveUp(check);
        try {
            if (!own.isLive()) {
                goLive(retire(earlier), check.outdatedOutputs());
            }
            // Tasks that open later are live anyway, and a shadow that cannot start must get out of its cut to be
            // repaired.
            if (!isDecided || shadow.isRunning()) {
                shadow.stopAt(cut, Map.of());
            }
            shadow.release(Optional.of(cut));
        } catch (RuntimeException failure) {
            throw new SwitchException(
                    "the switch is unfinished, and neither application may read input until you run it again: "
                            + Causes.message(failure),
                    failure);
        }
        check.afterSwitch(options.progress());
        return true;
    }

    /** Retires the original, unless that is recorded with the same corrections, and returns the tables to correct. */
    private Set<String> retire(Optional<Entry.Retirement> earlier) {
        var retirement = new Entry.Retirement(
                shadow.id(),
                Sets.union(
                        options.tables(),
                        earlier.filter(_ -> !options.accepted().contains(TableCheck.UNCORRECTED))
                                .map(Entry.Retirement::correctedTables)
                                .orElse(Set.of())));
        if (!earlier.equals(Optional.of(retirement))) {
            original.instances.commit(List.of(retirement));
        }
        if (earlier.isEmpty()) {
            options.progress().accept("application " + original.id() + " is retired");
        }
        return retirement.correctedTables();
    }

    /** Checks the corrections that earlier runs did not have, and returns warnings. */
    private List<String> checkAddedTables(SwitchCheck check, Optional<Entry.Retirement> earlier, DeploymentImage own) {
        Set<String> added = addedTables(earlier);
        if (own.isLive()) {
            return tooLateFor(added);
        }
        return added.isEmpty() || earlier.isEmpty() ? List.of() : check.beforeCorrecting(added);
    }

    /** Names the corrections that a finished switch did not have. Without any, it needs no access to the original. */
    private List<String> warningsAfterTheEnd() {
        return options.tables().isEmpty() ? List.of() : tooLateFor(addedTables(retirementIn(original.readImage())));
    }

    private Set<String> addedTables(Optional<Entry.Retirement> earlier) {
        return Sets.difference(
                        options.tables(),
                        earlier.map(Entry.Retirement::correctedTables).orElse(Set.of()))
                .immutableCopy();
    }

    private List<String> tooLateFor(Set<String> tables) {
        return tables.stream()
                .flatMap(table -> Stream.of(
                        "it is too late to correct output " + table + ": an earlier run has let the shadow write it",
                        TableCheck.uncorrected(table, shadow.readImage().deployment())))
                .toList();
    }

    boolean cancel() {
        DeploymentImage ofOriginal = original.claim();
        DeploymentImage own = shadow.claim();
        if (own.isLive() || retirementIn(ofOriginal).isPresent()) {
            throw new SwitchException("the switch cannot be cancelled, because application " + original.id()
                    + " is retired" + (isFinished(own) ? "" : ". Run it again to finish it"));
        }
        return giveUp(ofOriginal, own);
    }

    private SwitchCheck check() {
        return new SwitchCheck(original, shadow, record, options);
    }

    private boolean isFinished(DeploymentImage own) {
        return switch (own.role()) {
            case PRODUCTION, SHADOW -> false;
            case TAKEN_OVER -> own.cutFor(shadow.id()).isEmpty();
            case RETIRED -> true;
        };
    }

    private Optional<Entry.Retirement> retirementIn(DeploymentImage ofOriginal) {
        return ofOriginal
                .retirement()
                .filter(retirement -> retirement.successor().equals(shadow.id()));
    }

    private boolean giveUp(DeploymentImage ofOriginal, DeploymentImage own) {
        boolean isCut =
                ofOriginal.cutFor(shadow.id()).or(() -> own.cutFor(shadow.id())).isPresent();
        if (isCut) {
            original.release(ofOriginal.cutFor(shadow.id()));
            shadow.release(own.cutFor(shadow.id()));
        }
        return isCut;
    }

    /** Returns the shadow's cut. */
    private Cut cutOrGiveUp(SwitchCheck check) {
        var ofOriginal = new Cut(
                shadow.id(),
                original.claim()
                        .drain()
                        .map(drain -> drain.cut().map(Cut::wasDrained).orElse(true))
                        .orElse(false),
                ImmutableTable.of());
        var own = new Cut(shadow.id(), false, ImmutableTable.of());
        try {
            prepare();
            return cut(ofOriginal, own, check);
        } catch (RuntimeException failure) {
            try {
                original.release(Optional.of(ofOriginal));
                shadow.release(Optional.of(own));
            } catch (RuntimeException again) {
                failure.addSuppressed(again);
                throw new SwitchException(
                        "the switch has failed, and both applications may stand still until you run it again, or with --cancel: "
                                + Causes.message(failure),
                        failure);
            }
            throw new SwitchException(
                    "the switch was given up, and application " + original.id() + " goes on as before: "
                            + Causes.message(failure),
                    failure);
        }
    }

    /** Does whatever takes long while the original still runs. */
    private void prepare() {
        options.progress()
                .accept("waiting for " + shadow.id() + " to catch up, and for all instances to notice the switch");
        catchUp();
        for (Party party : List.of(original, shadow)) {
            party.instances.ask(Requests.Stage.ANNOUNCED);
            var _ = party.drain();
        }
        long intervalMs = Requests.lookupIntervalMs(shadow.topics());
        time.sleepMs(intervalMs + Math.min(intervalMs, MOMENT_MS));
        catchUp();
    }

    /** Lets the shadow reach the original's present offsets, and again for as long as that brings it closer. */
    private void catchUp() {
        Set<TopicPartition> inputs = shadow.application.partitionsOf(record.inputs());
        Set<TopicPartition> internal = Set.copyOf(Sets.filter(
                inputs,
                input -> OwnTopics.isRepartition(shadow.id(), input.topic())
                        || new ShadowTopics(shadow.id()).isCopy(input.topic())));
        Map<TopicPartition, Long> starts = shadow.topics().startOffsets(inputs);
        long lastMs;
        long tookMs = Long.MAX_VALUE;
        do {
            long startMs = time.monotonicMs();
            Map<TopicPartition, Long> targets = new HashMap<>(shadow.topics().stableOffsets(internal));
            targets.putAll(Maps.filterKeys(offsetsOf(original), inputs::contains));
            targets.entrySet().removeIf(target -> target.getValue() <= starts.getOrDefault(target.getKey(), 0L));
            shadow.await(targets, () -> offsetsOf(shadow), "the shadow still lags");
            lastMs = tookMs;
            tookMs = time.monotonicMs() - startMs;
        } while (tookMs > MOMENT_MS && tookMs < lastMs);
    }

    private static Map<TopicPartition, Long> offsetsOf(Party party) {
        return Maps.transformValues(party.application.offsets(), OffsetAndMetadata::offset);
    }

    private Cut cut(Cut ofOriginal, Cut own, SwitchCheck check) {
        Deployment originalRecord = original.readImage().deployment();
        Deployment shadowRecord = shadow.readImage().deployment();
        options.progress().accept("draining both applications at the same offsets");
        ReportedTimes originalTimes = original.timesAt(ofOriginal, Map.of(), originalRecord);
        while (true) {
            ReportedTimes shadowTimes = shadow.timesAt(own, original.drain().inputOffsets(), shadowRecord);
            var times = new TimeAlignment(originalTimes, shadowTimes);
            check.atCut(times, Sets.union(originalTimes.incomplete, shadowTimes.incomplete));
            if (times.forOriginal.isEmpty() && times.forShadow.isEmpty()) {
                check.whenAligned().forEach(options.progress());
                return own;
            }
            own = own.raisedTo(times.forShadow);
            if (!times.forOriginal.isEmpty()) {
                ofOriginal = ofOriginal.raisedTo(times.forOriginal);
                originalTimes = original.timesAt(ofOriginal, Map.of(), originalRecord);
            }
        }
    }

    private void goLive(Set<String> tables, Set<String> uncorrected) {
        Set<String> outdated = new HashSet<>(uncorrected);
        for (String table : tables) {
            options.progress().accept("reading " + table + " and its copy");
            if (!new TableCorrection(shadow, record.beginning(), table).run(options.progress())) {
                outdated.add(table);
                options.progress()
                        .accept("WARNING: " + shadow.readImage().deployment().warningAbout(table));
            }
        }
        DeploymentImage own = shadow.readImage();
        Deployment recorded = own.deployment();
        List<Entry> entries = new ArrayList<>(List.of(new Entry.Live()));
        recorded.topics()
                .map(topics -> withDroppedOutputs(recorded.withoutGaps().withOutdatedOutputs(outdated))
                        .withTopics(topics.live(new ShadowTopics(shadow.id()))))
                .ifPresent(live -> entries.addAll(recorded.changesTo(live)));
        // Later shadows and resets must know of the rescales, also if this version has no state.
        original.readImage().events().grownInputs().stream()
                .filter(grown -> !own.events().grownInputs().contains(grown))
                .forEach(grown -> entries.add(new Entry.Noted(grown)));
        shadow.instances.commit(entries);
    }

    /** An output that only the original has written keeps its rows, which matters if a later version writes it again. */
    private Deployment withDroppedOutputs(Deployment own) {
        Map<String, TableOutput> all = new HashMap<>(own.outputs().orElse(Map.of()));
        original.readImage()
                .deployment()
                .outputs()
                .orElse(Map.of())
                .forEach((name, output) ->
                        all.merge(name, output.with(false, true), (ours, theirs) -> ours.isWritten() ? ours : theirs));
        return all.isEmpty() ? own : own.withOutputs(all);
    }
}
