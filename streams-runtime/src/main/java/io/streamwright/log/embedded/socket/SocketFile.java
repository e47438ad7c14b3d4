package io.streamwright.log.embedded.socket;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The Unix domain socket through which other processes reach the embedded log in a directory. It is in a subdirectory
 * that only its user can enter, because a socket cannot be created with permissions of its own.
 */
public record SocketFile(Path logDirectory) {
    /**
     * The longest socket path that is used without a symbolic link to shorten it. A socket address has room for 103
     * bytes on macOS and 107 on Linux.
     */
    private static final int MAX_PATH_BYTES = 100;

    private static final int MAX_TEMPORARY_PATH_BYTES = 60;
    private static final int BACKLOG = 128;
    private static final String NAME = "log.sock";

    /** Returns whether any process has ever listened on this socket, judging by its subdirectory. */
    public boolean wasEverBound() {
        return Files.isDirectory(parent());
    }

    /** Listens, replacing the socket of a dead process. The caller must hold the directory's lock. */
    ServerSocketChannel bind() throws IOException {
        Files.createDirectories(parent());
        if (parent().getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(parent(), PosixFilePermissions.fromString("rwx------"));
        }
        delete();
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        attach(server, address -> server.bind(address, BACKLOG));
        return server;
    }

    /**
     * Connects to the socket and returns a non-blocking channel. A blocking connect would hang on the full backlog of a
     * suspended server process.
     */
    SocketChannel connect() throws IOException {
        if (Files.notExists(path())) {
            throw new NoSuchFileException(path().toString());
        }
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        attach(channel, address -> {
            channel.configureBlocking(false);
            if (!channel.connect(address) && !channel.finishConnect()) {
                throw new ConnectException("the connection was not accepted");
            }
        });
        return channel;
    }

    void delete() throws IOException {
        Files.deleteIfExists(path());
    }

    private void attach(Closeable channel, AddressUse use) throws IOException {
        try {
            if (sizeBytes(path()) <= MAX_PATH_BYTES) {
                use.accept(UnixDomainSocketAddress.of(path()));
            } else {
                attachThroughLink(use);
            }
        } catch (IOException | RuntimeException failure) {
            FrameChannel.closeOrWarn(channel);
            throw failure;
        }
    }

    /**
     * Binds or connects to a socket whose path is too long, by passing {@code use} a shorter address through a symbolic
     * link. The link is in a private directory and exists only during the call.
     */
    private void attachThroughLink(AddressUse use) throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        Path directory = Files.createTempDirectory(
                sizeBytes(temporary) <= MAX_TEMPORARY_PATH_BYTES ? temporary : Path.of("/tmp"), "sw");
        Path link = directory.resolve("d");
        try {
            use.accept(UnixDomainSocketAddress.of(
                    Files.createSymbolicLink(link, parent()).resolve(NAME)));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(directory);
        }
    }

    private static int sizeBytes(Path path) {
        return path.toString().getBytes(UTF_8).length;
    }

    private Path parent() {
        return logDirectory.resolve("socket");
    }

    private Path path() {
        return parent().resolve(NAME);
    }

    private interface AddressUse {
        void accept(UnixDomainSocketAddress address) throws IOException;
    }
}
