package io.streamwright.harness.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Reads the ACLs that the commands in docs/operate/kafka.md grant to the application {@code word-count}. */
public final class GuideAcls {
    private static final Pattern OPERATION = Pattern.compile("--operation (\\w+)");
    private static final Pattern RESOURCE = Pattern.compile("--(topic|group|transactional-id) (\\S+)");

    private GuideAcls() {}

    /**
     * Returns them one by one, in the order of the guide.
     *
     * @param home the project's directory
     * @param rename gives the name of a resource for its name in the guide
     */
    public static List<AclBinding> read(Path home, String user, UnaryOperator<String> rename) {
        try (Stream<String> guide = Files.lines(home.resolve("docs/operate/kafka.md"))) {
            return guide.filter(line -> line.startsWith("$allow "))
                    .flatMap(command -> OPERATION
                            .matcher(command)
                            .results()
                            .map(operation -> allow(
                                    user, AclOperation.fromString(operation.group(1)), resource(command, rename))))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static ResourcePattern resource(String command, UnaryOperator<String> rename) {
        MatchResult resource = RESOURCE.matcher(command).results().findFirst().orElseThrow();
        return new ResourcePattern(
                ResourceType.fromString(resource.group(1).replace('-', '_')),
                rename.apply(resource.group(2)),
                command.endsWith("--resource-pattern-type prefixed") ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    public static AclBinding allow(String user, AclOperation operation, ResourcePattern resource) {
        return new AclBinding(
                resource, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }
}
