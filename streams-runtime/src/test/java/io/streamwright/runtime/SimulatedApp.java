package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.hash.HashCode;
import com.google.common.primitives.Longs;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.change.fill.Fills;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.log.simulated.SimulatedClient;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.processor.TaskId;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.replay.SimulatedReplay;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.TaskDefinition;
import io.streamwright.testing.TestRecord;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.TopologyNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;

/** Instances of an application, which take {@link Turns} with their cluster on the test's thread and a manual clock. */
public final class SimulatedApp implements AutoCloseable {

    private static final String COPIES = "copies";

    private final SimulatedCluster cluster;
    private final Timeline timeline;

    private final Turns turns;

    private Side side;
    private UnaryOperator<EngineLog> ofTools = UnaryOperator.identity();

    /** Creates an empty cluster and one instance that is not started. The seed decides the order of turns and messages. */
    public SimulatedApp(Topology topology, Properties settings, Path directory, long seed) {
        this(topology, settings, directory, new Turns(seed), "");
    }

    private SimulatedApp(Topology topology, Map<?, ?> settings, Path directory, Turns turns, String instancePrefix) {
        Properties all = new Properties();
        all.put(StreamsConfig.APPLICATION_ID_CONFIG, "app");
        all.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "simulation:9092");
        all.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        all.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.LongSerde.class);
        all.putAll(settings);
        this.turns = turns;

        this.cluster = turns.cluster();
        this.timeline = cluster.timeline();
        this.side =
                new Side(directory, instancePrefix, SimulatedProgram.of(topology, new StreamsConfig(all), timeline));
        addInstance();
    }

    /** Adds another application to the cluster, with one instance that is not started. It has these settings, apart from some. */
    public SimulatedApp addApplication(String id, Topology topology, Map<String, ?> changed) {
        Map<String, Object> settings = new HashMap<>(side.program.config().originals());
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        settings.putAll(changed);
        var added = new SimulatedApp(topology, settings, side.directory.resolve(id), turns, id + "-");
        added.wrapTools(ofTools);
        return added;
    }

    /** Lets this object stand for another application on its cluster, and the other object for this one, as after a switch. */
    public void exchangeWith(SimulatedApp other) {
        Side own = side;
        side = other.side;
        other.side = own;
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public String id() {
        return side.program.config().applicationId();
    }

    /** Gives tools and the next deployment another application id. Its group takes the place of the present one. */
    public void rename(String id) {
        Map<String, Object> settings = new HashMap<>(side.program.config().originals());
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        side.program = new SimulatedProgram(blueprint(), new StreamsConfig(settings), timeline);
        side.instances.forEach(SimulatedInstance::loseDisk);
        cluster.deleteOffsets();
    }

    /** Gives tools and the next deployment another setting. */
    public void changeSetting(String name, Object value) {
        Map<String, Object> settings = new HashMap<>(side.program.config().originals());
        settings.put(name, value);
        side.program = new SimulatedProgram(blueprint(), new StreamsConfig(settings), timeline);
    }

    /** Adds entries to {@code deployment.accepted.changes}, for tools and the next deployment. */
    public void accept(List<String> changes) {
        String name = StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG;
        changeSetting(
                name,
                Stream.concat(side.program.config().getList(name).stream(), changes.stream())
                        .distinct()
                        .toList());
    }

    /** Takes a setting from tools and the next deployment. */
    public void removeSetting(String name) {
        Map<String, Object> settings = new HashMap<>(side.program.config().originals());
        settings.remove(name);
        side.program = new SimulatedProgram(blueprint(), new StreamsConfig(settings), timeline);
    }

    // ---- topics

    public void createTopic(String name, int partitions) {
        cluster.topics().create(new TopicSpec(name, partitions, Map.of()));
    }

    /** Writes records in one transaction, each to the partition of its key. */
    public void write(List<ProducerRecord<String, Long>> records) {
        Map<TopicPartition, List<LogRecord>> byPartition = new HashMap<>();
        for (ProducerRecord<String, Long> record : records) {
            byte[] key = record.key().getBytes(UTF_8);
            byte[] value = record.value() == null ? null : Longs.toByteArray(record.value());
            int partitions =
                    cluster.topics().describe(record.topic()).orElseThrow().partitions();
            byPartition
                    .computeIfAbsent(
                            new TopicPartition(
                                    record.topic(),
                                    record.partition() != null
                                            ? record.partition()
                                            : KeyPartitioner.partition(key, partitions)),
                            any -> new ArrayList<>())
                    .add(new LogRecord(0, record.timestamp(), key, value, LogRecord.NO_HEADERS));
        }
        cluster.write(byPartition);
    }

    /** Returns what a read-committed consumer gets from a topic with one partition. */
    public List<TestRecord<String, Long>> read(String topic) {
        return cluster.partition(new TopicPartition(topic, 0)).read(0, Integer.MAX_VALUE).records().stream()
                .map(SimulatedApp::decode)
                .toList();
    }

    public static TestRecord<String, Long> decode(LogRecord record) {
        return new TestRecord<>(
                new String(record.key(), UTF_8),
                record.value() == null ? null : Longs.fromByteArray(record.value()),
                Instant.ofEpochMilli(record.timestamp()));
    }

    /** Returns the records of a topic's committed transactions, including those that are compacted or still lack their marker. */
    public List<LogRecord> committedRecords(String topic) {
        return cluster.partitions().stream()
                .filter(partition -> partition.name().topic().equals(topic))
                .flatMap(partition -> partition.committed(0, partition.endOffset()).stream())
                .toList();
    }

    /** Returns the group's offsets that have their marker. */
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets() {
        return cluster.committedOffsets(id());
    }

    // ---- instances

    /** Adds an instance that is not started. */
    public void addInstance() {
        String name = side.instancePrefix + (char) ('a' + side.instances.size());
        var instance = new SimulatedInstance(name, side::program, cluster, side.directory.resolve(name), turns.seed());
        side.instances.add(instance);
        turns.add(instance);
    }

    public List<SimulatedInstance> instances() {
        return List.copyOf(side.instances);
    }

    /** Returns the instance whose process has a client; empty if that process has ended. */
    public Optional<SimulatedInstance> instanceOf(SimulatedClient client) {
        return side.instances.stream()
                .filter(instance -> instance.isProcessOf(client))
                .findFirst();
    }

    /** Returns whether the running code is that of a worker or committer, and not of a tool or audit. */
    public boolean isInInstance() {
        return turns.isInInstance() && !isDeploying();
    }

    /** Returns whether the running code is that of the checks at a start. */
    public boolean isDeploying() {
        return turns.isInInstance() && turns.stepping().isStarting();
    }

    /** Returns an object that stands for the process whose code is running. */
    public Object steppingProcess() {
        return turns.stepping().process();
    }

    /**
     * Starts all instances with a topology, and runs until the first has started, whose tasks are not open yet. They must be down.
     *
     * @throws IncompatibleDeploymentException if all are refused
     */
    public void deploy(Topology topology) {
        deploy(SimulatedProgram.of(topology, side.program.config(), timeline));
    }

    /** Deploys a changed copy of the {@link #blueprint}. */
    public void deploy(Blueprint changed) {
        deploy(new SimulatedProgram(changed, side.program.config(), timeline));
    }

    private void deploy(SimulatedProgram next) {
        SimulatedProgram former = side.program;
        side.program = next;
        boolean hadOpenTransactions = cluster.hasOpenTransactions();
        Map<SimulatedInstance, RuntimeException> refusals = new LinkedHashMap<>();
        side.instances.forEach(instance -> instance.start(failure -> refusals.put(instance, failure)));
        long endMs = elapsedMs() + Turns.MAX_WAIT_MS;
        interruptWhen(() -> {
            assertThat(elapsedMs()).as("the end of the first start").isLessThan(endMs);
            return refusals.size() == side.instances.size()
                    || side.instances.stream().anyMatch(SimulatedInstance::hasStarted);
        });
        if (refusals.size() == side.instances.size()) {
            side.program = former;
            throw Iterables.getLast(refusals.values());
        }
        refusals.forEach((instance, refusal) -> {
            // The former version's last transaction can have finished its pending work between two checks.
            if (hadOpenTransactions && refusal.toString().contains("[pending:")) {
                instance.start();
            } else {
                SimulatedInstance.reportStop(refusal);
            }
        });
        side.instances.forEach(SimulatedInstance::requireStart);
        lookUpTasks();
    }

    /** Restricts the application's present instances. */
    public void runAs(RestrictedLog restricted) {
        wrapInstances(restricted::around);
    }

    /** Puts a wrapper between the cluster and the next processes of the present instances. */
    public void wrapInstances(UnaryOperator<EngineLog> wrapper) {
        side.instances.forEach(instance -> instance.wrapClients(wrapper));
    }

    /** Returns the application's settings, with a state directory that no instance uses. */
    public Map<String, Object> settingsOfTools() {
        Map<String, Object> settings = new HashMap<>(side.program.config().originals());
        settings.put(
                StreamsConfig.STATE_DIR_CONFIG, side.directory.resolve("tools").toString());
        return settings;
    }

    /** Returns the tool for savepoints. Time passes while it waits for the cluster. */
    public Savepoints savepoints() {
        return Savepoints.of(side.program.config().originals(), logOfTools());
    }

    public DeadLetterQueue deadLetters() {
        return SimulatedReplay.of(side.program.config(), logOfTools(), timeline::note);
    }

    /** Puts a wrapper between the cluster and the tools. */
    public void wrapTools(UnaryOperator<EngineLog> wrapper) {
        ofTools = wrapper;
    }

    /** Runs until the tasks have taken all replayed records. */
    public void awaitReplays() {
        turns.runUntil("no replayed record is queued", 5 * Turns.MAX_WAIT_MS, () -> !hasQueuedReplays());
    }

    /** Ignores the records of topics that the application no longer reads, which stay queued. */
    public boolean hasQueuedReplays() {
        var replays = new ReplayTopic(id());
        Map<HashCode, LogRecord> latest = new HashMap<>();
        committedRecords(replays.name()).forEach(entry -> latest.put(ReplayTopic.idOf(entry), entry));
        return latest.values().stream()
                .flatMap(entry -> replays.queuedIn(entry).stream())
                .anyMatch(replay -> reads(replay.input().topic()));
    }

    private boolean reads(String topic) {
        return tasks().stream().anyMatch(task -> task.inputs().containsKey(new TopicPartition(topic, 0)));
    }

    private LogReader withBlockingPoll(LogReader reader) {
        return Proxies.mapping(LogReader.class, reader, "poll", (List<?> polled) -> {
            runFor(polled.isEmpty() ? Turns.STEP_MS : 0);
            return polled;
        });
    }

    public LogProvider logOfTools() {
        return logOfTools(UnaryOperator.identity());
    }

    /** Returns the log of a tool, with a wrapper directly around its connection. */
    public LogProvider logOfTools(UnaryOperator<EngineLog> connection) {
        return (_, _) -> {
            EngineLog log = Proxies.mapping(
                    EngineLog.class,
                    ofTools.apply(connection.apply(cluster.connect("tool"))),
                    "openWriter",
                    SimulatedApp.this::withBlockingCommit);
            return Proxies.around(EngineLog.class, log, (method, arguments, call) -> switch (method) {
                case "join" -> joinAlone(log);
                case "openReader" -> withBlockingPoll((LogReader) call.get());
                default -> call.get();
            });
        };
    }

    private GroupMembership joinAlone(EngineLog log) {
        GroupMembership membership = log.join(
                MemberOptions.of(id()),
                Reflection.newProxy(GroupParticipant.class, (proxy, method, arguments) -> switch (method.getName()) {
                    case "introduce" -> new byte[0];
                    case "lead" -> arguments[0];
                    default -> false;
                }));
        runUntil(
                "the tool is the only member, and no transaction is open",
                () -> membership.generation() >= 0
                        && cluster.isGroupStable()
                        && Stream.concat(cluster.partitions().stream(), Stream.of(cluster.offsetsPartition()))
                                .allMatch(partition -> partition.stableOffset() == partition.endOffset()));
        return membership;
    }

    /** Ends all instances. */
    public void stop(boolean crashes) {
        side.instances.stream()
                .filter(SimulatedInstance::isUp)
                .forEach(crashes ? SimulatedInstance::crash : SimulatedInstance::requestClose);
        runUntil("the instances have stopped", () -> side.instances.stream().noneMatch(SimulatedInstance::isUp));
        runFor(500);
    }

    private TransactionalWriter withBlockingCommit(TransactionalWriter writer) {
        return Proxies.around(TransactionalWriter.class, writer, (method, arguments, call) -> {
            Object result = call.get();
            if (result instanceof CompletableFuture<?> request) {
                runUntil("a tool's request has ended", request::isDone);
                runUntil("its markers are written", () -> !cluster.isEnding(writer.transactionalId()));
            }
            return result;
        });
    }

    /** Begins the starts of all instances. */
    public void start() {
        side.instances.forEach(SimulatedInstance::start);
        lookUpTasks();
    }

    private void lookUpTasks() {
        try (EngineLog log = cluster.connect(COPIES)) {
            TaskLayout layout = LayoutResolver.resolve(
                    blueprint(), id(), new TopicSetup(log, false, 1), InternalTopicSettings.of(side.program.config()));
            TaskDefinitions definitions = side.program.definitions(side.directory.resolve(COPIES), log);
            side.tasks = layout.tasks().stream()
                    .sorted(Comparator.comparing(TaskSpec::id))
                    .toList();
            for (TaskSpec task : side.tasks) {
                side.changelogs.put(
                        task.id(),
                        definitions.stores(task).stream()
                                .flatMap(store -> store.changelog().stream())
                                .collect(Collectors.toSet()));
                side.sinks.put(task.id(), findSinks(task));
            }
        }
    }

    private Set<String> findSinks(TaskSpec task) {
        Set<String> topics = new TreeSet<>(Set.of(new ReplayTopic(id()).name()));
        Optional.ofNullable(side.program.config().deadLetterQueueTopic()).ifPresent(topics::add);
        for (TopologyNode node : task.subTopology().nodes()) {
            if (node instanceof SinkNode sink && sink.target() instanceof SinkNode.FixedTopic fixed) {
                topics.add(fixed.topic().resolve(id()));
            }
        }
        ShadowTopics.of(side.program.config())
                .ifPresent(names ->
                        topics.addAll(topics.stream().map(names::copyOf).toList()));
        return topics;
    }

    public Blueprint blueprint() {
        return side.program.blueprint();
    }

    /** Returns the fills of the instances that have started. */
    public List<Fills> fills() {
        return side.instances.stream()
                .filter(SimulatedInstance::hasStarted)
                .map(SimulatedInstance::fills)
                .toList();
    }

    public Object setting(String name) {
        return side.program.config().originals().get(name);
    }

    // ---- tasks

    /** Returns the tasks of the application, once it was started. */
    public List<TaskSpec> tasks() {
        return side.tasks;
    }

    /** Returns the tasks whose offsets a transaction has. */
    public List<TaskSpec> tasksIn(Transaction transaction) {
        Set<TopicPartition> inputs =
                transaction.hasOffsetsOf(id()) ? transaction.offsets().keySet() : Set.of();
        return side.tasks.stream()
                .filter(task -> !Collections.disjoint(inputs, task.inputs().keySet()))
                .toList();
    }

    public Set<TopicPartition> changelogsOf(TaskSpec task) {
        return side.changelogs.get(task.id());
    }

    /** Returns the topics that a task's sinks and exception handlers write. */
    public Set<String> sinksOf(TaskSpec task) {
        return side.sinks.get(task.id());
    }

    /** Opens empty stores for a task, which the caller must close. */
    public StandbyTask openCopy(TaskSpec task) {
        try (EngineLog log = cluster.connect("copies")) {
            return side.program
                    .definitions(side.directory.resolve(COPIES), log)
                    .openStandby(task, TaskDefinition.GlobalStores.NONE);
        }
    }

    /** Deletes the files of all copies, which must be closed. */
    public void deleteCopies() {
        new StateDirectory(side.directory.resolve(COPIES)).delete();
    }

    // ---- time

    public long elapsedMs() {
        return timeline.elapsedMs();
    }

    /** Runs an action once this much time has elapsed. */
    public void at(long timeMs, Runnable action) {
        timeline.at(timeMs, action);
    }

    public void afterEachStep(Runnable check) {
        turns.afterEachStep(check);
    }

    public void runFor(long durationMs) {
        turns.runFor(durationMs);
    }

    /** Runs until a condition holds, and fails if it does not within two minutes. */
    public void runUntil(String expectation, BooleanSupplier condition) {
        turns.runUntil(expectation, Turns.MAX_WAIT_MS, condition);
    }

    /** Runs until all actions and disturbances are over, and nothing has been committed for {@code quietMs}. */
    public void runUntilQuiet(long quietMs) {
        turns.runUntilQuiet(quietMs);
    }

    /** Runs until a condition holds, even if the instances have more to do at that moment. */
    public void interruptWhen(BooleanSupplier condition) {
        turns.interruptWhen(condition);
    }

    /** Gives all threads one turn in which no time passes, and returns whether they may have more to do. */
    public boolean takeTurns() {
        return turns.takeTurns();
    }

    @Override
    public void close() {
        for (SimulatedInstance instance : side.instances) {
            if (instance.isUp()) {
                instance.crash();
            }
            instance.loseDisk();
            turns.remove(instance);
        }
        deleteCopies();
    }

    /** The machines and the tasks of one application. */
    private static final class Side {
        final Path directory;
        final String instancePrefix;
        final List<SimulatedInstance> instances = new ArrayList<>();
        final Map<TaskId, Set<TopicPartition>> changelogs = new HashMap<>();
        final Map<TaskId, Set<String>> sinks = new HashMap<>();

        SimulatedProgram program;
        List<TaskSpec> tasks = List.of();

        Side(Path directory, String instancePrefix, SimulatedProgram program) {
            this.directory = directory;
            this.instancePrefix = instancePrefix;
            this.program = program;
        }

        SimulatedProgram program() {
            return program;
        }
    }
}
