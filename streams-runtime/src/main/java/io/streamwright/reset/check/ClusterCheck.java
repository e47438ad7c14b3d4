package io.streamwright.reset.check;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Repair;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.ExpiringRecords;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Causes;
import io.streamwright.runtime.group.Failover;
import io.streamwright.runtime.topics.Limitations;
import io.streamwright.topology.SinkDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds out what works for an application's user on its cluster, with the checks that the commands begin with. It changes nothing,
 * so unlike their dry runs it tries nothing on a scratch topic. The application may run.
 *
 * @param inputs in addition to the recorded ones, for an application that has not recorded its topics
 * @param outputs likewise
 */
public record ClusterCheck(
        ApplicationLog application, StreamsConfig settings, Set<String> inputs, Set<String> outputs) {
    /**
     * The findings for one purpose.
     *
     * @param unknown what the cluster does not tell
     */
    public record Result(String purpose, Set<Preflight.Acl> missing, List<String> findings, List<String> unknown) {
        public boolean isRefused() {
            return !missing.isEmpty() || !findings.isEmpty();
        }
    }

    /** Returns the findings for processing, and then those for its optional features if the topics can be looked up. */
    public List<Result> ofProcessing() {
        Preflight check = newCheck();
        List<String> unknown = new ArrayList<>();
        check.needGroup();
        check.needWriter();
        Optional<Inventory> inventory = Optional.empty();
        try {
            inventory = Optional.of(Inventory.take(newCheck(), inputs));
        } catch (AuthorizationException refused) {
            unknown.add("its recorded topics, which this user may not look up");
        }
        RecordedTopics recorded = inventory
                .map(found -> found.recorded().with(found.stateTopics()))
                .orElse(RecordedTopics.derivedFrom(List.of()));
        Iterables.concat(
                        inputs,
                        recorded.inputs(),
                        recorded.globals(),
                        inventory.map(Inventory::inputs).orElse(Set.of()))
                .forEach(topic -> needExisting(check, topic, READ));
        Iterables.concat(outputs, recorded.outputs(), application.sideOutputs(settings))
                .forEach(topic -> needExisting(check, topic, WRITE));
        for (String topic : recorded.internal().keySet()) {
            check.need(topic, READ, WRITE);
            if (check.presenceOf(topic) == Preflight.Presence.ABSENT) {
                check.need(topic, CREATE);
            }
        }
        if (!recorded.isComplete()) {
            unknown.add("topics that the application has not recorded"
                    + (inputs.isEmpty() && outputs.isEmpty() ? "" : ", other than those that you have named")
                    + (inputs.isEmpty() ? ". Name its inputs with --input-topics" : "")
                    + (outputs.isEmpty() ? ". Name its outputs with --output-topics" : ""));
            inventory
                    .filter(found -> found.offsets().isEmpty()
                            && recorded.internal().isEmpty()
                            && !check.mayCreate(found.probeTopic()))
                    .ifPresent(_ -> Stream.of(CREATE, READ, WRITE)
                            .forEach(operation -> check.lack(
                                    new Preflight.Acl(operation, ResourceType.TOPIC, application.id() + "-", true))));
        }
        inventory.flatMap(Inventory::mark).ifPresent(mark -> check.refuse(mark.explain(application.id())));
        return Stream.concat(
                        Stream.of(resultOf("processing", check, unknown)),
                        inventory.stream().map(_ -> ofOptionalFeatures(recorded)))
                .toList();
    }

    private Result ofOptionalFeatures(RecordedTopics recorded) {
        var creation = new TopicCreation(application.log().topics(), recorded.commonWith(settings));
        Preflight check = newCheck();
        if (creation.topics().areMadeByOthers()) {
            Limitations found = Limitations.of(
                    creation,
                    application.id(),
                    recorded.internal(),
                    Sets.union(recorded.outputs(), outputs),
                    Map.of(
                            Limitations.FAILOVER,
                            Failover.topicOf(application.id()),
                            Limitations.DEPLOYMENT_CHECK,
                            DeploymentTopic.specFor(application.id(), creation.common())));
            found.missingAcls().forEach((topic, operation) -> check.lack(Preflight.Acl.onTopic(operation, topic)));
            found.summary().forEach(feature -> check.refuse("off: " + feature));
            found.hazards().forEach(hazard -> check.refuse("WARNING: " + hazard));
        }
        ExpiringRecords.findings(creation.topics(), application.id())
                .forEach(finding -> check.refuse("WARNING: " + finding));
        return resultOf("using all optional features", check, List.of());
    }

    private void needExisting(Preflight check, String topic, AclOperation operation) {
        check.need(topic, operation);
        if (check.presenceOf(topic) == Preflight.Presence.ABSENT
                && (operation == READ || application.log().topics().areMadeByOthers())) {
            check.refuse("topic " + topic + " does not exist");
        }
    }

    public List<Result> ofCommands() {
        return List.of(
                of("savepoint create", Inventory::needToSave),
                of("savepoint restore", inventory -> Repair.needToRestore(inventory, settings)),
                of("reset", this::needToReset),
                of("rescale", this::needToRescale),
                of("dead-letters replay", this::needToReplay));
    }

    private void needToReset(Inventory inventory) {
        var repair = new Repair(inventory, inventory.recorded().commonWith(settings), true);
        repair.needToDelete(inventory.stateTopics());
    }

    private void needToRescale(Inventory inventory) {
        Repair.needToRestore(inventory, settings);
        Set<String> growing = Sets.union(inventory.inputs(), inputs);
        Sets.union(growing, Sets.filter(inventory.stateTopics(), topic -> topic.endsWith(SinkDefinition.TOPIC_SUFFIX)))
                .forEach(topic -> inventory.check().need(topic, ALTER));
        inventory.check().needNoOtherReader(growing);
    }

    private void needToReplay(Inventory inventory) {
        Optional.ofNullable(settings.deadLetterQueueTopic())
                .map(topic -> inventory.application().writtenFor(topic, settings))
                .ifPresent(topic -> inventory.check().need(topic, READ));
        inventory.check().needToReplay(inventory.stateTopics());
    }

    private Result of(String command, Consumer<Inventory> needs) {
        Preflight check = newCheck();
        List<String> unknown = new ArrayList<>();
        try {
            check.needGroup();
            Inventory inventory = Inventory.take(check, inputs);
            needs.accept(inventory);
            if (inventory.stateTopics().isEmpty() && inventory.offsets().isEmpty()) {
                unknown.add("the ACLs on internal topics, until the application has run");
            }
        } catch (AuthorizationException refused) {
            if (check.missingAcls().isEmpty()) {
                check.refuse(Causes.message(refused));
            }
            unknown.add("further ACLs, until these are granted");
        }
        return resultOf(command, check, unknown);
    }

    private Preflight newCheck() {
        return new Preflight(application, Set.of(), IllegalArgumentException::new);
    }

    private static Result resultOf(String purpose, Preflight check, List<String> unknown) {
        return new Result(
                purpose,
                check.missingAcls(),
                check.findings(),
                Stream.concat(check.unknownAcls().stream().map(Preflight.Acl::toString), unknown.stream())
                        .toList());
    }
}
