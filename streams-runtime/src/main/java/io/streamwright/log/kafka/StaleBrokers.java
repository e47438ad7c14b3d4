package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.loop.Clock;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.AdminApiLookupStrategy;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.clients.admin.internals.StaticBrokerStrategy;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an admin client forget the brokers that the cluster has fenced.
 *
 * <p>A broker that was paused, or is cut off from its controller, does not know that others have taken over its partitions and groups. It
 * still responds as their leader and coordinator, with old offsets. An admin client asks it until its next metadata update, and its requests
 * have no epoch that would reveal that. A task that opened at such offsets would repeat records, or restore only a part of its state.
 *
 * <p><b>Rule: ask every known broker for its list of brokers, and forget each broker that a list omits.</b> A majority of the rest must
 * respond, so one response is current unless most brokers are cut off. A broker that is fenced afterwards has all that its partitions and
 * groups had at the time of the check. One that is forgotten wrongly returns with the next metadata update.
 *
 * <p>A client with one broker sends nothing. If no majority responds within the request timeout, the check ends with a warning, since a client
 * need not reach every broker.
 *
 * <p>Thread-safe: only the admin client's own thread changes its metadata.
 */
final class StaleBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(StaleBrokers.class);

    private final Admin admin;
    private final AdminMetadataManager metadata;
    private final Clock clock;
    private final Set<Integer> asked = ConcurrentHashMap.newKeySet();
    private final Set<Integer> responded = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> hasMajority = new CompletableFuture<>();

    private StaleBrokers(Admin admin, Clock clock) throws ReflectiveOperationException {
        Field field = KafkaAdminClient.class.getDeclaredField("metadataManager");
        field.setAccessible(true);
        this.admin = admin;
        this.metadata = (AdminMetadataManager) field.get(admin);
        this.clock = clock;
    }

    /**
     * Checks the brokers of a client, or of each client of a pool. A client that the application has wrapped stays as it is.
     *
     * @return false if no majority has responded
     */
    static boolean forget(AdminRequests requests, Clock clock) {
        try {
            List<CompletableFuture<Boolean>> checks = new ArrayList<>();
            for (Admin admin : AdminPool.clientsOf(requests.admin())) {
                if (admin instanceof KafkaAdminClient) {
                    checks.add(new StaleBrokers(admin, clock).askAll(requests.timeoutMs()));
                }
            }
            if (!checks.stream().allMatch(KafkaFailures::await)) {
                LOG.warn("most brokers do not respond, so it is unknown whether the others have current offsets");
                return false;
            }
        } catch (ReflectiveOperationException | InaccessibleObjectException | LinkageError unsupported) {
            LOG.debug("the admin client of this kafka-clients cannot be made to forget brokers", unsupported);
        }
        return true;
    }

    private CompletableFuture<Boolean> askAll(int timeoutMs) throws ReflectiveOperationException {
        if (known().stream().allMatch(broker -> broker.id() < 0)) {
            // It has only bootstrap servers, and would learn the brokers from any of them after the check.
            KafkaFailures.await(admin.describeCluster().nodes());
        }
        known().stream().map(Node::id).filter(id -> id >= 0).forEach(asked::add);
        if (asked.size() < 2) {
            return CompletableFuture.completedFuture(true);
        }
        List<KafkaFuture<Boolean>> calls = new ArrayList<>();
        for (int id : List.copyOf(asked)) {
            calls.add(LeaderRequests.send(admin, id, new Listing(new StaticBrokerStrategy<>(id)), timeoutMs));
        }
        var _ = KafkaFuture.allOf(calls.toArray(KafkaFuture<?>[]::new))
                .whenComplete((_, _) -> hasMajority.complete(false));
        return hasMajority;
    }

    private List<Node> known() {
        return metadata.updater().fetchNodes();
    }

    private void listed(Node sender, MetadataResponse response) {
        Set<Integer> listed = response.brokersById().keySet();
        List<Node> known = known();
        List<Node> kept =
                known.stream().filter(broker -> listed.contains(broker.id())).toList();
        if (!asked.contains(sender.id()) || kept.isEmpty()) {
            return;
        }
        if (kept.size() < known.size()) {
            LOG.info(
                    "broker {} lists only {} of the brokers {}, so the others are not asked", sender.id(), kept, known);
            // Any broker forwards the requests for the controller, or makes the client look it up again.
            metadata.update(
                    new Cluster(response.clusterId(), kept, List.of(), Set.of(), Set.of(), kept.getFirst()),
                    clock.nowMs());
        }
        asked.retainAll(listed);
        responded.add(sender.id());
        if (2 * Sets.intersection(responded, asked).size() > asked.size()) {
            hasMajority.complete(true);
        }
    }

    /** Asks one broker for the metadata of no topic, which takes no ACL. */
    private final class Listing implements AdminApiHandler<Integer, Boolean> {
        private final AdminApiLookupStrategy<Integer> destination;

        Listing(AdminApiLookupStrategy<Integer> destination) {
            this.destination = destination;
        }

        @Override
        public String apiName() {
            return "listBrokers";
        }

        @Override
        public AdminApiLookupStrategy<Integer> lookupStrategy() {
            return destination;
        }

        @Override
        public Collection<RequestAndKeys<Integer>> buildRequest(int brokerId, Set<Integer> ids) {
            return List.of(new RequestAndKeys<>(new MetadataRequest.Builder(List.of(), true), ids));
        }

        @Override
        public ApiResult<Integer, Boolean> handleResponse(Node broker, Set<Integer> ids, AbstractResponse response) {
            listed(broker, (MetadataResponse) response);
            return ApiResult.completed(broker.id(), true);
        }
    }
}
