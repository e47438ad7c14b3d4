package io.streamwright.store.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Names the objects of one snapshot: {@code APPLICATION/STORE/PARTITION/TOPIC_ID.FORMAT/TIME-POSITION-NONCE.SUFFIX}.
 *
 * @param series the prefix of the snapshots that can replace each other: those of one store partition, changelog topic id
 *     and stored format
 * @param timeMs the wall-clock time at which it was taken
 * @param position the first changelog offset that it lacks
 * @param nonce tells apart the uploads of a task's owner and of a zombie
 */
record SnapshotName(String series, long timeMs, long position, long nonce) {
    private static final Pattern OBJECT =
            Pattern.compile("([^/]+/[^/]+/\\d+/[^/]+/)(\\d{1,18})-(\\d{1,18})-([0-9a-f]{16})\\.[^/]+");

    static String series(String applicationId, SnapshotStore store, Uuid topicId) {
        long format = Hashing.sha256()
                .hashString(SnapshotManifest.VERSION + " " + store.format(), UTF_8)
                .asLong();
        return applicationId + "/" + store.name() + "/" + store.partition() + "/" + topicId + "."
                + HexFormat.of().toHexDigits(format) + "/";
    }

    /** Returns the snapshot that an object belongs to; empty if it is someone else's. */
    static Optional<SnapshotName> of(String object) {
        Matcher parts = OBJECT.matcher(object);
        return parts.matches()
                ? Optional.of(new SnapshotName(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        HexFormat.fromHexDigitsToLong(parts.group(4))))
                : Optional.empty();
    }

    /** Returns the snapshots that have a manifest among the objects, the most advanced first. */
    static List<SnapshotName> completeIn(List<String> objects) {
        return objects.stream()
                .flatMap(object -> of(object).filter(name -> name.manifest().equals(object)).stream())
                .sorted(Comparator.comparingLong(SnapshotName::position)
                        .thenComparingLong(SnapshotName::timeMs)
                        .reversed())
                .toList();
    }

    String manifest() {
        return this + ".manifest";
    }

    String table(int index) {
        return this + "." + index + ".sst";
    }

    @Override
    public String toString() {
        return series + timeMs + "-" + position + "-" + HexFormat.of().toHexDigits(nonce);
    }
}
