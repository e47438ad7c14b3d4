package io.streamwright.testing.oracle;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsConfig;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.store.snapshot.Bucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Gives the instances a bucket for frequent snapshots, and damages some of its objects. */
final class SnapshotFaults implements AutoCloseable {
    private static final int DAMAGES = 6;

    private final Choices choices;
    private final Path bucket;

    SnapshotFaults(Choices choices, Path directory) {
        this.choices = choices;
        this.bucket = directory.resolve("snapshots");
    }

    Map<String, String> settings() {
        return choices.has(Feature.SNAPSHOTS)
                ? Map.of(
                        StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG,
                        bucket.toString(),
                        StreamsConfig.STATE_SNAPSHOT_INTERVAL_MS_CONFIG,
                        choices.dice("snapshots").pick(List.of("500", "2000")))
                : Map.of();
    }

    void schedule(SimulatedApp app, long endMs) {
        for (int index = 0; index < DAMAGES && choices.has(Feature.SNAPSHOTS); index++) {
            Dice dice = choices.dice("damage" + index);
            if (choices.takes("damage" + index)) {
                app.at(endMs * dice.between(0, 99) / 100, () -> damage(app, dice));
            }
        }
    }

    private void damage(SimulatedApp app, Dice dice) {
        try (Bucket opened = Bucket.at(bucket.toString())) {
            List<String> objects = opened.list("app/").stream().sorted().toList();
            if (!objects.isEmpty()) {
                Path file = bucket.resolve(dice.pick(objects));
                app.cluster().timeline().note("a snapshot in " + bucket.relativize(file.getParent()) + " is damaged");
                byte[] bytes = Files.readAllBytes(file);
                int at = bytes.length * dice.between(0, 99) / 100;
                bytes[at]++;
                Files.write(file, dice.oneIn(2) ? bytes : Arrays.copyOf(bytes, at + 1));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the bucket, because the next cluster has the same topic ids. */
    @Override
    public void close() {
        try {
            if (Files.exists(bucket)) {
                MoreFiles.deleteRecursively(bucket, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
