package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.control.Fill;
import io.streamwright.control.StateDescription;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.store.RowEdits;
import io.streamwright.topology.RowKind;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides for which stores the tasks open a store of {@link RowEdits}. Once that is empty, the next start orphans it. */
record WaitingEdits(PendingWorkCheck pending, Fill fill) {
    /**
     * Returns the descriptions of the stores of edits that are still needed, by the names of the edited stores. An application that may
     * not read its deployment record finds them by their topics.
     *
     * @param declared the stores of the topology that is starting
     * @param inputs the topics that it reads
     */
    Map<String, StateDescription> verify(
            Map<String, StateDescription> before,
            Set<String> declared,
            Set<String> inputs,
            Set<String> existingTopics,
            DeploymentReport report) {
        Map<String, StateDescription> waiting = new TreeMap<>();
        for (String store : Sets.union(declared, before.keySet())) {
            String changelog = RowEdits.changelogOf(pending.applicationId(), store);
            if (!existingTopics.contains(changelog)) {
                continue;
            }
            StateDescription edits = before.getOrDefault(RowEdits.storeOf(store), StateDescription.ofEdits(changelog));
            StateDescription table = before.get(store);
            if (!edits.isOrphaned() && table != null && !table.hasOwnChangelog() && !mayUse(changelog)) {
                report.warning(
                        "store " + store + " starts without the rows that a restore has left in topic " + changelog
                                + ". If compaction has removed them from input " + table.topic()
                                + ", the stores behind it may become wrong: grant READ and WRITE on that topic, and restore again");
                continue;
            }
            if (edits.isOrphaned() || !pending.hasLiveRows(changelog, RowKind.TABLE)) {
                continue;
            }
            if (fill.targets().contains(store)) { // the rows of other tasks would be added to the edited ones
                report.warning(
                        "store " + store + " is computed again from its tables, so its forwarded edits are dropped");
            } else if (declared.contains(store)) {
                waiting.put(store, edits);
                report.used("topic " + changelog, true);
            } else if (!report.accepts(Kind.PENDING, store) && isMissed(changelog, table, inputs)) {
                report.unforwarded(store);
            }
        }
        return waiting;
    }

    /** The former rows of a source table only give old values to the updates from its topic, so they end with its last reader. */
    private boolean isMissed(String changelog, @Nullable StateDescription table, Set<String> inputs) {
        return table == null
                || table.hasOwnChangelog()
                || inputs.contains(table.topic())
                || pending.hasLiveRows(
                        changelog,
                        RowKind.TABLE,
                        entry -> RowEdits.formerUntil(entry).isEmpty());
    }

    /** Nobody has asked for the former rows of a source table, so they must not need an ACL. */
    private boolean mayUse(String topic) {
        LogAdmin topics = pending.log().topics();
        return topics.names().contains(topic) && topics.mayReadAndWrite(topic);
    }
}
