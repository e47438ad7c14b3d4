package io.streamwright.assign;

import io.streamwright.assign.MemberAssignment.GroupTasks;
import io.streamwright.processor.TaskId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.common.errors.SerializationException;

/**
 * Serializes the subscription and assignment data that instances exchange in a rebalance.
 *
 * <p>Each message starts with the writer's version. New versions append fields, which older readers ignore, so mixed
 * versions work together during a rolling upgrade.
 */
public final class GroupFormat {
    /** The format version written at the start of subscription and assignment data. */
    private static final short VERSION = 6;

    /** Members of earlier versions cannot read the deployment record, and must have left before it is converted. */
    private static final short OLDEST_VERSION = 6;

    private GroupFormat() {}

    /** Serializes a member's subscription data. */
    public static byte[] write(MemberState state) {
        return written(out -> {
            out.writeLong(state.instance().process().getMostSignificantBits());
            out.writeLong(state.instance().process().getLeastSignificantBits());
            out.writeInt(state.generation());
            out.writeInt(state.instance().workers());
            write(out, state.held());
            out.writeUTF(state.instance().host());
            out.writeUTF(state.instance().rack());
            out.writeInt(state.instance().tags().size());
            for (Map.Entry<String, String> tag : state.instance().tags().entrySet()) {
                out.writeUTF(tag.getKey());
                out.writeUTF(tag.getValue());
            }
            out.writeInt(state.positions().size());
            for (Map.Entry<TaskId, Long> position : state.positions().entrySet()) {
                out.writeUTF(position.getKey().toString());
                out.writeLong(position.getValue());
            }
            out.writeUTF(state.stop());
            out.writeUTF(state.instance().fingerprint());
            out.writeUTF(state.instance().queryHost());
            out.writeUTF(state.readiness().name());
        });
    }

    /**
     * Deserializes a member's subscription data.
     *
     * @throws SerializationException if it is malformed
     */
    public static MemberState readState(byte[] bytes) {
        return read(bytes, in -> {
            UUID process = new UUID(in.readLong(), in.readLong());
            int generation = in.readInt();
            int workers = in.readInt();
            Set<TaskId> held = readTasks(in);
            String host = in.readUTF();
            String rack = in.readUTF();
            Map<String, String> tags = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                tags.put(in.readUTF(), in.readUTF());
            }
            Map<TaskId, Long> positions = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                positions.put(TaskId.parse(in.readUTF()), in.readLong());
            }
            String stop = in.readUTF();
            String fingerprint = in.readUTF();
            String queryHost = in.readUTF();
            var instance = new Instance(process, workers, host, rack, tags, fingerprint, queryHost);
            Readiness readiness = Readiness.valueOf(in.readUTF());
            return new MemberState(instance, generation, held, positions, stop, readiness);
        });
    }

    /**
     * Serializes the assignment that the group leader sends to one member.
     *
     * @param fingerprint the topology hash from that member's subscription, by which it can tell that the assignment is
     *     for its topology
     */
    public static byte[] write(MemberAssignment part, String fingerprint) {
        return written(out -> {
            write(out, part.active());
            write(out, part.standby());
            write(out, part.activeByHost());
            write(out, part.standbyByHost());
            out.writeLong(part.nextRebalance().toMillis());
            out.writeUTF(part.stop());
            out.writeInt(part.matching().size());
            for (String topic : new TreeSet<>(part.matching())) {
                out.writeUTF(topic);
            }
            out.writeUTF(part.refusal());
            out.writeUTF(fingerprint);
            write(out, part.group().activeByQueryHost());
            write(out, part.group().standbyByQueryHost());
            write(out, part.group().moving());
        });
    }

    /**
     * Deserializes the assignment that this member received from the group leader.
     *
     * @param fingerprint the hash of this instance's topology
     * @return empty if the assignment was computed for another topology, as when a restarted static member gets its old
     *     assignment
     * @throws SerializationException if it is malformed
     */
    public static Optional<MemberAssignment> readPart(byte[] bytes, String fingerprint) {
        return read(bytes, in -> {
            MemberAssignment part = readAssignment(in);
            String decidedFor = in.readUTF();
            var group = new GroupTasks(readByHost(in), readByHost(in), readTasks(in));
            return decidedFor.equals(fingerprint) ? Optional.of(part.with(group)) : Optional.empty();
        });
    }

    /** Returns whether a message has a version that is no longer read. */
    public static boolean isOutdated(byte[] bytes) {
        return bytes.length >= Short.BYTES && ByteBuffer.wrap(bytes).getShort() < OLDEST_VERSION;
    }

    /** Deserializes an assignment, whichever topology it was computed for. */
    static MemberAssignment readAssignment(byte[] bytes) {
        return read(bytes, GroupFormat::readAssignment);
    }

    private static MemberAssignment readAssignment(DataInputStream in) throws IOException {
        return new MemberAssignment(
                readTasks(in),
                readTasks(in),
                readByHost(in),
                readByHost(in),
                Duration.ofMillis(in.readLong()),
                in.readUTF(),
                readTopics(in),
                in.readUTF());
    }

    private static Set<String> readTopics(DataInputStream in) throws IOException {
        Set<String> topics = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            topics.add(in.readUTF());
        }
        return topics;
    }

    private static void write(DataOutputStream out, Collection<TaskId> tasks) throws IOException {
        out.writeInt(tasks.size());
        for (TaskId task : new TreeSet<>(tasks)) {
            out.writeUTF(task.toString());
        }
    }

    private static Set<TaskId> readTasks(DataInputStream in) throws IOException {
        Set<TaskId> tasks = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            tasks.add(TaskId.parse(in.readUTF()));
        }
        return tasks;
    }

    private static void write(DataOutputStream out, Map<String, Set<TaskId>> byHost) throws IOException {
        out.writeInt(byHost.size());
        for (Map.Entry<String, Set<TaskId>> host : byHost.entrySet()) {
            out.writeUTF(host.getKey());
            write(out, host.getValue());
        }
    }

    private static Map<String, Set<TaskId>> readByHost(DataInputStream in) throws IOException {
        Map<String, Set<TaskId>> byHost = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            byHost.put(in.readUTF(), readTasks(in));
        }
        return byHost;
    }

    private static byte[] written(Writing fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeShort(VERSION);
            fields.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException("bytes in memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    private static <T> T read(byte[] bytes, Reading<T> fields) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            short version = in.readShort();
            if (version < OLDEST_VERSION) {
                throw new SerializationException(
                        "a group member's metadata has version " + version
                                + ", and this release reads versions from " + OLDEST_VERSION
                                + " on. Stop the instances of older"
                                + " releases or other applications with this application.id, and start when the group is empty");
            }
            return fields.from(in);
        } catch (IOException | IllegalArgumentException | io.streamwright.errors.TaskIdFormatException e) {
            throw new SerializationException(
                    "cannot parse a group member's metadata of " + bytes.length
                            + " bytes: is an application of another kind running under the same application.id?",
                    e);
        }
    }

    @FunctionalInterface
    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    @FunctionalInterface
    private interface Reading<T> {
        T from(DataInputStream in) throws IOException;
    }
}
