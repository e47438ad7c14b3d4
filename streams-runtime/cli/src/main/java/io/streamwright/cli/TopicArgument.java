package io.streamwright.cli;

import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The name of a topic, as an argument or, as in Kafka's tools, after {@code --topic}. */
final class TopicArgument {
    private static final int MAX_LISTED = 20;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "The topic.")
    Optional<String> argument = Optional.empty();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "The same as TOPIC.")
    Optional<String> option = Optional.empty();

    String name() {
        if (argument.isPresent() == option.isPresent()) {
            throw new UsageException("specify one topic, either as TOPIC or with --topic");
        }
        return argument.orElseGet(option::orElseThrow);
    }

    TopicSpec existingIn(LogAdmin topics) {
        return topics.describe(name())
                .orElseThrow(() -> new UsageException("topic " + name()
                        + " does not exist; create it with 'topics create', or let the application that writes it do so. Existing topics include "
                        + topics.names().stream().sorted().limit(MAX_LISTED).toList()));
    }
}
