package io.streamwright.log.kafka;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import com.google.common.base.Suppliers;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.Refusals;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the replication of new topics.
 *
 * <p><b>Rule: an internal topic is as safe as the application's safest input, and as the brokers' defaults.</b> That concerns its replicas and
 * its {@code min.insync.replicas}. A value that the user has set is kept.
 *
 * <p>Thread-safe.
 */
final class NewReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(NewReplicas.class);

    /** The brokers' default is taken to be this high if they do not tell it. */
    private static final int USUAL_FACTOR = 3;

    private final Admin admin;
    private final BrokerSettings settings;
    private final Choice configured;

    // Volatile: set by the thread that starts an application, and read by all that create topics.
    private volatile Supplier<Safety> ofInputs = () -> Safety.LEAST;

    /**
     * The replication that a request asks for. An empty value is left to the brokers.
     *
     * @param minInSync for topics that have no such setting
     */
    record Choice(Optional<Short> factor, OptionalInt minInSync) {
        NewTopic applyTo(TopicSpec spec) {
            Map<String, String> config = new HashMap<>(spec.config());
            minInSync.ifPresent(count -> config.putIfAbsent(MIN_IN_SYNC_REPLICAS_CONFIG, Integer.toString(count)));
            return new NewTopic(spec.name(), Optional.of(spec.partitions()), factor).configs(config);
        }
    }

    private record Safety(int factor, int minInSync) {
        static final Safety LEAST = new Safety(1, 1);

        Safety max(Safety other) {
            return new Safety(Math.max(factor, other.factor), Math.max(minInSync, other.minInSync));
        }
    }

    NewReplicas(Admin admin, BrokerSettings settings, Optional<Short> configuredFactor) {
        this.admin = admin;
        this.settings = settings;
        this.configured = new Choice(configuredFactor, OptionalInt.empty());
    }

    /** The inputs are looked up once, when the first topic is created. */
    void follow(Supplier<Set<String>> inputs) {
        ofInputs = Suppliers.memoize(() -> safetyOf(inputs.get()));
    }

    /** Returns the choice of the settings alone. */
    Choice configured() {
        return configured;
    }

    /** Returns the choice for topics that are about to be created. */
    Choice choose(Collection<TopicSpec> specs) {
        Safety needed = specs.isEmpty() ? Safety.LEAST : ofInputs.get();
        // With fewer replicas, the input's minimum could stop writes at the loss of one broker.
        if (needed.factor == 1
                || configured.factor.filter(own -> own < needed.factor).isPresent()) {
            return configured;
        }
        Optional<Safety> usual = byDefault(specs.stream()
                .filter(spec -> !spec.config().containsKey(MIN_IN_SYNC_REPLICAS_CONFIG))
                .findFirst()
                .orElse(specs.iterator().next()));
        Optional<Short> factor = configured.factor;
        if (factor.isEmpty() && usual.orElse(Safety.LEAST).factor < needed.factor) {
            factor =
                    Optional.of((short) (usual.isPresent() ? needed.factor : Math.max(needed.factor, assumedFactor())));
        }
        boolean raisesMinimum = usual.orElse(Safety.LEAST).minInSync < needed.minInSync;
        return new Choice(factor, raisesMinimum ? OptionalInt.of(needed.minInSync) : OptionalInt.empty());
    }

    private Safety safetyOf(Set<String> names) {
        return names.isEmpty()
                ? Safety.LEAST
                : settings.effectiveOfTopics(names).entrySet().stream()
                        .map(topic -> of(topic.getKey(), topic.getValue()))
                        .reduce(Safety.LEAST, Safety::max);
    }

    private static Safety of(TopicDescription topic, Map<String, String> config) {
        // A partition that is being moved lists its old and its new replicas.
        int factor = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(1);
        int minInSync = Integer.parseInt(config.getOrDefault(MIN_IN_SYNC_REPLICAS_CONFIG, "1"));
        return new Safety(factor, Math.min(factor, minInSync));
    }

    /** Returns what the settings alone would give a topic; empty if the brokers do not tell, as without DESCRIBE_CONFIGS. */
    private Optional<Safety> byDefault(TopicSpec spec) {
        CreateTopicsResult trial = admin.createTopics(
                List.of(configured.applyTo(spec)),
                new CreateTopicsOptions().validateOnly(true).retryOnQuotaViolation(false));
        try {
            ConfigEntry minInSync =
                    KafkaFailures.await(trial.config(spec.name())).get(MIN_IN_SYNC_REPLICAS_CONFIG);
            return Optional.of(new Safety(
                    KafkaFailures.await(trial.replicationFactor(spec.name())),
                    minInSync == null || minInSync.value() == null ? 1 : Integer.parseInt(minInSync.value())));
        } catch (ApiException refused) {
            if (!(refused instanceof ThrottlingQuotaExceededException)) {
                Refusals.throwIfOutage(refused);
            }
            LOG.debug("the default replication of topic {} is unknown", spec.name(), refused);
            return Optional.empty();
        }
    }

    private int assumedFactor() {
        return Math.min(
                USUAL_FACTOR,
                KafkaFailures.await(admin.describeCluster().nodes()).size());
    }
}
