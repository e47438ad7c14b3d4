package io.streamwright.shadow;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.History;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Question;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Cut;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Decides by their roles which applications a {@link ShadowCleanup} concerns, and which topics they still need. It changes nothing.
 *
 * @param own the user of the selected application
 */
record CleanupCheck(User own, User ofOriginal, Set<String> accepted) {
    /** A connection, and the means to open another like it. */
    record User(StreamsConfig settings, LogProvider logs, EngineLog log) {}

    List<Leftovers> leftoversOf(String id) {
        Inventory selected = inventoryOf(id, own, "");
        DeploymentImage image = selected.application().readImage();
        requireFinished(image, selected.check());
        return switch (image.role()) {
            case PRODUCTION -> List.of(ofUnmarked(selected));
            case SHADOW -> List.of(ofShadow(selected));
            case TAKEN_OVER -> ofSuccessor(selected);
            case RETIRED -> withPredecessors(selected, own);
        };
    }

    /** A shadow whose first start was refused has copies, but no mark. */
    private Leftovers ofUnmarked(Inventory selected) {
        Leftovers copies = Leftovers.copiesOf(selected, waitingLetters(selected, own));
        if (copies.describe().isEmpty() && !selected.offsets().isEmpty()) {
            refuse(
                    selected.check(),
                    "it is in production, and has no part in a switch. Name a shadow, a successor or a retired application");
        }
        return copies;
    }

    private Leftovers ofShadow(Inventory shadow) {
        ApplicationLog application = shadow.application();
        Optional<String> original = originalOf(shadow);
        Set<String> needed = new HashSet<>();
        // It may run on Kafka Streams, or be hidden from this user.
        original.map(id -> new DeploymentTopic(ofOriginal.log(), id).readIfAllowed())
                .ifPresent(image -> {
                    if (image.isRetiredFor(application.id())) {
                        refuse(
                                shadow.check(),
                                "it has the outputs of " + image.applicationId()
                                        + ", although its own record of the switch is lost");
                    }
                    image.cutFor(application.id()).ifPresent(cut -> refuse(shadow.check(), unfinished(cut)));
                    image.deployment().topics().ifPresent(topics -> {
                        needed.addAll(Leftovers.externalIn(topics));
                        needed.addAll(topics.internal().keySet());
                    });
                });
        if (History.of(application.log(), application.id()).gap().isPresent()) {
            shadow.check()
                    .ask(
                            Question.LOST_HISTORY,
                            "topic " + shadow.deploymentTopic()
                                    + " has lost records, so it may lack that of a switch. If the application is still a shadow");
        }
        return Leftovers.ofShadow(shadow, needed, ShadowRecord.givenUp(original.orElse("")));
    }

    private List<Leftovers> ofSuccessor(Inventory successor) {
        List<Leftovers> both = new ArrayList<>();
        originalOf(successor).ifPresent(id -> {
            Inventory original =
                    inventoryOf(id, ofOriginal, "give the settings of the original's user with --original-config-file");
            both.addAll(
                    original.application()
                                    .readImage()
                                    .isRetiredFor(successor.application().id())
                            ? withPredecessors(original, ofOriginal)
                            : List.of(Leftovers.none(successor, id, "it has no record of this retirement")));
        });
        both.add(Leftovers.copiesOf(successor, waitingLetters(successor, own)));
        return both;
    }

    /** The oldest comes first, because only the mark of each names the one before it. */
    private List<Leftovers> withPredecessors(Inventory retired, User user) {
        List<Leftovers> all = new ArrayList<>();
        originalOf(retired).ifPresent(id -> {
            try {
                Inventory earlier = inventoryOf(id, user, "");
                if (earlier.application()
                        .readImage()
                        .isRetiredFor(retired.application().id())) {
                    all.addAll(withPredecessors(earlier, user));
                }
            } catch (AuthorizationException ofAnotherUser) {
                all.add(Leftovers.none(
                        retired, id, "this user lacks its ACLs. Unless that is done, clear it up by its own id"));
            }
        });
        all.add(ofRetired(retired, user));
        return all;
    }

    /** Follows the successors up to the one in production, and spares what any of them uses. */
    private Leftovers ofRetired(Inventory retired, User user) {
        Set<String> needed = new HashSet<>();
        Set<String> seen = new HashSet<>();
        DeploymentImage image = retired.application().readImage();
        while (image.retirement().isPresent() && seen.add(image.applicationId())) {
            Inventory successor = inventoryOf(
                    image.retirement().get().successor(),
                    own,
                    "give the successor's settings with --config-file, and the retired application's with --original-config-file");
            image = successor.application().readImage();
            requireFinished(image, retired.check());
            needed.addAll(Leftovers.externalIn(successor.recorded()));
            needed.addAll(successor.recorded().internal().keySet());
            needed.addAll(successor.inputs());
        }
        return Leftovers.ofRetired(retired, needed, waitingLetters(retired, user));
    }

    private static WaitingLetters waitingLetters(Inventory inventory, User user) {
        return new WaitingLetters(inventory.application(), user.settings(), user.logs());
    }

    private static Optional<String> originalOf(Inventory inventory) {
        ApplicationLog application = inventory.application();
        return ShadowRecord.read(application.log(), new ShadowTopics(application.id()))
                .map(ShadowRecord::original)
                .filter(id -> !id.isEmpty());
    }

    /** Requires the ACLs without which the role is unknown. The remedy may be empty. */
    private Inventory inventoryOf(String id, User user, String remedy) {
        var check = new Preflight(new ApplicationLog(id, user.log()), accepted, IllegalArgumentException::new);
        check.need(DeploymentTopic.nameFor(id), AclOperation.READ);
        check.needGroup();
        if (!check.missingAcls().isEmpty() && !remedy.isEmpty()) {
            check.refuse(remedy);
        }
        return Inventory.take(check, Set.of());
    }

    /** A repeated switch still needs the copies. */
    private static void requireFinished(DeploymentImage image, Preflight check) {
        image.cutFor(image.applicationId()).ifPresent(cut -> refuse(check, unfinished(cut)));
    }

    private static String unfinished(Cut cut) {
        return "the switch to application " + cut.shadow()
                + " is unfinished. Run streamwright switch again, or with --cancel";
    }

    private static void refuse(Preflight check, String finding) {
        check.refuse(finding);
        check.conclude();
    }
}
