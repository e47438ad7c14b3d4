package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the leaders of partitions, and remembers when each partition may last have been without one.
 *
 * <p>Thread-safe: a race at worst repeats a request, or notes an outage too many.
 */
final class PartitionLeaders {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLeaders.class);

    private final AdminRequests requests;
    private final Clock clock;

    /** Whether this client has READ on a topic. It is looked up again now and then, because ACLs change. */
    private final Cache<String, Boolean> readable =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /**
     * The partitions that did not respond, or had no leader. They are asked again only when metadata shows one, because
     * the admin client would search for it without a backoff, and also for that of a deleted topic.
     */
    private final Set<TopicPartition> silent = ConcurrentHashMap.newKeySet();

    /** 0 for a topic that does not exist. */
    private final Map<String, Integer> partitionCounts = new ConcurrentHashMap<>();

    private final Map<TopicPartition, Integer> leaderEpochs = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> lastOutageMs = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> lastElectionMs = new ConcurrentHashMap<>();

    PartitionLeaders(AdminRequests requests, Clock clock) {
        this.requests = requests;
        this.clock = clock;
    }

    /** Returns the partitions of the topics that exist and may be described, and notes their leaders and ACLs. */
    Set<TopicPartition> existing(Set<String> topics) {
        Set<TopicPartition> found = new HashSet<>();
        if (topics.isEmpty()) {
            return found;
        }
        var described = requests.admin()
                .describeTopics(
                        Set.copyOf(topics),
                        new DescribeTopicsOptions()
                                .includeAuthorizedOperations(true)
                                .timeoutMs(requests.timeoutMs()));
        for (String topic : topics) {
            try {
                TopicDescription description = await(described.topicNameValues(), topic);
                Set<AclOperation> allowed = description.authorizedOperations();
                readable.put(topic, allowed == null || allowed.isEmpty() || allowed.contains(AclOperation.READ));
                partitionCounts.put(topic, description.partitions().size());
                for (TopicPartitionInfo info : description.partitions()) {
                    var partition = new TopicPartition(topic, info.partition());
                    found.add(partition);
                    if (info.leader() == null || info.leader().isEmpty()) {
                        unavailable(partition);
                    } else {
                        silent.remove(partition);
                    }
                }
            } catch (UnknownTopicOrPartitionException | InvalidTopicException | AuthorizationException absent) {
                if (!(absent instanceof AuthorizationException)) {
                    partitionCounts.put(topic, 0);
                }
                LOG.debug("cannot look for a hanging transaction in {}", topic, absent);
            }
        }
        return found;
    }

    /** Returns whether the latest metadata has shown that a partition does not exist. */
    boolean isDeleted(TopicPartition partition) {
        Integer count = partitionCounts.get(partition.topic());
        return count != null && partition.partition() >= count;
    }

    private void unavailable(TopicPartition partition) {
        silent.add(partition);
        lastOutageMs.put(partition, clock.monotonicMs());
    }

    /** Returns those of the partitions that this client may read. Metadata tells that without a denial in the audit log. */
    Set<TopicPartition> readable(Set<TopicPartition> partitions) {
        Set<String> topics = topicsOf(partitions);
        Map<String, Boolean> known = new HashMap<>(readable.getAllPresent(topics));
        existing(Sets.difference(topics, known.keySet()));
        known.putAll(readable.getAllPresent(topics));
        return Set.copyOf(Sets.filter(partitions, partition -> known.getOrDefault(partition.topic(), false)));
    }

    private static Set<String> topicsOf(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    /** Asks for the end offsets or the last stable offsets. That takes no more than the WRITE ACL. */
    Responses<Long> latestOffsets(Set<TopicPartition> partitions, IsolationLevel isolation) {
        var options = new ListOffsetsOptions(isolation).timeoutMs(requests.timeoutMs());
        Responses<ListOffsetsResultInfo> listed = ask(
                partitions,
                asked -> requests.admin().listOffsets(Maps.toMap(asked, _ -> OffsetSpec.latest()), options)
                        ::partitionResult);
        listed.results()
                .forEach((partition, info) -> info.leaderEpoch().ifPresent(epoch -> noteEpoch(partition, epoch)));
        return new Responses<>(Maps.transformValues(listed.results(), ListOffsetsResultInfo::offset), listed.refused());
    }

    private void noteEpoch(TopicPartition partition, int epoch) {
        leaderEpochs.compute(partition, (_, before) -> {
            if (epoch != Objects.requireNonNullElse(before, 0)) {
                lastElectionMs.put(partition, clock.monotonicMs());
            }
            return epoch;
        });
    }

    /** Asks the partitions that have a leader. It stops waiting for one as soon as metadata shows that it has none. */
    <V> Responses<V> ask(Set<TopicPartition> partitions, AdminRequests.Request<TopicPartition, V> request) {
        Map<TopicPartition, V> results = new HashMap<>();
        Set<TopicPartition> refused = new HashSet<>();
        Set<TopicPartition> asked = new HashSet<>(partitions);
        asked.removeAll(leaderless(Sets.intersection(partitions, silent).immutableCopy(), refused));
        requests.awaitAll(asked, request, late -> leaderless(late, refused)).forEach((partition, response) -> {
            try {
                results.put(partition, await(response));
            } catch (RetriableException | AuthenticationException noResponse) {
                LOG.debug("{} does not respond", partition, noResponse);
                unavailable(partition);
            } catch (ApiException refusal) { // services differ in the error for a request that they lack
                LOG.debug("{} has refused a request", partition, refusal);
                refused.add(partition);
            }
        });
        return new Responses<>(results, refused);
    }

    /** Returns the partitions that have no leader, and adds those to {@code refused} that are deleted or hidden. */
    private Set<TopicPartition> leaderless(Set<TopicPartition> partitions, Set<TopicPartition> refused) {
        Set<TopicPartition> gone = Sets.difference(partitions, existing(topicsOf(partitions)));
        refused.addAll(gone);
        silent.removeAll(gone);
        return Sets.union(gone, Sets.intersection(partitions, silent)).immutableCopy();
    }

    /** Returns whether the partition was found unavailable at or after a monotonic time. */
    boolean hadOutageSince(TopicPartition partition, long timeMs) {
        Long lastMs = lastOutageMs.get(partition);
        return lastMs != null && lastMs >= timeMs;
    }

    /** Returns whether a new leader epoch was noticed at or after a monotonic time. An outage that nobody saw leaves only that. */
    boolean hadElectionSince(TopicPartition partition, long timeMs) {
        Long lastMs = lastElectionMs.get(partition);
        return lastMs != null && lastMs >= timeMs;
    }

    /**
     * The responses of some partitions. A partition that is in neither part is unavailable.
     *
     * @param refused the partitions that will not tell if they are asked again, including deleted ones
     */
    record Responses<V>(Map<TopicPartition, V> results, Set<TopicPartition> refused) {}
}
