package io.streamwright.change.deploy;

import io.streamwright.StreamsConfig;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.control.Fill;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.topology.RowKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the stores and internal topics that are kept, new, orphaned or incompatible, compared with the application's
 * earlier runs.
 *
 * <p><b>Rule: a proven harm to state stops the start unless the user has accepted it</b>, in the replacement jars too.
 *
 * <p>Confined to the thread that runs the {@link DeploymentCheck}.
 */
public final class DeploymentReport {
    static final String DRAIN =
            "start the previous version and run streamwright drain; then stop it, start this one and run streamwright resume";

    private static final Logger LOG = LoggerFactory.getLogger(DeploymentReport.class);

    private final String applicationId;
    private final AcceptedChanges accepted;
    private final List<String> kept = new ArrayList<>();
    private final List<String> added = new ArrayList<>();
    private final List<String> orphaned = new ArrayList<>();
    private final List<String> incompatible = new ArrayList<>();

    private final Set<String> warnings = new LinkedHashSet<>();

    private final List<String> empty = new ArrayList<>();
    private final Set<String> impaired = new HashSet<>();
    private Fill fill = Fill.NONE;

    DeploymentReport(String applicationId, AcceptedChanges accepted) {
        this.accepted = accepted;
        this.applicationId = applicationId;
    }

    void used(String resource, boolean exists) {
        (exists ? kept : added).add(resource);
    }

    void filled(Fill planned) {
        fill = planned;
    }

    void startsEmpty(String store) {
        empty.add(store);
    }

    void orphaned(String resource) {
        orphaned.add(resource);
    }

    boolean accepts(Kind kind, String name) {
        return accepted.has(kind, name);
    }

    void incompatible(Kind kind, String store, String reason) {
        incompatible(kind, "store", store, reason);
    }

    /** Refuses the start, or warns if the change is accepted. */
    void incompatible(Kind kind, String resource, String name, String reason) {
        String text = resource + " " + name + ": " + reason + ". [" + kind.entryFor(name) + "]";
        if (kind != Kind.KEYS && kind != Kind.VALUES) {
            impaired.add(name);
        }
        if (accepts(kind, name)) {
            warning("accepted: " + text);
        } else {
            incompatible.add(text);
        }
    }

    void abandoned(String store, RowKind work, String reason) {
        incompatible(
                Kind.PENDING,
                store,
                "it holds " + describe(work) + ", but "
                        + reason
                        + (work == RowKind.CALLS
                                ? ", or " + DRAIN
                                : ", or run the previous version until nothing is pending"));
    }

    void hidden(String store, String changelog, RowKind work) {
        incompatible(
                Kind.PENDING,
                store,
                "its changelog has an open transaction that has not timed out. It may hide " + describe(work)
                        + ", which this version would abandon. Start again later, or let an administrator run: streamwright transactions --repair "
                        + changelog);
    }

    private static String describe(RowKind work) {
        return work.pendingWork().orElse("windows that are emitted only when they close");
    }

    void unforwarded(String store) {
        incompatible(
                Kind.PENDING,
                store,
                "it is no longer in the topology, but the edits of a savepoint wait to be forwarded from it. Run the previous version first");
    }

    void unwritten(String sink, long offsets) {
        incompatible(
                Kind.PENDING,
                "sink",
                sink,
                "it is no longer in the topology, but has not written the last " + offsets
                        + " offsets of its topic. Keep it under that name, or " + DRAIN);
    }

    void unread(String topic, boolean isNeedless) {
        if (isNeedless) {
            warning(
                    "topic " + topic
                            + " is no longer in the topology, so its unread updates do not reach the table that was removed or renamed");
            return;
        }
        incompatible(
                Kind.PENDING,
                "topic",
                topic,
                "it is no longer in the topology, but has unread records or an open transaction."
                        + " Keep its name, or " + DRAIN);
    }

    void replacedTooEarly(String former, String successor, String reason, String remedy) {
        incompatible(
                Kind.PENDING,
                "topic",
                former,
                reason + ", but a change of combining replaces it with " + successor + ". To switch, " + remedy);
    }

    void warning(String text) {
        warnings.add(text);
    }

    /** Warns that a store may have wrong rows. */
    void doubtful(String store, String reason) {
        impaired.add(store);
        warning("store " + store + " " + reason);
    }

    /** Returns the stores and topics whose records may be wrong or lost if the start goes ahead. */
    Set<String> impaired() {
        return impaired;
    }

    boolean isCompatible() {
        return incompatible.isEmpty();
    }

    void requireCompatible() {
        if (!isCompatible()) {
            throw new IncompatibleDeploymentException(
                    "application " + applicationId + " cannot continue from its existing state:\n  "
                            + String.join("\n  ", incompatible)
                            + "\nDeleting local state does not help. To rebuild all state, reset the application with --to-earliest, or use a new"
                            + " application.id. To continue although results may be wrong, list the names in brackets in "
                            + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + ". Other findings: " + summary());
        }
    }

    public void log() {
        LOG.info("deployment of application {}: {}", applicationId, summary());
        if (!fill.targets().isEmpty()) {
            LOG.info(
                    "application {} fills {} from their tables before it takes further input, and first clears {}",
                    applicationId,
                    fill.targets(),
                    fill.cleared());
        }
        if (!empty.isEmpty()) {
            LOG.info(
                    "application {}: the new stores {} start empty, because no table with rows feeds them",
                    applicationId,
                    empty);
        }
        warnings().forEach(warning -> LOG.warn("application {}: {}", applicationId, warning));
    }

    /** Returns the findings that need attention but do not prevent the start. */
    public List<String> warnings() {
        List<String> all = new ArrayList<>(warnings);
        if (!orphaned.isEmpty()) {
            all.add("orphaned=" + orphaned + " new=" + added
                    + ". Orphaned state and unread repartition records are not used."
                    + " Generated names change when an operator is added or removed: to keep the state, set the old names with"
                    + " Materialized.as, Grouped.as, Repartitioned.as or the store suppliers of StreamJoined. Otherwise the topics can be deleted"
                    + " once all instances have restarted and any outputs are corrected,"
                    + " unless they belong to an application whose id begins with this one's");
        }
        return all;
    }

    public String summary() {
        return "kept=" + kept + " new=" + added + " orphaned=" + orphaned
                + (fill.targets().isEmpty() ? "" : " filled=" + fill.targets());
    }
}
