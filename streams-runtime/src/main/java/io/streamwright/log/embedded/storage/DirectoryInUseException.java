package io.streamwright.log.embedded.storage;

import java.nio.file.Path;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Thrown when an embedded log cannot be opened because a process already holds the lock on its directory. */
public final class DirectoryInUseException extends InvalidConfigurationException {
    private static final long serialVersionUID = 1L;

    DirectoryInUseException(Path directory, String pid) {
        super("directory " + directory + " is in use by process " + pid
                + "; stop that process or choose another directory");
    }
}
