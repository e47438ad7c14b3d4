package io.streamwright.log.embedded.socket;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;

/** A socket connection to the process that has the embedded log's directory open. For use by one thread at a time. */
public final class SocketConnection implements Connection {
    /**
     * The timeout for sending a request or receiving its response. Longer than the serving process's own timeouts,
     * whose error messages are more specific.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(70);

    private static final int MAX_RESPONSE_BYTES = 1 << 30;

    private final Path directory;
    private final FrameChannel channel;

    /**
     * Connects without waiting.
     *
     * @throws IOException if no process listens, or this user has no access
     */
    public SocketConnection(SocketFile socket) throws IOException {
        this.directory = socket.logDirectory();
        this.channel = new FrameChannel(socket.connect());
    }

    @Override
    public <A, R> R call(Request<A, R> request, A argument) {
        byte[] frame = request.encode(argument);
        if (frame.length > Request.MAX_BYTES) {
            throw new InvalidRequestException("a request to the log in " + directory + " has " + frame.length
                    + " bytes; the limit is " + Request.MAX_BYTES);
        }
        boolean sent = false;
        try {
            channel.write(frame, TIMEOUT);
            sent = true;
            int length = channel.readLength(
                    MAX_RESPONSE_BYTES, request == Request.BACKUP ? FrameChannel.NO_TIMEOUT : TIMEOUT);
            return Responses.decode(channel.read(length, TIMEOUT), request.results());
        } catch (IOException failure) {
            close(); // a late response must not be taken for that of the next request
            throw translate(failure, sent);
        }
    }

    private KafkaException translate(IOException failure, boolean sent) {
        if (Thread.currentThread().isInterrupted()) {
            return new InterruptException("interrupted while waiting for the log in " + directory);
        }
        if (failure instanceof SocketTimeoutException) {
            return new TimeoutException(
                    "the process that owns the log in " + directory + " did not respond within " + TIMEOUT.toSeconds()
                            + " s; check whether it is suspended",
                    failure);
        }
        return new ConnectionLostException(directory, sent, failure);
    }

    @Override
    public void close() {
        channel.close();
    }
}
