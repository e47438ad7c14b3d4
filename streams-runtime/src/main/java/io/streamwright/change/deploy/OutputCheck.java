package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.control.Deployment;
import io.streamwright.control.KeyLayout;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import io.streamwright.migration.UnrecordedOutputs;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Decides what a deployment owes to the outputs of its tables.
 *
 * <p><b>Rule: an output whose rows are computed differently than before is corrected if a fill gives its table all rows, and is otherwise
 * marked as outdated, until it is mended.</b> An output that is new, recreated or written again also gets its table's rows, and is not
 * outdated if its topic was empty. <b>If only a store could make an output equal to its table again, the start is refused.</b>
 * Used for one check.
 */
final class OutputCheck {
    private final Declaration declared;
    private final Map<String, OutputPath> paths;

    /** Gives the topic of an output, which for a shadow is its copy. */
    private final UnaryOperator<String> writtenFor;

    private final Deployment before;
    private final Deployment next;
    private final RecordedOperators recorded;
    private final DeploymentReport report;
    private final OutputDescriptions descriptions;
    private final OutputHistory history;
    private final OutputFill fill;
    private final StorelessOutputCheck storeless;
    private final OutputMarks marks;
    private final CorrectionPlan corrections;

    OutputCheck(
            Declaration declared,
            LogFacts facts,
            Map<String, OutputPath> paths,
            UnaryOperator<String> writtenFor,
            Matching matching,
            Deployment next,
            DeploymentReport report) {
        this.declared = declared;
        this.paths = paths;
        this.writtenFor = writtenFor;
        this.before = facts.image().deployment();
        this.next = next;
        this.recorded = matching.recorded();
        this.report = report;
        this.descriptions = new OutputDescriptions(declared.topology(), matching.graph());
        this.history = new OutputHistory(declared.topology(), facts);
        this.fill = new OutputFill(declared.topology(), facts, next);
        this.storeless = new StorelessOutputCheck(declared, before, matching, history, fill, writtenFor, report);
        this.marks = new OutputMarks(declared, facts, history, paths, writtenFor, report);
        this.corrections =
                new CorrectionPlan(facts, next, recorded, descriptions, history, fill, marks, declared.accepted());
    }

    /** Returns the next deployment record, with its outputs and corrections. */
    Deployment run() {
        paths.forEach(this::checkTopic);
        corrections.carryOver(paths);
        Map<String, TableOutput> outputs = new HashMap<>(Maps.transformEntries(
                before.outputs().orElse(Map.of()), (name, former) -> former.with(false, missesUpdates(name, former))));
        paths.forEach((name, path) -> {
            TableOutput now = descriptions.of(path);
            Optional<TableOutput> former = before.outputs()
                    .map(all -> Optional.ofNullable(all.get(name)))
                    .orElseGet(() -> unrecorded(name, path, now));
            if (storeless.refuses(name, path, former, now)) {
                marks.outdateAsReported(name);
            } else {
                former.ifPresentOrElse(old -> compare(name, path, old, now), () -> checkNew(name, path));
            }
            if (before.resends().containsKey(name) && !marks.canResend(name, path)) {
                marks.outdate(name);
            }
            outputs.put(
                    name, now.with(true, former.filter(TableOutput::isOutdated).isPresent() && !marks.isEmptied(name)));
        });
        Deployment corrected = next.withCorrections(corrections.toEntry());
        if (declared.topology().tables().all().isEmpty() && outputs.isEmpty()) {
            return corrected;
        }
        Deployment result = marks.addTo(corrected.withOutputs(outputs));
        result.outputsToMend().forEach(name -> report.warning(result.warningAbout(name)));
        return result;
    }

    /** A topic that was deleted has lost its rows. */
    private void checkTopic(String name, OutputPath path) {
        if (history.isRecreated(name) && history.hasRows(path) && !marks.resend(name, path)) {
            marks.outdate(name);
        }
    }

    /** Returns whether an output that is no longer written comes to differ from its table. */
    private boolean missesUpdates(String name, TableOutput output) {
        return output.isOutdated()
                || before.corrections().outputs().contains(name)
                || before.resends().containsKey(name)
                || fill.isBehindUnfinishedStore(output)
                || (output.stores().isEmpty() && hasInputThatIsStillRead(name))
                || output.stores().stream()
                        .anyMatch(store ->
                                OutputHistory.isInUse(next.descriptions().get(store)));
    }

    private boolean hasInputThatIsStillRead(String name) {
        return recorded.graph().stream()
                .flatMap(known -> known.sinkOf(name).map(known::inputsBefore).stream())
                .anyMatch(inputs -> !Collections.disjoint(
                        inputs, declared.layout().inputPartitions(_ -> true).keySet()));
    }

