package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.OutputTopic;
import io.streamwright.control.TableOutput;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Keeps what a start decides for the outputs that differ from their tables: each gets its table's rows again, or is marked as outdated.
 *
 * <p><b>Rule: an output that gets the rows and had no record is not outdated.</b> Used for one check.
 */
final class OutputMarks {
    private final Declaration declared;
    private final LogFacts facts;
    private final OutputHistory history;
    private final Map<String, OutputPath> paths;

    /** Gives the topic of an output, which for a shadow is its copy. */
    private final UnaryOperator<String> writtenFor;

    private final Map<String, OutputTopic> topics;
    private final Deployment before;
    private final DeploymentReport report;

    /** The outputs that this start finds to differ from their tables. */
    private final Set<String> outdated = new TreeSet<>();

    /** The outputs that this start finds to lack rows, and that get them. */
    private final Set<String> resent = new HashSet<>();

    /** Those among them that had no record, and so need nothing else. */
    private final Set<String> emptied = new HashSet<>();

    OutputMarks(
            Declaration declared,
            LogFacts facts,
            OutputHistory history,
            Map<String, OutputPath> paths,
            UnaryOperator<String> writtenFor,
            DeploymentReport report) {
        this.declared = declared;
        this.facts = facts;
        this.history = history;
        this.paths = paths;
        this.writtenFor = writtenFor;
        this.before = facts.image().deployment();
        this.topics = Map.copyOf(Maps.transformEntries(paths, this::topicOf));
        this.report = report;
    }

    private OutputTopic topicOf(String name, OutputPath path) {
        return new OutputTopic(
                writtenFor.apply(name).equals(name) ? facts.idOf(name) : "",
                path.hasWindows(declared.topology()),
                obstacleToMending(name, path, declared.accepted()),
                Optional.empty());
    }

    static Optional<String> obstacleToMending(String name, OutputPath path, AcceptedChanges accepted) {
        return path.obstacleToMending()
                .map(TableOutput.Obstacle::text)
                .or(() -> accepted.has(AcceptedChanges.Kind.OUTPUT, name)
                        ? Optional.of(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + " lists it as shared")
                        : Optional.empty());
    }

    /** Lets the tasks send the rows that an output lacks, if they can. Returns whether it then equals its table. */
    boolean resend(String name, OutputPath path) {
        boolean isEmpty = !history.hasRecords(name);
        if (canResend(name, path)) {
            resent.add(name);
            if (isEmpty) {
                emptied.add(name);
            }
        }
        return emptied.contains(name);
    }

    /** A shadow's copy must have only what the shadow has computed. */
    boolean canResend(String name, OutputPath path) {
        return path.takesRows()
                && writtenFor.apply(name).equals(name)
                && !declared.accepted().has(AcceptedChanges.Kind.OUTPUT, name);
    }

    /** Returns whether the rows that this start lets the tasks send are all that an output will have. */
    boolean isEmptied(String name) {
        return emptied.contains(name);
    }

    void outdate(String name) {
        if (!emptied.contains(name) && outdated.add(name)) {
            warn(name);
        }
    }

    /** Marks an output whose finding the caller has reported in its own words. */
    void outdateAsReported(String name) {
        outdated.add(name);
    }

    void warn(String name) {
        report.warning(TableOutput.warning(name, obstacleOf(name)));
    }

    Optional<String> obstacleOf(String name) {
        return Objects.requireNonNull(topics.get(name)).obstacle();
    }

    /** Returns a deployment record with these decisions. */
    Deployment addTo(Deployment next) {
        return next.withOutputTopics(Maps.transformEntries(topics, this::withResend))
                .withOutdatedOutputs(outdated);
    }

    /** The rows that the tasks have sent so far may be those of other operators. */
    private OutputTopic withResend(String name, OutputTopic topic) {
        if (resent.contains(name)) {
            Map<String, String> settings = facts.existing().contains(name)
                    ? facts.topics().effectiveConfig(name).orElse(Map.of())
                    : Map.of();
            return topic.withResend(Optional.of(Entry.Mend.first(name, AgeLimits.maxAgeMs(settings))));
        }
        OutputTopic owed = topic.withResend(Optional.ofNullable(before.resends().get(name))
                .filter(_ -> canResend(name, Objects.requireNonNull(paths.get(name)))));
        return before.state().graph().equals(Optional.of(declared.graph())) ? owed : owed.startingOver();
    }
}
