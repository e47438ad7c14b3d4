package io.streamwright.cli;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Option;

/** The option of the commands that also act as the user of a shadow's original. */
final class OriginalOptions {
    @Option(
            names = "--original-config-file",
            paramLabel = "FILE",
            description = "The original's settings, if it has another user.")
    Optional<Path> file = Optional.empty();

    Optional<Properties> settings(ApplicationOptions application, String id) {
        return file.map(path -> application.settingsIn(path, id));
    }
}
