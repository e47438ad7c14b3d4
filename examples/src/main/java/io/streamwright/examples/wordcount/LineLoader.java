package io.streamwright.examples.wordcount;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Copies each line of a text file to a topic exactly once. The file position is committed with the lines, so a new
 * loader can resume after a crash.
 *
 * <p>Confined to the job's thread.
 */
final class LineLoader {
    private static final long COMMIT_BYTES = 2 << 20;

    private final LogClient log;
    private final String topic;
    private final Runnable onCommit;
    private long lines;

    LineLoader(LogClient log, String topic, Runnable onCommit) {
        this.log = log;
        this.topic = topic;
        this.onCommit = onCommit;
    }

    /** Returns how many lines were loaded. */
    long lines() {
        return lines;
    }

    /**
     * Loads a file from its last committed position.
     *
     * @param file an absolute path, which identifies the stored position
     */
    void load(Path file) throws IOException {
        try (LineSource source = LineSource.open(file);
                TopicWriter<byte[], byte[]> writer = TopicWriter.open(
                        log, topic, new ByteArraySerializer(), new ByteArraySerializer(), writerId(file))) {
            FilePosition committed =
                    writer.committedPosition().map(FilePosition::parse).orElse(FilePosition.START);
            source.skipTo(committed);
            for (byte[] line = source.next(); line != null; line = source.next()) {
                writer.write(null, line);
                lines++;
                if (source.position().bytes() - committed.bytes() >= COMMIT_BYTES) {
                    committed = commit(writer, source);
                }
            }
            if (!source.position().equals(committed)) {
                commit(writer, source);
            }
        }
    }

    /** Loads a stream, which has no position to resume from. */
    void load(Path name, InputStream stream) throws IOException {
        try (LineSource source = new LineSource(name, stream);
                TopicWriter<byte[], byte[]> writer = TopicWriter.open(
                        log, topic, new ByteArraySerializer(), new ByteArraySerializer(), "lines-of-stream")) {
            for (byte[] line = source.next(); line != null; line = source.next()) {
                writer.write(null, line);
                lines++;
            }
        }
    }

    private FilePosition commit(TopicWriter<byte[], byte[]> writer, LineSource source) {
        FilePosition position = source.position();
        writer.commit(position.toString());
        onCommit.run();
        return position;
    }

    /**
     * Returns a writer id per file, so that each has its own position. The path is hashed because it may contain
     * characters that are illegal in an id.
     */
    private static String writerId(Path file) {
        return "lines-" + UUID.nameUUIDFromBytes(file.toString().getBytes(UTF_8));
    }
}
