package io.streamwright.mend;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.KnownIds;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.RunningInstances;
import io.streamwright.control.Deployment;
import io.streamwright.control.OutputTopic;
import io.streamwright.control.TableOutput;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;

/** Makes the checks before a mend. It changes nothing. */
record MendCheck(ApplicationLog application, StreamsConfig settings, Set<String> accepted, CommandTime time) {
    /** Returns the description of an output that can be mended now, and throws all findings otherwise. */
    OutputTopic of(String output) {
        var check = new Preflight(application, accepted, IllegalArgumentException::new);
        String deploymentTopic = DeploymentTopic.nameFor(application.id());
        check.need(deploymentTopic, AclOperation.READ, AclOperation.WRITE);
        check.need(output, AclOperation.READ, AclOperation.WRITE);
        check.needGroup();
        check.needWriter(deploymentTopic);
        check.requireAcls();
        KnownIds.require(application, settings.bootstrapServers(), "mended");
        application.requireNoSwitch();
        DeploymentImage image = application.requireWholeState();
        if (image.awaitsConversion()) {
            check.refuse(
                    "topic " + deploymentTopic + " is not in the present format. Start the upgraded application first");
            check.conclude();
        }
        OutputTopic topic = image.deployment().outputTopics().get(output);
        if (topic != null && topic.obstacle().isPresent()) {
            check.refuse("output " + output + " cannot be mended: "
                    + topic.obstacle().get() + ". " + TableOutput.remedy(output));
            check.conclude();
        }
        checkInstances(image, check);
        check.conclude();
        if (topic == null) {
            check.refuse(unknown(output, image.deployment()));
        } else if (check.presenceOf(output) == Preflight.Presence.ABSENT) {
            check.refuse("topic " + output + " does not exist. Create it");
        } else if (!topic.hasWindows()) {
            check.ask(
                    OutputMend.OTHER_PRODUCERS,
                    "each key of " + output
                            + " that its table lacks gets a tombstone, also if another producer has written it. If only this application writes the topic");
        }
        check.conclude();
        return Objects.requireNonNull(topic);
    }

    private void checkInstances(DeploymentImage image, Preflight check) {
        if (image.role() == DeploymentImage.Role.SHADOW) {
            check.refuse("it is a shadow, and writes only copies of its outputs. Switch to it first");
        } else if (image.drain().isPresent()) {
            check.refuse("it is drained, and sends no rows. Run streamwright resume first");
        } else if (!application.isRunning()) {
            check.refuse("none of its instances runs, and only they have the table's rows. Start it first");
        } else {
            try (var instances = new RunningInstances(application, time, Map.of())) {
                instances.requireOwn("mended");
            }
        }
    }

    private static String unknown(String output, Deployment recorded) {
        return recorded.outputTopics().isEmpty()
                ? "it has recorded no output of a table. It must have run, and be allowed to write its deployment topic"
                : "topic " + output + " is no output of a table. Those are "
                        + recorded.outputTopics().keySet();
    }
}
