package io.streamwright.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.store.snapshot.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Snapshots on a real server. */
@Tag("process")
@EnabledIfSystemProperty(named = "weed", matches = ".+", disabledReason = "run .ci/long s3")
final class S3ServerTest {
    private static SeaweedFs server;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServer(@TempDir Path data) throws Exception {
        server = new SeaweedFs(System.getProperty("weed"), data);
        server.createBucket();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void twoApplicationsInOneBucket_eachLoadsItsOwnSnapshot() throws IOException {
        String location = server.location("state/two/", "owner");
        upload("shop", location, 1);
        upload("shop-2", location, 3);

        try (var shop = new CountingApp(directory, "shop", location);
                var other = new CountingApp(directory, "shop-2", location)) {
            shop.countTo(2);
            other.countTo(4);
            assertThat(List.of(shop, other))
                    .allMatch(app -> app.snapshots("load") == 1 && app.snapshots("failure") == 0);
        }
    }

    @Test
    void cutTables_areIgnored() throws IOException {
        String location = server.location("state/cut", "owner");
        upload("shop", location, 1);
        try (Bucket bucket = Bucket.at(location)) {
            for (String name : bucket.list("shop/")) {
                if (name.endsWith(".sst")) {
                    bucket.put(name, file(Arrays.copyOf(read(bucket, name), 100)));
                }
            }
        }

        try (var app = new CountingApp(directory, "shop", location)) {
            app.countTo(2);
            app.awaitSnapshot("failure");
            assertThat(app.snapshots("load")).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"state, reader, 1", "state, stranger, 0", "state, unknown, 0", "missing, reader, 0"})
    void forbiddenOrMissingBucket_stopsNoCommit(String bucket, String user, int loads) throws IOException {
        upload("shop", server.location("state", "owner"), 1);

        try (var app = new CountingApp(directory, "shop", server.location(bucket, user))) {
            app.countTo(2);
            app.awaitSnapshot("failure");
            app.countTo(3);
            assertThat(app.snapshots("load")).isEqualTo(loads);
            assertThat(app.snapshots("upload")).isZero();
        }
    }

    @Test
    void objectOfTheSizeOfATable_isReadBackAndDeleted() throws IOException {
        byte[] content = new byte[65 << 20];
        new SplittableRandom(1).nextBytes(content);
        try (Bucket bucket = Bucket.at(server.location("state/large", "owner"))) {
            bucket.put("a/b", file(content));
            assertThat(Arrays.mismatch(read(bucket, "a/b"), content)).isEqualTo(-1);
            bucket.delete("a/b");
            bucket.delete("a/b");
            assertThatThrownBy(() -> bucket.get("a/b")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void moreObjectsThanAPage_areAllListed() throws IOException {
        List<String> names = IntStream.range(0, 1_010)
                .mapToObj(index -> "a/" + index % 3 + "/" + index)
                .toList();
        try (Bucket bucket = Bucket.at(server.location("state/pages", "owner"))) {
            Path file = file(new byte[1]);
            for (String name : names) {
                bucket.put(name, file);
            }
            assertThat(bucket.list("a/")).containsExactlyInAnyOrderElementsOf(names);
        }
    }

    private void upload(String id, String location, int count) throws IOException {
        try (var app = new CountingApp(directory, id, location)) {
            IntStream.rangeClosed(1, count).forEach(app::countTo);
            app.awaitSnapshot("upload");
        }
    }

    private Path file(byte[] content) throws IOException {
        return Files.write(directory.resolve("object"), content);
    }

    private static byte[] read(Bucket bucket, String name) throws IOException {
        try (InputStream in = Channels.newInputStream(bucket.get(name))) {
            return in.readAllBytes();
        }
    }
}
