package io.streamwright.log.embedded.storage;

import io.streamwright.log.client.LogGauge;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Measures the disk space of the log in a directory. Any process may do so, also while another has the log open. */
public record DiskUsage(Path directory) {
    public List<LogGauge> gauges() {
        return List.of(
                new LogGauge("disk-used-bytes", "The size of the embedded log's files", this::usedBytes),
                new LogGauge("disk-free-bytes", "The free space on the embedded log's file system", this::freeBytes));
    }

    /** Returns the total size of the log's files; 0 if the directory cannot be read. */
    public long usedBytes() {
        // File.length returns 0 for a file that RocksDB has deleted since the listing, where Files.size would throw.
        File[] files = directory.resolve(LogFiles.DATABASE).toFile().listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    /** Returns the space that this process can still use on the log's file system; 0 if the directory is gone. */
    public long freeBytes() {
        return directory.toFile().getUsableSpace();
    }
}
