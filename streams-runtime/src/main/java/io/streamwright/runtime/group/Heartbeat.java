package io.streamwright.runtime.group;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message by which an instance shows its peers that it runs.
 *
 * <p>Format: a version byte, then the fields in this order as {@link java.io.DataOutput} writes them, with the status as
 * the name of its constant and the brokers behind their count. Later versions may append fields.
 *
 * @param sentMs by the sender's monotonic clock, so others use it only to order the heartbeats of one member
 * @param timeoutMs the silence after which the sender is to be removed
 * @param brokers the ids of the brokers that have just responded to the sender; empty while it does not probe them
 */
record Heartbeat(String instanceId, String memberId, long sentMs, long timeoutMs, Status status, Set<Integer> brokers) {
    static final long INTERVAL_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);
    private static final byte VERSION = 1;

    Heartbeat {
        brokers = Set.copyOf(brokers);
    }

    byte[] toBytes() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeByte(VERSION);
        out.writeUTF(instanceId);
        out.writeUTF(memberId);
        out.writeLong(sentMs);
        out.writeLong(timeoutMs);
        out.writeUTF(status.name());
        out.writeInt(brokers.size());
        brokers.stream().sorted().forEach(out::writeInt);
        return out.toByteArray();
    }

    /** Returns empty for a record that is not a heartbeat. */
    static Optional<Heartbeat> parse(ByteBuffer value) {
        byte[] bytes = new byte[value.remaining()];
        value.duplicate().get(bytes);
        try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() < VERSION) {
                return Optional.empty();
            }
            return Optional.of(new Heartbeat(
                    in.readUTF(),
                    in.readUTF(),
                    in.readLong(),
                    in.readLong(),
                    Status.valueOf(in.readUTF()),
                    readBrokers(in)));
        } catch (IOException | IllegalArgumentException malformed) {
            LOG.debug("a record of {} bytes is not a heartbeat, and is ignored", bytes.length, malformed);
            return Optional.empty();
        }
    }

    private static Set<Integer> readBrokers(DataInputStream in) throws IOException {
        Set<Integer> brokers = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            brokers.add(in.readInt());
        }
        return brokers;
    }

    enum Status {
        /** It can take tasks. */
        ABLE,
        /** Its tasks wait for the log, and a broker does not respond. Its peers report which brokers they reach. */
        STALLED,
        /** It has dropped its tasks, and is to be removed. Its peers keep reporting. */
        WITHDRAWN,
        /** It stops its heartbeats on purpose, so only its session timeout applies. */
        SIGNED_OFF
    }
}
