package io.streamwright.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A SeaweedFS process on loopback, without telemetry. It has the bucket "state", and the users "owner", "reader" and "stranger". */
final class SeaweedFs implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private final Path log;
    private final Process process;
    private final int port;

    SeaweedFs(String program, Path directory) throws IOException {
        log = directory.resolve("weed.log");
        Path users = Files.writeString(
                directory.resolve("users.json"),
                "{\"identities\": ["
                        + String.join(
                                ",",
                                user("owner", "Admin"),
                                user("reader", "Read", "List"),
                                user("stranger", "Read:other"))
                        + "]}");
        List<String> command = new ArrayList<>(List.of(
                program,
                "-logtostderr",
                "server",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-dir=" + directory,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=32",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.config=" + users));
        List<ServerSocket> reserved = new ArrayList<>();
        for (String service : List.of("s3", "master", "volume", "filer")) {
            for (String option : List.of(".port=", ".port.grpc=")) {
                var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                reserved.add(free);
                command.add("-" + service + option + free.getLocalPort());
            }
        }
        port = reserved.get(0).getLocalPort();
        for (ServerSocket free : reserved) {
            free.close();
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear(); // it would send crash reports to a SENTRY_DSN, and adopt AWS credentials
        builder.environment().put("HOME", directory.toString());
        process = builder.start();
    }

    private static String user(String name, String... actions) {
        return """
        {"name": "%s", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["%s"]}
        """.formatted(name, name, LoopbackS3.SECRET, String.join("\",\"", actions));
    }

    /** Waits until the server has created the bucket. */
    void createBucket() throws IOException, InterruptedException {
        S3Location location = S3Location.parse(location("state", "owner"));
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        try (S3Client s3 = S3Client.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(location.endpoint().orElseThrow())
                .forcePathStyle(true)
                .build()) {
            while (true) {
                try {
                    s3.createBucket(request -> request.bucket(location.bucket()));
                    return;
                } catch (SdkException notYet) {
                    if (process.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                        throw new IOException("SeaweedFS did not start:\n" + Files.readString(log), notYet);
                    }
                }
            }
        }
    }

    String location(String path, String user) {
        return LoopbackS3.location(port, path, user);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
