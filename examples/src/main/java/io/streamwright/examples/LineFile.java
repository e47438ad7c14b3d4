package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A text file whose lines are copied to a topic exactly once, by committing the line count with the records. */
public record LineFile(Path path, List<String> lines) {

    public LineFile {
        lines = List.copyOf(lines);
    }

    /**
     * Copies the lines that have not been copied yet, and returns their number.
     *
     * @param key extracts the record key from a line; may return null
     */
    public int copyTo(LogClient log, String topic, Function<String, @Nullable String> key) {
        String writerId = "lines-" + UUID.nameUUIDFromBytes(path.toString().getBytes(UTF_8));
        try (TopicWriter<String, String> writer =
                TopicWriter.open(log, topic, new StringSerializer(), new StringSerializer(), writerId)) {
            int copied = writer.committedPosition().map(Integer::parseInt).orElse(0);
            if (copied > lines.size()) {
                throw new UsageException("file " + path + " is now shorter than the " + copied
                        + " lines already read; use another data directory");
            }
            lines.subList(copied, lines.size()).forEach(line -> writer.write(key.apply(line), line));
            if (copied < lines.size()) {
                writer.commit(Integer.toString(lines.size()));
            }
            return lines.size() - copied;
        }
    }
}
