package io.streamwright.shadow;

import com.google.common.collect.Sets;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Deployment;
import io.streamwright.control.EditMarks;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import io.streamwright.loop.Clock;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Checks before a switch that the consumers of a table's output will end with the shadow's rows.
 *
 * <p><b>Rule: an output needs no question if it is corrected from a whole copy, if it agrees with a whole copy, or if the original has kept it
 * up to date through the same table operators.</b> In the last case only user code can make rows differ, which may be as harmless as a sum of
 * doubles in another order. That gets a warning, unless keys would stay for good.
 *
 * @param theirs the original's deployment record
 * @param own the shadow's
 * @param outdated takes each output that may differ from the shadow's table after the switch
 */
record TableCheck(
        Party shadow,
        ShadowRecord record,
        Deployment theirs,
        Deployment own,
        Preflight check,
        Consumer<String> outdated) {
    static final String UNCORRECTED = "uncorrected";

    private static final String RISK = ". If each key may keep its row until it changes";

    /** A correction would give the consumers of events tombstones and repeats. */
    private static final String CORRECT = ". Name it with --correct, unless its consumers take its records for events";

    /** The outputs are silent during a comparison. This many records take about a second. */
    private static final long MAX_COMPARED_RECORDS = 200_000;
    /** Opening a reader takes as long as reading this many. */
    private static final long RECORDS_PER_READER = 2_000;

    /** Asks unless a correction will give an output exactly the shadow's rows. */
    void beforeCorrecting(String output) {
        if (shadow.sparesOutput(output)) {
            check.ask(
                    "other-producers",
                    "deployment.accepted.changes protects the rows of other producers in output " + output
                            + ", which --correct would delete or replace. If it has none");
        }
        ShadowRecord.Beginning beginning = record.beginning();
        boolean knowsFirstRows = !beginning.skipsInput()
                || beginning.exactOutputs().contains(output)
                || shadow.application.partitionsOf(Set.of(output)).stream()
                        .allMatch(partition -> beginning.expectedFrom(partition) == 0);
        (knowsFirstRows
                        ? gapInCopy(output)
                        : Optional.of(
                                "the shadow began neither at the first input records nor with a savepoint of the running original, taken while no corrections were pending"))
                .ifPresent(
                        cause -> check.ask(
                                "partial-correction",
                                "output " + output + " cannot be corrected in full: " + cause
                                        + ". If it is enough to correct the keys that were written since the shadow's first start"));
    }

    boolean isTable(String output) {
        return !described(own, output).isEmpty();
    }

    /** Checks the outputs that are not corrected, while neither side writes. Returns the lines to report. */
    List<String> compare(Set<String> outputs, Consumer<PostponedComparison> postpone) {
        List<String> lines = new ArrayList<>();
        askAboutUnknownTopics();
        long left = MAX_COMPARED_RECORDS;
        // A new output has a warning of its own.
        for (String output : Sets.filter(outputs, name -> isTable(name) && !shadow.isUnwritten(name))) {
            Optional<String> gap = gapInCopy(output);
            Optional<String> doubt = doubtAbout(output);
            Optional<String> obstacle = obstacleToComparing(output);
            var comparison = new TableCorrection(shadow, record.beginning(), output);
            long records = recordsToCompare(output);
            // A copy that lacks the earlier rows cannot dispel a doubt.
            boolean canTell = doubt.isEmpty() || !record.beginning().skipsInput();
            if (gap.isPresent()) {
                ask(
                        output,
                        gap.get() + ". Reset the whole shadow to the beginning of its inputs, or "
                                + (own.obstacleToMending(output).isEmpty()
                                        ? "mend the output after the switch"
                                        : "write the table to a new topic"));
            } else if (canTell && records <= left && obstacle.isEmpty()) {
                left -= records;
                TableCorrection.Differences rows = comparison.count();
                if (rows.exist()) {
                    doubt.or(() -> Optional.of(
                                            "no update will remove the keys that the shadow lacks (with unchanged code, those of updates that its caches have merged)")
                                    .filter(_ -> rows.surplus() > 0))
                            .ifPresentOrElse(
                                    cause -> ask(output, cause + ", and there are " + rows + CORRECT),
                                    () -> lines.addAll(warningOf(output, rows)));
                }
            } else if (doubt.isPresent()) {
                ask(output, doubt.get() + CORRECT);
            } else if (obstacle.isPresent()) {
                lines.addAll(notCompared(output, obstacle.get()));
            } else {
                lines.add("output " + output + " is large, and is compared only at the end of this run");
                postpone.accept(new PostponedComparison(
                        this,
                        comparison,
                        output,
                        shadow.settledEnds(Set.of(output, new ShadowTopics(shadow.id()).copyOf(output)))));
            }
        }
        return lines;
    }

    /** A topic that user code chooses has no copy until the shadow writes it, so nothing names those that only the original has written. */
    private void askAboutUnknownTopics() {
        List<TableOutput> before = choosingTopics(theirs);
        List<TableOutput> after = choosingTopics(own);
        if (!before.isEmpty()
                && !after.isEmpty()
                && (!waysOf(before).equals(waysOf(after))
                        || Stream.concat(before.stream(), after.stream()).anyMatch(TableOutput::isOutdated))) {
            check.ask(
                    UNCORRECTED,
                    "the topics that user code chooses for a table may keep outdated rows: its operators have changed, and --correct reaches only the topics that the shadow has written"
                            + RISK);
        }
    }

    /** Returns what the consumers of an empty output will lack. */
    Optional<String> warningOfNew(String output) {
        boolean hasResults = !shadow.isUnwritten(new ShadowTopics(shadow.id()).copyOf(output));
        Optional<String> gap = gapInCopy(output);
        if (!hasResults && gap.isEmpty()) {
            return Optional.empty();
        }
        outdated.accept(output);
        if (own.obstacleToMending(output).isEmpty()) {
            return Optional.of(own.warningAbout(output));
        }
        return Optional.of("output " + output
                + (hasResults
                        ? " is empty, and the results so far stay in its copy. If it is a table, use --correct "
                                + output
                        : " is empty, and will lack each row until it changes: " + gap.orElseThrow() + ". "
                                + TableOutput.remedy(output)));
    }

    List<String> warningOf(String output, TableCorrection.Differences rows) {
        return warning(output, "differs from the shadow's copy, with " + rows);
    }

    List<String> notCompared(String output, String cause) {
        if (own.obstacleToMending(output).isEmpty()) {
            return warning(output, "is not compared with the shadow's copy: " + cause);
        }
        // Its remedy moves all consumers, which unchanged code does not need.
        return List.of("WARNING: output " + output + " is not compared (" + cause
                + "). If the new code computes other rows, each key keeps its old one until it changes. "
                + TableOutput.remedy(output));
    }

    private List<String> warning(String output, String finding) {
        outdated.accept(output);
        return List.of("output " + output + " " + finding, uncorrected(output, own));
    }

    static String uncorrected(String output, Deployment ofShadow) {
        return "WARNING: " + ofShadow.warningAbout(output)
                + (ofShadow.obstacleToMending(output).isEmpty()
                        ? ""
                        : ". Or run the same code as another shadow, and switch to that with --correct " + output);
    }

    /** Returns why the shadow may have changed rows that its copy does not show. */
    private Optional<String> gapInCopy(String output) {
        return described(own, output).stream()
                .flatMap(table -> gapInCopy(output, table).stream())
                .findFirst()
                .or(() -> expiryIn(new ShadowTopics(shadow.id()).copyOf(output)));
    }

    /** Returns what a copy may have lost on a cluster that limits its retention. */
    private Optional<String> expiryIn(String copy) {
        ShadowRecord.Beginning beginning = record.beginning();
        Map<TopicPartition, Long> starts = shadow.topics().startOffsets(shadow.application.partitionsOf(Set.of(copy)));
        if (starts.entrySet().stream()
                .anyMatch(start -> start.getValue() > beginning.endOffsets().getOrDefault(start.getKey(), 0L))) {
            return Optional.of("retention has deleted records of its copy " + copy);
        }
        // Only after a savepoint does a key without a record in the copy count as unchanged.
        long savedMs = beginning.saved().createdMs();
        boolean mayLackTombstones = !starts.isEmpty()
                && beginning.skipsInput()
                && savedMs > 0
                && shadow.topics().effectiveConfig(copy).isPresent()
                && shadow.topics().tombstoneRetentionMs(copy).orElse(Long.MAX_VALUE)
                        <= Clock.system().nowMs() - savedMs;
        return mayLackTombstones
                ? Optional.of("the shadow's savepoint is older than the delete.retention.ms of its copy " + copy
                        + ", which may have lost tombstones (a shadow from a new savepoint has them all)")
                : Optional.empty();
    }

    private Optional<String> gapInCopy(String output, TableOutput table) {
        if (table.isOutdated() || isFailingToCorrect(output)) {
            return Optional.of("a deployment or restore has changed its rows without writing them");
        }
        Set<String> edited = own.state().edits().placesBeyond(theirs.state().edits());
        if (edited.contains(EditMarks.EVERYWHERE) || !Collections.disjoint(edited, table.stores())) {
            return Optional.of("the shadow's savepoint was edited");
        }
        return record.beginning().skipsInput() && hasOtherOperators(output)
                ? Optional.of(
                        "the shadow has other operators or windows, which the rows from before its beginning may not have passed")
                : Optional.empty();
    }

    /** The record calls an output outdated only once all corrections have ended. */
    private boolean isFailingToCorrect(String output) {
        return own.corrections().outputs().contains(output)
                && CorrectionFeed.failedOutputs(own.corrections(), shadow.application.offsets())
                        .contains(output);
    }

    private Optional<String> doubtAbout(String output) {
        if (theirs.corrections().outputs().contains(output)) {
            return Optional.of(
                    "the original has not finished correcting it after a restore or rebuild, which it does once it has caught up");
        }
        if (theirs.resends().containsKey(output)) {
            return Optional.of("the original has not finished sending it the rows that it lacks");
        }
        if (described(theirs, output).stream().anyMatch(TableOutput::isOutdated)) {
            return Optional.of("a deployment or restore of the original has left it outdated");
        }
        return hasOtherOperators(output)
                ? Optional.of("the two versions compute it with different operators, windows or key serializers")
                : Optional.empty();
    }

    private boolean hasOtherOperators(String output) {
        return theirs.outputs().isPresent()
                && !shadow.isUnwritten(output)
                && !wayTo(output, theirs).equals(wayTo(output, own));
    }

    private Optional<List<Object>> wayTo(String output, Deployment side) {
        Set<String> windows = side.descriptions().values().stream()
                .filter(store -> store.isOfWindowedAggregation()
                        && !store.isOrphaned()
                        && store.outputs().contains(output))
                .map(StateDescription::shape)
                .collect(Collectors.toSet());
        return Optional.of(described(side, output))
                .filter(tables -> !tables.isEmpty())
                .map(tables -> List.of(waysOf(tables), windows));
    }

    private static Set<List<String>> waysOf(List<TableOutput> tables) {
        return tables.stream()
                .map(table -> List.of(table.operators(), table.keyFormat()))
                .collect(Collectors.toSet());
    }

    /** Returns the table whose sink names an output. If no sink does, it may have the rows of each table that chooses its topics. */
    private List<TableOutput> described(Deployment side, String output) {
        List<TableOutput> named = tablesOf(side, output::equals).toList();
        return !named.isEmpty() || namedOutputs(side).contains(output) ? named : choosingTopics(side);
    }

    private List<TableOutput> choosingTopics(Deployment side) {
        return tablesOf(side, Predicate.not(namedOutputs(side)::contains))
                .filter(table -> table.obstacle().equals(Optional.of(TableOutput.Obstacle.ROUTED)))
                .toList();
    }

    private Stream<TableOutput> tablesOf(Deployment side, Predicate<String> outputs) {
        return side.outputs().orElse(Map.of()).entrySet().stream()
                .filter(entry -> outputs.test(declaredName(entry.getKey())))
                .map(Map.Entry::getValue)
                .filter(TableOutput::isWritten);
    }

    private Set<String> namedOutputs(Deployment side) {
        return side.topics().map(RecordedTopics::outputs).orElse(Set.of()).stream()
                .map(this::declaredName)
                .collect(Collectors.toSet());
    }

    /** An output that the topology reads is recorded under the name of its copy. */
    private String declaredName(String topic) {
        return new ShadowTopics(record.original()).declaredName(new ShadowTopics(shadow.id()).declaredName(topic));
    }

    private long recordsToCompare(String output) {
        return Stream.of(output, new ShadowTopics(shadow.id()).copyOf(output))
                .mapToLong(topic -> shadow.sizeOf(topic)
                        + RECORDS_PER_READER
                                * shadow.application.partitionsOf(Set.of(topic)).size())
                .sum();
    }

    private Optional<String> obstacleToComparing(String output) {
        var access = new Preflight(shadow.application, Set.of(), SwitchException::new);
        access.need(output, AclOperation.READ);
        if (!access.missingAcls().isEmpty()) {
            return Optional.of("this user lacks READ on it");
        }
        return described(own, output).stream()
                .flatMap(table -> table.obstacle().stream())
                .filter(TableOutput.Obstacle.SHARED::equals)
                .findAny()
                .map(_ -> "several branches write it, whose order decides a key's last value");
    }

    private void ask(String output, String cause) {
        outdated.accept(output);
        check.ask(UNCORRECTED, "output " + output + " may keep outdated rows: " + cause + RISK);
    }
}
