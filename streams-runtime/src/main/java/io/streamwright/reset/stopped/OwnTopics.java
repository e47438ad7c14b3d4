package io.streamwright.reset.stopped;

import com.google.common.collect.Sets;
import io.streamwright.log.LogClient;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.StoreRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The existing internal topics that belong to an application, as opposed to other applications with similar ids.
 *
 * <p>Names alone are ambiguous: {@code shop-archive-orders-changelog} may belong to {@code shop} or to {@code
 * shop-archive}. A topic belongs to the application that lists it in its deployment topic, where each application
 * describes its stores. Otherwise it belongs to the longest matching application id that is known to have run.
 *
 * @param names the application's internal topics
 * @param unrecorded the subset of {@code names} that look like changelogs but are not listed in the deployment topic;
 *     they may be output topics
 * @param ofOthers topics whose names match this application but that belong to another, each with that application's id
 */
public record OwnTopics(SortedSet<String> names, Set<String> unrecorded, SortedMap<String, String> ofOthers) {
    private static final Pattern INTERNAL = Pattern.compile(
            ".+(-changelog|-repartition|-subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic)");

    /**
     * Lists the existing topics and selects the internal topics of the application.
     *
     * @param inputs the application's input topics, which are never treated as internal, whatever their names
     */
    public static OwnTopics find(LogClient log, String applicationId, Set<String> inputs) {
        Owners owners = new Owners(log, applicationId);
        OwnTopics found = new OwnTopics(new TreeSet<>(), new TreeSet<>(), new TreeMap<>());
        for (String topic : Sets.difference(owners.topics, inputs)) {
            if (isNamedInternal(applicationId, topic)) {
                String owner = owners.of(topic);
                if (owner.equals(applicationId)) {
                    found.names.add(topic);
                    if (owners.isUnrecorded(topic)) {
                        found.unrecorded.add(topic);
                    }
                } else {
                    found.ofOthers.put(topic, owner);
                }
            }
        }
        return found;
    }

    /** Returns whether a topic that an application reads is named like one of its internal topics. */
    static boolean isRepartition(String applicationId, String topic) {
        return isNamedInternal(applicationId, topic) && !topic.endsWith("-changelog");
    }

    private static boolean isNamedInternal(String applicationId, String topic) {
        return topic.startsWith(applicationId + "-")
                && INTERNAL.matcher(topic.substring(applicationId.length())).matches();
    }

    /**
     * Determines which application an internal topic belongs to, caching the lookups for each candidate application id.
     */
    private static final class Owners {
        private final LogClient log;
        private final String applicationId;
        private final Set<String> topics;
        private final Set<String> visibleGroups;
        private final Map<String, Boolean> hasRun = new HashMap<>();
        private final Map<String, Collection<StoreRecord>> recorded = new HashMap<>();

        Owners(LogClient log, String applicationId) {
            this.log = log;
            this.applicationId = applicationId;
            this.topics = log.topics().names();
            this.visibleGroups = log.topics().groupIds();
        }

        String of(String topic) {
            List<String> longestFirst = new ArrayList<>();
            for (int end = topic.lastIndexOf('-'); end > 0; end = topic.lastIndexOf('-', end - 1)) {
                String id = topic.substring(0, end);
                if (hasRun.computeIfAbsent(id, this::lookUp)) {
                    longestFirst.add(id);
                }
            }
            if (longestFirst.size() <= 1) {
                return longestFirst.isEmpty() ? applicationId : longestFirst.get(0);
            }
            return longestFirst.stream()
                    .filter(id -> lists(id, topic))
                    .findFirst()
                    .orElse(longestFirst.get(0));
        }

        /** An input that is not among the sources is a repartition topic. */
        private boolean lists(String id, String topic) {
            return topic.equals(DeploymentTopic.nameFor(id))
                    || topic.equals(DeploymentTopic.restoreMarkerFor(id))
                    || changelogs(id).contains(topic)
                    || records(id).stream()
                            .anyMatch(store -> store.inputs().containsKey(topic)
                                    && !store.sources().contains(topic));
        }

        boolean isUnrecorded(String topic) {
            return topic.endsWith("-changelog")
                    && !topic.equals(DeploymentTopic.nameFor(applicationId))
                    && !changelogs(applicationId).isEmpty()
                    && !changelogs(applicationId).contains(topic);
        }

        private Set<String> changelogs(String id) {
            return records(id).stream()
                    .filter(StoreRecord::hasOwnChangelog)
                    .map(StoreRecord::topic)
                    .collect(Collectors.toSet());
        }

        private Collection<StoreRecord> records(String id) {
            return recorded.computeIfAbsent(
                    id, any -> DeploymentTopic.recordsOf(log, id).values());
        }

        /**
         * Returns whether an application with this id has run: it has recorded its stores or committed offsets. The
         * ACLs needed for a reset cover only ids that start with the id being reset, so the offsets of any other id are
         * looked up only if its group is listed.
         */
        private boolean lookUp(String id) {
            boolean mayDescribe = id.startsWith(applicationId) || visibleGroups.contains(id);
            return topics.contains(DeploymentTopic.nameFor(id))
                    || (mayDescribe && !log.topics().lastCommittedOffsets(id).isEmpty());
        }
    }
}
