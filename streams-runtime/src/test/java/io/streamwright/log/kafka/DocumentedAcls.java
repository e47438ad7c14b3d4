package io.streamwright.log.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** The ACLs that the commands in the guide grant to an application. */
public final class DocumentedAcls {
    private static final Pattern OPERATION = Pattern.compile("--operation (\\w+)");
    private static final Pattern RESOURCE = Pattern.compile("--(topic|group|transactional-id) (\\S+)");
    private static final Map<String, ResourceType> TYPES = Map.of(
            "topic",
            ResourceType.TOPIC,
            "group",
            ResourceType.GROUP,
            "transactional-id",
            ResourceType.TRANSACTIONAL_ID);

    private DocumentedAcls() {}

    /** Returns them one by one, in the order of the guide. */
    public static List<AclBinding> all() {
        try (Stream<String> guide = Files.lines(Path.of("../docs/kafka.md"))) {
            return guide.filter(line -> line.startsWith("$allow "))
                    .flatMap(DocumentedAcls::given)
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Stream<AclBinding> given(String command) {
        MatchResult resource = RESOURCE.matcher(command).results().findFirst().orElseThrow();
        PatternType pattern =
                command.endsWith("--resource-pattern-type prefixed") ? PatternType.PREFIXED : PatternType.LITERAL;
        return OPERATION
                .matcher(command)
                .results()
                .map(operation -> SecuredBroker.right(
                        TYPES.get(resource.group(1)),
                        resource.group(2),
                        pattern,
                        AclOperation.fromString(operation.group(1))));
    }
}
