package io.streamwright.change.command;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.EngineLog;
import io.streamwright.store.NoteStores;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;

/**
 * The existing internal topics that belong to an application, as opposed to other applications with similar ids.
 *
 * <p>Names alone are ambiguous: {@code shop-archive-orders-changelog} may belong to {@code shop} or to {@code
 * shop-archive}. A topic belongs to the application that lists it in its deployment record. Otherwise it belongs to the longest
 * matching application id that is known to have run.
 *
 * @param names the application's internal topics
 * @param unrecorded the subset of {@code names} that the deployment record would list if they were in use; they may be outputs
 * @param ofOthers topics whose names match this application but that belong to another, each with that application's id
 * @param uncertain those of {@code names} that may belong to a group that the ACLs hide, each with that group's id
 */
public record OwnTopics(
        SortedSet<String> names,
        Set<String> unrecorded,
        SortedMap<String, String> ofOthers,
        SortedMap<String, String> uncertain) {
    private static final Pattern INTERNAL = Pattern.compile(
            ".+(-changelog|-repartition|-subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic)");

    /** No application id includes the beginning of a generated name. */
    private static final Pattern GENERATED = Pattern.compile("-(KSTREAM|KTABLE|COGROUPKSTREAM)\\b");

    /**
     * Lists the existing topics and selects the internal topics of the application.
     *
     * @param consumed the topics on which it has committed offsets
     * @param inputs topics that are never treated as internal, whatever their names
     */
    static OwnTopics find(
            ApplicationLog application,
            Deployment deployment,
            RecordedTopics recorded,
            Set<String> consumed,
            Set<String> inputs) {
        String id = application.id();
        var others = new Others(application.log(), id);
        boolean hasRun = !consumed.isEmpty()
                || recorded.isComplete()
                || !recorded.internal().isEmpty()
                || !deployment.state().isEmpty();
        boolean listsChangelogs = recorded.isComplete()
                || deployment.descriptions().values().stream().anyMatch(StateDescription::hasOwnChangelog);
        var found = new OwnTopics(new TreeSet<>(), new TreeSet<>(), new TreeMap<>(), new TreeMap<>());
        for (String topic : Sets.difference(others.topics, Sets.union(inputs, recorded.inputs()))) {
            boolean isChangelog = topic.endsWith("-changelog");
            // No offsets are committed for a real changelog, so such a topic is an input.
            if (!isNamedInternal(id, topic) || (isChangelog && consumed.contains(topic))) {
                continue;
            }
            if (lists(id, recorded, topic)
                    || NoteStores.ownerOf(id, topic)
                            .filter(deployment.descriptions()::containsKey)
                            .isPresent()) {
                found.names.add(topic);
                continue;
            }
            Optional<String> owner = others.ownerOf(topic, hasRun);
            if (owner.isPresent()) {
                found.ofOthers.put(topic, owner.get());
                continue;
            }
            found.names.add(topic);
            if (!consumed.contains(topic)) {
                if (isChangelog
                        ? listsChangelogs && NoteStores.ownerOf(id, topic).isEmpty()
                        : recorded.isComplete()) {
                    found.unrecorded.add(topic);
                } else {
                    others.hiddenOwnerOf(topic).ifPresent(group -> found.uncertain.put(topic, group));
                }
            }
        }
        return found;
    }

    private static boolean lists(String id, RecordedTopics recorded, String topic) {
        return recorded.internal().containsKey(topic)
                || DeploymentTopic.engineTopicsOf(id).contains(topic);
    }

    /** Returns whether a topic that an application reads is named like one of its internal topics. */
    public static boolean isRepartition(String applicationId, String topic) {
        return isNamedInternal(applicationId, topic) && !topic.endsWith("-changelog");
    }

    private static boolean isNamedInternal(String applicationId, String topic) {
        return topic.startsWith(applicationId + "-")
                && INTERNAL.matcher(topic.substring(applicationId.length())).matches();
    }

    /** Finds the other applications to which a topic may belong, and caches the lookups. */
    private static final class Others {
        private final EngineLog log;
        private final String applicationId;
        private final Set<String> topics;
        private final Set<String> visibleGroups;
        private final Map<String, Preflight.Presence> presences = new HashMap<>();
        private final Map<String, RecordedTopics> recorded = new HashMap<>();

        Others(EngineLog log, String applicationId) {
            this.log = log;
            this.applicationId = applicationId;
            this.topics = log.topics().names();
            this.visibleGroups = log.topics().groupIds();
        }

        /** A shorter id owns a topic that it does not list only if this application has never run. */
        Optional<String> ownerOf(String topic, boolean hasRun) {
            List<String> longestFirst = candidates(topic, Preflight.Presence.PRESENT);
            return longestFirst.stream()
                    .filter(id -> lists(id, recorded.computeIfAbsent(id, this::recordOf), topic))
                    .findFirst()
                    .or(() -> longestFirst.stream()
                            .filter(id -> !hasRun || id.startsWith(applicationId))
                            .findFirst());
        }

        Optional<String> hiddenOwnerOf(String topic) {
            return Streams.findLast(candidates(topic, Preflight.Presence.HIDDEN).stream());
        }

        private List<String> candidates(String topic, Preflight.Presence wanted) {
            List<String> longestFirst = new ArrayList<>();
            for (int end = topic.lastIndexOf('-'); end > 0; end = topic.lastIndexOf('-', end - 1)) {
                String id = topic.substring(0, end);
                if (!id.equals(applicationId)
                        && isNamedInternal(id, topic)
                        && !GENERATED.matcher(id).find()
                        && presences.computeIfAbsent(id, this::lookUp) == wanted) {
                    longestFirst.add(id);
                }
            }
            return longestFirst;
        }

        private RecordedTopics recordOf(String id) {
            try {
                return RecordedTopics.derivedFrom(new DeploymentTopic(log, id)
                        .read()
                        .deployment()
                        .descriptions()
                        .values());
            } catch (AuthorizationException refused) {
                return RecordedTopics.derivedFrom(List.of()); // the longest id decides
            }
        }

        /** An application has run if it has recorded its stores or committed offsets. A shorter id counts only if it is listed. */
        private Preflight.Presence lookUp(String id) {
            try {
                boolean matters = id.startsWith(applicationId) || visibleGroups.contains(id);
                return topics.contains(DeploymentTopic.nameFor(id))
                                || (matters
                                        && !log.topics()
                                                .lastCommittedOffsets(id)
                                                .isEmpty())
                        ? Preflight.Presence.PRESENT
                        : Preflight.Presence.ABSENT;
            } catch (GroupAuthorizationException refused) {
                return visibleGroups.contains(id) ? Preflight.Presence.PRESENT : Preflight.Presence.HIDDEN;
            }
        }
    }
}
