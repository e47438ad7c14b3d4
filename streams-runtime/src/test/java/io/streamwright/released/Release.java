package io.streamwright.released;

import com.google.common.io.Resources;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Gives access to the archives of released builds. The JDBC module's tests get this class from the test jar. */
final class Release {
    private Release() {}

    static void unzip(String resource, Path directory) throws IOException {
        try (var zip = new ZipInputStream(
                Resources.getResource(Release.class, resource).openStream())) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else {
                    Files.copy(zip, directory.resolve(entry.getName()));
                }
            }
        }
    }

    /** Creates an embedded log with some topics, for the writer of an archive. */
    static void createLog(String address, int partitions, Iterable<String> topics) {
        try (LogClient log = Logs.open(address, Map.of())) {
            topics.forEach(topic -> log.topics().create(new TopicSpec(topic, partitions, Map.of())));
        }
    }

    /** Ends the writer of an archive as a crash would. */
    static void halt() {
        Runtime.getRuntime().halt(0);
    }
}
