package io.streamwright.runtime;

import static io.streamwright.log.kafka.SecuredBroker.right;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Preconditions;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.harness.broker.GuideAcls;
import io.streamwright.harness.broker.TopicPolicy;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.kafka.SecuredBroker;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.shadow.ShadowSwitch;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Takes each ACL away in turn, on a broker with a topic policy. The application and each command then give the right
 * sums, or name the ACL and change nothing. {@code -Dacls.only=REGEX} selects cases by their names.
 */
@Tag("broker")
@LongRuns.Only
final class MissingAclsTest {
    private static final int PARALLEL_CASES = 6;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<String> KEYS = List.of("ann", "bob", "cat", "dan");
    private static final List<String> OWN_TOPICS = List.of(
            "-sums-changelog",
            "-moved-repartition",
            "-streamwright-deployment-changelog",
            "-streamwright-replayed",
            "-streamwright-replays-changelog",
            "-streamwright-trial");

    @TempDir
    private static Path directory;

    private static SecuredBroker broker;

    @BeforeAll
    static void startBroker() {
        broker = SecuredBroker.start(directory);
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @TestFactory
    List<DynamicTest> oneAclMissing_rightOrRefusedByName() {
        List<History> histories = new ArrayList<>();
        List<AclBinding> granted = new ArrayList<>();
        for (PatternType pattern : List.of(PREFIXED, LITERAL)) {
            for (int index = -1; index < aclsOf("any", pattern).size(); index++) {
                String id = TopicPolicy.PREFIX + (100 + histories.size());
                List<AclBinding> acls = aclsOf(id, pattern);
                histories.add(new History(id, pattern, index < 0 ? Optional.empty() : Optional.of(acls.remove(index))));
                granted.addAll(acls);
            }
        }
        broker.allowOnly(granted);
        histories.removeIf(history -> !Pattern.compile(System.getProperty("acls.only", ""))
                .matcher(history.name)
                .find());
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_CASES);
        List<DynamicTest> tests = histories.stream()
                .map(history -> DynamicTest.dynamicTest(history.name, threads.submit(history::play)::get))
                .toList();
        threads.shutdown();
        return tests;
    }

    private static List<AclBinding> aclsOf(String id, PatternType pattern) {
        List<AclBinding> acls = new ArrayList<>(List.of(
                right(ResourceType.GROUP, id, LITERAL, READ),
                right(ResourceType.TRANSACTIONAL_ID, id + "-", PREFIXED, WRITE),
                right(TOPIC, "out-" + id, LITERAL, WRITE)));
        Stream.of(READ, ALTER).forEach(operation -> acls.add(right(TOPIC, "in-" + id, LITERAL, operation)));
        Stream.of(READ, WRITE).forEach(operation -> acls.add(right(TOPIC, "dead-" + id, LITERAL, operation)));
        for (String suffix : pattern == PREFIXED ? List.of("-") : OWN_TOPICS) {
            Stream.of(CREATE, READ, WRITE, DELETE)
                    .forEach(operation -> acls.add(right(TOPIC, id + suffix, pattern, operation)));
        }
        return acls;
    }

    @Test
    void switchBetweenTwoUsers_isRefusedUnchanged_untilTheShadowMayWriteTheOutput() throws InterruptedException {
        String second = SecuredBroker.SECOND_USER;
        List<AclBinding> acls = new ArrayList<>(GuideAcls.read(Path.of(".."), second, name -> name));
        acls.addAll(GuideAcls.read(Path.of(".."), SecuredBroker.USER, name -> name.replace("word-count", "next")));
        acls.add(right(ResourceType.GROUP, "word-count", LITERAL, AclOperation.DESCRIBE));
        acls.add(right(TOPIC, "counts", LITERAL, READ));
        broker.allowOnly(Sets.difference(Set.copyOf(acls), Set.of(right(TOPIC, "counts", LITERAL, WRITE))));
        try (var harness = new AppHarness(
                directory.resolve("switch"),
                LogProviders.installed(),
                broker.broker().address())) {
            Stream.of("words", "counts").forEach(topic -> harness.createTopic(topic, 1));
            Properties ofOriginal = harness.settings("application.id", "word-count");
            ofOriginal.putAll(broker.plainClientSettings(second));
            Properties ofShadow = harness.settings("application.id", "next", "shadow.of", "word-count");
            ofShadow.putAll(broker.plainClientSettings());
            ShadowSwitch command =
                    ShadowSwitch.of(ofShadow).withOriginalSettings(ofOriginal).correcting(Set.of("counts"));
            harness.write("words", "ann", "a");
            try (var original = new StreamsApp(concatenation("old"), ofOriginal);
                    var shadow = new StreamsApp(concatenation("new"), ofShadow)) {
                for (StreamsApp app : List.of(original, shadow)) {
                    app.start();
                    assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
                }
                List<TopicPartition> changedBySwitch = Stream.of(
                                "counts",
                                "word-count-streamwright-deployment-changelog",
                                "next-streamwright-deployment-changelog")
                        .map(topic -> new TopicPartition(topic, 0))
                        .toList();
                Map<TopicPartition, Long> before = harness.log().topics().endOffsets(changedBySwitch);

                assertThatThrownBy(() -> command.run(LIMIT)).hasMessageContainingAll("WRITE", "counts");
                assertThat(harness.log().topics().endOffsets(changedBySwitch)).isEqualTo(before);

                broker.allowOnly(acls);
                assertThat(command.run(LIMIT)).isTrue();
                harness.write("words", "ann", "b");
                assertThat(shadow.awaitCaughtUp(LIMIT)).isTrue();
            }
            assertThat(harness.read("counts", new StringDeserializer()))
                    .map(record -> record.value())
                    .containsExactly("old a", "new a", "new ab");
        }
    }

