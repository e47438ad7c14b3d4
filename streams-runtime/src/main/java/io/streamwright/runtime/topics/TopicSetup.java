package io.streamwright.runtime.topics;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TopicCatalog;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Clock;
import io.streamwright.settings.Strictness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up or creates the topics of an application.
 *
 * <p>Thread-safe: the partition counts of output topics are atomics, which all tasks share so that they partition keys alike.
 */
public final class TopicSetup implements TopicCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSetup.class);

    private static final Map<String, String> ONLY_COMPACTED =
            Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);

    /** How long a missing output topic may take to appear: the default {@code max.block.ms} of a producer. */
    private static final Duration DEMAND_LIMIT = Duration.ofMinutes(1);

    private final LogAdmin topics;
    private final Strictness strictness;
    private final Consumer<String> prepareOutput;

    /** The topics that did not appear on demand. Further records for them are refused without that wait. */
    private final Set<String> demandedInVain = ConcurrentHashMap.newKeySet();

    private final BoundedLookup<String, Integer> unknownOutputs;
    private final boolean autoCreate;
    private final int defaultPartitions;
    private final Map<String, Integer> internalPartitions = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> outputPartitions = new ConcurrentHashMap<>();

    public TopicSetup(EngineLog log, boolean autoCreate, int defaultPartitions) {
        this(log, autoCreate, defaultPartitions, Strictness.STRICT);
    }

    /** Unless strict, the first record for a missing output topic asks the brokers for it, as a producer does. */
    public TopicSetup(EngineLog log, boolean autoCreate, int defaultPartitions, Strictness strictness) {
        this(log, autoCreate, defaultPartitions, strictness, _ -> {});
    }

    /** Also takes a function that may create an output topic before it is looked up. Any thread may call it. */
    public TopicSetup(
            EngineLog log,
            boolean autoCreate,
            int defaultPartitions,
            Strictness strictness,
            Consumer<String> prepareOutput) {
        this.prepareOutput = prepareOutput;
        this.strictness = strictness;
        this.topics = log.topics();
        this.unknownOutputs = new BoundedLookup<>(log.blockingCalls(), Clock.system(), this::lookUpOrDemand);
        this.autoCreate = autoCreate;
        this.defaultPartitions = defaultPartitions;
    }

    @Override
    public Set<String> names() {
        return topics.names();
    }

    @Override
    public OptionalInt partitionCount(String topic) {
        Integer count = topics.partitionCounts(Set.of(topic)).get(topic);
        return count == null ? OptionalInt.empty() : OptionalInt.of(count);
    }

    /**
     * Creates those of {@code internalTopics} that do not exist. The list must hold all internal topics, because their
     * expected partition counts are kept for partitioning output.
     */
    public void createMissing(List<TopicSpec> internalTopics) {
        createMissing(internalTopics, new TopicCreation(topics, Map.of()), topic -> topic);
    }

    /** As {@link #createMissing(List)}, with a function that chooses the settings of each missing topic. */
    public void createMissing(List<TopicSpec> internalTopics, TopicCreation creation, UnaryOperator<TopicSpec> choice) {
        internalTopics.forEach(topic -> internalPartitions.put(topic.name(), topic.partitions()));
        Map<String, Integer> existing = topics.partitionCounts(Lists.transform(internalTopics, TopicSpec::name));
        List<TopicSpec> missing = new ArrayList<>();
        for (TopicSpec topic : internalTopics) {
            if (!existing.containsKey(topic.name())) {
                missing.add(choice.apply(topic));
            } else if (topics.unconfirmedConfig(topic.name()).equals(ONLY_COMPACTED)
                    && topic.config().entrySet().containsAll(ONLY_COMPACTED.entrySet())
                    && !topic.config().containsKey(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG)) {
                topics.confirmConfig(topic.name()); // its store needs only the latest value of each key
            }
        }
        creation.createAll(missing, TopicSetup::logCreated);
    }

    /**
     * Looks up the given output topics in one request, so that no task waits for that. After an outage, each task looks up its own.
     *
     * @throws StreamsException if checks are strict and a topic is missing, invalid or inaccessible, since no task could open then
     */
    public void lookUpOutputs(Set<String> outputs) {
        Set<String> external = Sets.difference(outputs, internalPartitions.keySet());
        if (external.isEmpty()) {
            return;
        }
        try {
            if (topics.areMadeByOthers()) {
                topics.partitionCounts(external).forEach(this::update);
            } else if (autoCreate && strictness == Strictness.LENIENT) {
                external.forEach(this::lookUpOrCreate); // only strict tasks look them up before their first record
            }
            if (!autoCreate && strictness == Strictness.STRICT) {
                Sets.difference(external, outputPartitions.keySet()).forEach(this::lookUpOrCreate);
            }
        } catch (KafkaException e) {
            boolean isMismatch = e instanceof UnknownTopicOrPartitionException
                    || e instanceof InvalidTopicException
                    || e instanceof AuthorizationException;
            if (isMismatch && strictness == Strictness.STRICT) {
                throw new StreamsException("the application cannot write its output: " + e.getMessage(), e);
            }
            LOG.debug("output topics {} are looked up when they are first written", external, e);
        }
    }

    /** Returns whether an output topic does not exist, and would not be created here. */
    public boolean isMissing(String topic) {
        return !autoCreate && partitionCount(topic).isEmpty();
    }

    /**
     * Returns one task's lookup of output topics, which yields a live view of a topic's partition count. It creates a
     * missing topic if that is allowed, and otherwise throws {@link UnknownTopicOrPartitionException}.
     *
     * <p>On Kafka, the first call for a topic uses the count that the instance knows. A task calls again only after it
     * has found the topic missing, so later calls ask the log, in a {@link BoundedLookup}.
     */
    public Function<String, IntSupplier> outputLookup() {
        Set<String> asked = new HashSet<>();
        return topic -> outputPartitions(topic, asked.add(topic) && topics.areMadeByOthers());
    }

    private IntSupplier outputPartitions(String topic, boolean mayUseKnown) {
        Integer expected = internalPartitions.get(topic);
        if (expected != null) {
            if (!mayUseKnown) {
                unknownOutputs.get(topic);
            }
            return expected::intValue; // no task reads a partition that was added to a repartition topic
        }
        AtomicInteger known = mayUseKnown ? outputPartitions.get(topic) : null;
        return (known != null ? known : update(topic, unknownOutputs.get(topic)))::get;
    }

    /** Runs away from the workers, as one lookup, so that all of its requests share one bound on their wait. */
    private int lookUpOrDemand(String topic) {
        try {
            return lookUpOrCreate(topic);
        } catch (UnknownTopicOrPartitionException missing) {
            if (internalPartitions.containsKey(topic) || demandedInVain.contains(topic)) {
                throw missing;
            }
            strictness.reject(missing);
            topics.demand(topic, DEMAND_LIMIT);
            OptionalInt created = partitionCount(topic);
            if (created.isEmpty()) {
                demandedInVain.add(topic);
                throw missing;
            }
            return created.getAsInt();
        }
    }

    /** Looks up the partition counts of the output topics again, updating the views that tasks hold. */
    public void refreshOutputs() {
        if (!outputPartitions.isEmpty()) {
            topics.partitionCounts(Set.copyOf(outputPartitions.keySet())).forEach(this::update);
        }
    }

    private AtomicInteger update(String topic, int count) {
        demandedInVain.remove(topic);
        AtomicInteger shared = outputPartitions.computeIfAbsent(topic, _ -> new AtomicInteger(count));
        int before = shared.getAndSet(count);
        if (before != count) {
            LOG.info("output topic {} has partitions={} was={}", topic, count, before);
        }
        return shared;
    }

    private int lookUpOrCreate(String topic) {
        prepareOutput.accept(topic);
        OptionalInt existing = partitionCount(topic);
        if (existing.isPresent()) {
            return existing.getAsInt();
        }
        if (!autoCreate) {
            throw new UnknownTopicOrPartitionException("output topic " + topic + " does not exist"
                    + (topics.areMadeByOthers()
                            ? ": create it on the brokers; applications create only their internal topics"
                            : " and " + StreamsConfig.EMBEDDED_AUTO_CREATE_TOPICS_CONFIG
                                    + " is off; create it, or switch that on"));
        }
        var spec = new TopicSpec(topic, defaultPartitions, Map.of());
        if (new TopicCreation(topics, Map.of()).create(spec)) {
            logCreated(spec);
        }
        return partitionCount(topic).orElse(defaultPartitions);
    }

    private static void logCreated(TopicSpec topic) {
        LOG.info("topic created name={} partitions={}", topic.name(), topic.partitions());
    }
}