    /** Takes an output of a record that describes none. Returns nothing if it is certainly new. */
    private Optional<TableOutput> unrecorded(String name, OutputPath path, TableOutput now) {
        boolean isNamed = declared.topology().outputs(declared.applicationId()).contains(name);
        return switch (new UnrecordedOutputs(before, next.state(), recorded::storesBefore)
                .of(name, now, isNamed, () -> history.hasConsumedInput(path))) {
            case UnrecordedOutputs.Past.None _ -> Optional.empty();
            case UnrecordedOutputs.Past.Known(TableOutput former) -> Optional.of(former);
            case UnrecordedOutputs.Past.Untold _ -> {
                if (path.hasComputedRows()) {
                    marks.warn(name); // unmarked, since most such starts change no code
                }
                yield Optional.of(now);
            }
            case UnrecordedOutputs.Past.Replaced _ -> {
                marks.outdate(name);
                yield Optional.of(now);
            }
        };
    }

    private void checkNew(String name, OutputPath path) {
        if (path.isOfDatabase()) {
            return; // a mirror fills itself
        }
        boolean lacksRows = !fill.isFilled(path) && history.hasRows(path) && !marks.resend(name, path);
        if (lacksRows && marks.obstacleOf(name).isPresent()) {
            marks.outdateAsReported(name);
            report.warning("output " + name
                    + " is not filled: it is new, and gets the existing rows and open windows of its table"
                    + (path.stores().isEmpty() ? "" : " " + path.stores()) + " only when they change. "
                    + TableOutput.remedy(name));
        } else if (lacksRows || history.hasRecords(writtenFor.apply(name))) {
            marks.outdate(name); // the record forgets a former output in a reset, or in a restore under a new id
        }
    }

    private void compare(String name, OutputPath path, TableOutput former, TableOutput now) {
        boolean losesFill = fill.losesFill(name, path, former, now);
        if (!losesFill && !fill.begins() && now.with(true, former.isOutdated()).equals(former)) {
            return; // other instances may already follow what the first one has decided
        }
        // No update replaces a row whose key had other bytes, and toTable retracts no former rows.
        if (losesFill
                || !former.keyFormat().equals(now.keyFormat())
                || path.stores().stream().filter(fill::clears).anyMatch(this::hasAnotherKeySerde)
                || fill.isReplacedBeforeStream(path)) {
            marks.outdate(name);
        }
        boolean hasOtherOperators = OutputDescriptions.hasOtherOperators(former, now);
        boolean mayDiffer = hasOtherOperators
                || former.isOutdated()
                || !former.isWritten()
                || before.corrections().outputs().contains(name);
        Set<String> unsent = mayDiffer ? Sets.filter(now.stores(), fill::isQuiet) : Set.of();
        if (!former.isWritten()
                && (former.isOutdated()
                        || !now.stores().stream().allMatch(fill::sends)
                        || !before.descriptions().keySet().containsAll(former.stores()))) {
            if (fill.isFilled(path) || !history.hasRows(path) || !marks.resend(name, path)) {
                marks.outdate(name); // the application has run without it
            }
        }
        if (fill.isFilled(path) || !unsent.isEmpty()) {
            // A store that is rebuilt under its name retracts its own rows, but only through the present operators.
            corrections.replace(
                    name,
                    path,
                    former,
                    hasOtherOperators || former.isOutdated()
                            ? former.stores()
                            : Sets.filter(
                                    former.stores(),
                                    store -> !now.stores().contains(store) || fill.isClearedQuietly(store)),
                    unsent);
        } else if ((hasOtherOperators || !hasSameRows(former, now)) && !isRestoredInstead(former, now)) {
            marks.outdate(name); // no table is rebuilt
        }
    }

    private boolean hasAnotherKeySerde(String store) {
        StateDescription old = before.descriptions().get(store);
        StateDescription present = next.descriptions().get(store);
        return old != null && present != null && !KeyLayout.of(present).mayHaveSerdeOf(KeyLayout.of(old));
    }

    /** Returns whether each store that is new to an output only stands at another place on its way, or is read from the same topic. */
    private boolean hasSameRows(TableOutput former, TableOutput now) {
        Map<String, StateDescription> old = Maps.filterKeys(before.descriptions(), former.stores()::contains);
        return former.stores().isEmpty()
                || Maps.filterKeys(next.descriptions(), Sets.difference(now.stores(), former.stores())::contains)
                        .entrySet()
                        .stream()
                        .allMatch(added -> fill.isQuiet(added.getKey())
                                || old.entrySet().stream()
                                        .anyMatch(store -> store.getValue()
                                                        .topic()
                                                        .equals(added.getValue().topic())
                                                || recorded.storesBefore(store.getKey())
                                                        .contains(added.getKey())));
    }

    /** Returns whether a restore has removed all former stores and brought back the present ones. It has then noted all keys. */
    private boolean isRestoredInstead(TableOutput former, TableOutput now) {
        return former.obstacle().isEmpty()
                && former.stores().stream().noneMatch(history::wasInUse)
                && now.stores().stream()
                        .allMatch(store -> before.corrections().all().stream()
                                .anyMatch(owed ->
                                        owed.outputs().isEmpty() && owed.store().equals(store)));
    }
}