    private static Topology concatenation(String version) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("words")
                .repartition()
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .mapValues(words -> version + " " + words)
                .to("counts");
        return builder.build();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "UNKNOWN",
                "READ",
                "WRITE",
                "CREATE",
                "DELETE",
                "ALTER",
                "DESCRIBE",
                "DESCRIBE_CONFIGS",
                "ALTER_CONFIGS"
            })
    void modelOfARestrictedCluster_answersAsTheBrokerDoes(AclOperation granted) {
        String prefix = TopicPolicy.PREFIX + "-model" + granted.code() + "-";
        var model = new RestrictedLog();
        model.acls = (topic, operation) -> operation == granted;
        model.groups = group -> granted == READ;
        model.hasTransactionalIds = granted == WRITE;
        model.describesCluster = granted == AclOperation.DESCRIBE;
        model.policy = TopicPolicy.SETTINGS::equals;
        List<AclBinding> acls = new ArrayList<>(
                granted == AclOperation.UNKNOWN ? List.of() : List.of(right(TOPIC, prefix, PREFIXED, granted)));
        Stream.of(
                        right(ResourceType.GROUP, prefix, PREFIXED, READ),
                        right(ResourceType.TRANSACTIONAL_ID, prefix, PREFIXED, WRITE),
                        right(ResourceType.CLUSTER, "kafka-cluster", LITERAL, AclOperation.DESCRIBE))
                .filter(acl -> acl.entry().operation() == granted)
                .forEach(acls::add);
        broker.allowOnly(acls);

        try (EngineLog memory = LogProviders.open("memory:" + prefix, Map.of());
                EngineLog administrator = LogProviders.open(broker.broker().address(), Map.of());
                EngineLog user = LogProviders.open(broker.address(), broker.clientSettings())) {
            assertThat(Maps.difference(
                                    answers(memory, model.around(memory), prefix), answers(administrator, user, prefix))
                            .entriesDiffering())
                    .isEmpty();
        }
    }

    /** Returns the result or the kind of failure of each request. */
    private static Map<String, Object> answers(EngineLog administrator, EngineLog user, String prefix) {
        String topic = prefix + "old";
        String absent = prefix + "new";
        String group = prefix + "group";
        var partition = new TopicPartition(topic, 0);
        administrator.topics().create(new TopicSpec(topic, 1, TopicPolicy.SETTINGS));
        try (GroupMembership member = administrator.join(group);
                TransactionalWriter writer = administrator.openWriter(new WriterOptions(group, LIMIT, LIMIT))) {
            writer.begin();
            writer.addOffsets(Map.of(partition, new OffsetAndMetadata(0)), member);
            writer.commit().join();
        }
        LogAdmin topics = user.topics();
        Map<String, Callable<?>> requests = new LinkedHashMap<>();
        BiConsumer<String, Runnable> action =
                (name, request) -> requests.put(name, Executors.callable(request, "done"));
        requests.put("names", () -> topics.names().contains(topic));
        requests.put("describe", () -> topics.describe(topic));
        requests.put("describe absent", () -> topics.describe(absent));
        requests.put("settings", () -> topics.ownConfig(topic));
        requests.put("ids", () -> topics.topicIds(Set.of(topic)).keySet());
        requests.put("start", () -> topics.startOffsets(Set.of(partition)));
        requests.put(
                "topic operations",
                () -> topics.authorizedOperations(TOPIC, topic).map(Set::copyOf));
        requests.put("group operations", () -> topics.authorizedOperations(ResourceType.GROUP, group));
        requests.put(
                "groups",
                () -> List.of(topics.listsAllGroups(), topics.groupIds().contains(group)));
        requests.put(
                "offsets", () -> Set.copyOf(topics.lastCommittedOffsets(group).keySet()));
        action.accept("writer", () -> topics.checkWriter(prefix + "writer"));
        action.accept("create", () -> topics.checkCreation(new TopicSpec(absent, 1, TopicPolicy.SETTINGS)));
        action.accept("create against policy", () -> topics.checkCreation(new TopicSpec(absent, 1, Map.of())));
        action.accept("create existing", () -> topics.checkCreation(new TopicSpec(topic, 1, Map.of())));
        action.accept("grow", () -> topics.checkGrowth(topic, 2));
        action.accept("alter", () -> topics.alterConfig(topic, TopicPolicy.SETTINGS, Set.of()));
        action.accept("delete records", () -> topics.deleteRecordsBefore(Map.of(partition, 0L)));
        action.accept("delete absent", () -> topics.delete(absent));
        action.accept("delete", () -> topics.delete(topic));
        Map<String, Object> answers = new HashMap<>();
        requests.forEach((name, request) -> Optional.ofNullable(catchThrowable(() -> answers.put(name, request.call())))
                .ifPresent(failure -> answers.put(name, failure.getClass().getSimpleName())));
        return answers;
    }

    /** One application's runs and repairs. An administrator writes its input, and does what its user could not. */
    private static final class History {
        private final String id;
        private final String name;
        private final Optional<AclBinding> missing;
        private final Path home;
        private final List<String> faults = new ArrayList<>();
        private AppHarness harness;
        private volatile boolean isFixed;
        private long sum;

        History(String id, PatternType pattern, Optional<AclBinding> missing) {
            this.id = id;
            this.missing = missing;
            this.home = directory.resolve(id);
            this.name = pattern
                    + missing.map(acl -> " without " + acl.entry().operation() + " on "
                                    + acl.pattern().resourceType() + " "
                                    + acl.pattern().name())
                            .orElse(" with all");
        }

        void play() {
            try (var opened = new AppHarness(
                    home, LogProviders.installed(), broker.broker().address())) {
                harness = opened;
                Stream.of("in-", "out-", "dead-").forEach(kind -> harness.createTopic(kind + id, 1));
                write("100"); // become dead letters
                Throwable refusal = catchThrowable(() -> addOneAndCheck(user()));
                if (refusal != null) {
                    checkNamed("application", refusal);
                }
                addOneAndCheck(administrator());
                // The ACLs of a topic cannot be read before it exists.
                String replays = new ReplayTopic(id).name();
                if (missing.filter(acl -> acl.pattern().name().equals(replays)
                                && acl.entry().operation() != CREATE)
                        .isPresent()) {
                    harness.log()
                            .topics()
                            .create(new TopicSpec(
                                    replays,
                                    1,
                                    DeploymentTopic.specFor(id, TopicPolicy.SETTINGS)
                                            .config()));
                }
                playCommands();
                assertThat(faults).isEmpty();
            }
        }

        private void playCommands() {
            Path saved = home.resolve("saved");
            Savepoints tool = Savepoints.of(user());
            if (!succeeds("savepoint", () -> tool.create(saved))) {
                Savepoints.of(administrator()).create(saved);
            }
            addOneAndCheck(administrator());
            RestoreOptions options = RestoreOptions.defaults().overwriting();
            repair(
                    "restore",
                    0,
                    () -> tool.restore(Savepoint.open(saved), options.dryRun()),
                    () -> tool.restore(Savepoint.open(saved), options));
            ApplicationReset reset = ApplicationReset.of(user()).readingAllInputs(StartingPoint.earliest());
            repair("reset", 0, reset::plan, reset::run);
            Rescaling rescaling = Rescaling.to(2).accepting("hidden-groups");
            repair(
                    "rescale",
                    0,
                    () -> tool.planRescale(rescaling, home.resolve("rescale")),
                    () -> tool.rescale(rescaling, home.resolve("rescale")));
            isFixed = true;
            DeadLetterQueue queue = DeadLetterQueue.of(user());
            repair("replay", 100, () -> queue.countReplayable(any -> true), () -> queue.replay(any -> true));
        }

        private void repair(String command, long added, Runnable dryRun, Runnable run) {
            Map<String, Object> before = contents();
            boolean isPlanned = succeeds("dry " + command, dryRun);
            checkUnchanged("dry " + command, before);
            boolean isDone = succeeds(command, run);
            if (isDone != isPlanned) {
                faults.add("the dry run of " + command + (isPlanned ? " passed" : " failed") + ", unlike the run");
            }
            if (isDone) {
                sum += added;
                addOneAndCheck(administrator());
            }
        }

        private boolean succeeds(String command, Runnable run) {
            Map<String, Object> before = contents();
            Throwable refusal = catchThrowable(run::run);
            if (refusal != null) {
                checkNamed(command, refusal);
                checkUnchanged(command, before);
            }
            return refusal == null;
        }

        private void checkNamed(String command, Throwable refusal) {
            String message = String.valueOf(refusal.getMessage());
            if (refusal instanceof AssertionError
                    || missing.filter(acl ->
                                    message.contains(acl.entry().operation().name())
                                            && message.contains(acl.pattern().name()))
                            .isEmpty()) {
                faults.add(command + " names no missing ACL: " + refusal);
            }
        }

        private void checkUnchanged(String command, Map<String, Object> before) {
            var difference = Maps.difference(before, contents());
            if (!difference.areEqual()) {
                faults.add(command + " left the cluster " + difference);
            }
        }

        /** Leaves out the fixed scratch topic if it may not be deleted, since only its creation can show that. */
        private Map<String, Object> contents() {
            LogAdmin topics = harness.log().topics();
            Set<String> names = new HashSet<>(Sets.filter(topics.names(), topic -> topic.contains(id)));
            missing.filter(right(TOPIC, id + "-streamwright-trial", LITERAL, DELETE)::equals)
                    .ifPresent(acl -> names.remove(acl.pattern().name()));
            Map<String, Object> contents = new HashMap<>(topics.topicIds(names));
            List<TopicPartition> partitions = new ArrayList<>();
            topics.partitionCounts(names)
                    .forEach((topic, count) -> IntStream.range(0, count)
                            .forEach(number -> partitions.add(new TopicPartition(topic, number))));
            topics.endOffsets(partitions).forEach((partition, end) -> contents.put(partition.toString(), end));
            contents.put("offsets", topics.lastCommittedOffsets(id));
            return contents;
        }

        /** The store is in memory, so each run begins with an empty disk. */
        private void addOneAndCheck(Properties settings) {
            write("1");
            sum++;
            try (var app = new StreamsApp(topology(), settings)) {
                app.start();
                assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
            Map<String, String> sums = new HashMap<>();
            harness.read("out-" + id, new StringDeserializer())
                    .forEach(record -> sums.put(record.key(), record.value()));
            assertThat(sums).as("after %s", faults).isEqualTo(Maps.toMap(KEYS, any -> Long.toString(sum)));
            assertThat(harness.log().topics().ownConfig(id + "-sums-changelog").orElseThrow())
                    .containsEntry("cleanup.policy", "compact");
        }

        private void write(String number) {
            try (var writer = TopicWriter.open(
                    harness.log(), "in-" + id, new StringSerializer(), new StringSerializer(), "writer-" + id)) {
                KEYS.forEach(key -> writer.write(key, number, System.currentTimeMillis()));
                writer.commit();
            }
        }

        private Topology topology() {
            var builder = new StreamsBuilder();
            builder.<String, String>stream("in-" + id)
                    .peek((key, number) -> Preconditions.checkState(isFixed || !number.equals("100")))
                    .repartition(Repartitioned.as("moved"))
                    .groupByKey()
                    .reduce(
                            (one, other) -> Long.toString(Long.parseLong(one) + Long.parseLong(other)),
                            Materialized.as("sums"))
                    .toStream()
                    .to("out-" + id);
            return builder.build();
        }

        private Properties administrator() {
            Properties settings = harness.settings(
                    "application.id",
                    id,
                    "dsl.store.suppliers.class",
                    AppHarness.IN_MEMORY,
                    "errors.dead.letter.queue.topic.name",
                    "dead-" + id,
                    "processing.exception.handler",
                    LogAndContinueProcessingExceptionHandler.class.getName());
            TopicPolicy.SETTINGS.forEach((setting, value) -> settings.put("topic." + setting, value));
            return settings;
        }

        private Properties user() {
            Properties settings = administrator();
            settings.putAll(broker.plainClientSettings());
            return settings;
        }
    }
}
