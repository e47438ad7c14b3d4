package io.streamwright.savepoint;

import static io.streamwright.bytes.FieldBytes.readList;
import static io.streamwright.bytes.FieldBytes.readText;
import static io.streamwright.bytes.FieldBytes.writeText;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.DeploymentCodec;
import io.streamwright.control.RecordedState;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.migration.OlderEntries;
import io.streamwright.migration.OlderState;
import io.streamwright.store.RowEdits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Uuid;

/**
 * The table of contents of a savepoint.
 *
 * <p>Its file has the line {@code streamwright-savepoint}, the format version (4), the components in the order of their
 * declaration, and the CRC-32C of all that (4). A collection follows its size (4), and a text its length in UTF-8 (4).
 *
 * @param omissions describes the state that is not in the savepoint
 * @param recorded the files of release d1334c59 end before it
 * @param sourceRows the {@link SourceRows} of each partition, by store. Left out if there are none
 */
record Manifest(
        String applicationId,
        long createdMs,
        RecordedState state,
        List<SavedTopic> topics,
        List<String> omissions,
        RecordedTopics recorded,
        Map<String, List<RecordFile>> sourceRows) {
    static final String FILE = "manifest";

    /** Begins the omission of a savepoint whose user may not have seen all topics. It is stored. */
    static final String DOUBT = "WARNING: the savepoint may be incomplete, because ";

    /** The omission of a savepoint that has start offsets in place of the group's. It is stored. */
    static final String EXPIRED =
            "WARNING: the group's offsets had expired, so the stores may have some of the unread records already";

    private static final byte[] MAGIC = "streamwright-savepoint\n".getBytes(UTF_8);

    /** Format 2 has added {@link SavedEdits}, and format 3 {@link SourceRows}. Format 4 has the state and the list of topics in the {@link DeploymentCodec}. */
    private static final int FORMAT = 4;

    private static final int WITH_CODEC = 4;

    Manifest {

        topics = topics.stream().sorted(Comparator.comparing(SavedTopic::name)).toList();
        omissions = List.copyOf(omissions);
        sourceRows = ImmutableSortedMap.copyOf(sourceRows);
    }

    Map<String, StateDescription> descriptions() {
        return state.descriptions();
    }

    List<SavedTopic> topics(SavedTopic.Role... roles) {
        return topics.stream()
                .filter(topic -> List.of(roles).contains(topic.role()))
                .toList();
    }

    List<RecordFile> files() {
        return Stream.concat(topics.stream().map(SavedTopic::files), sourceRows.values().stream())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the changelogs of the described stores, by the names of those. */
    SortedMap<String, SavedTopic> changelogs() {
        return changelogsOf(StateDescription::isStore);
    }

    /** Returns the changelogs with forwarded edits, by the names of the edited stores. */
    SortedMap<String, SavedTopic> edits() {
        SortedMap<String, SavedTopic> edits = new TreeMap<>();
        changelogsOf(StateDescription::holdsEdits)
                .forEach((name, topic) -> edits.put(RowEdits.editedBy(name).orElseThrow(), topic));
        return edits;
    }

    boolean holdsReplays(SavedTopic topic) {
        return topic.name().equals(new ReplayTopic(applicationId).name());
    }

    private SortedMap<String, SavedTopic> changelogsOf(Predicate<StateDescription> isWanted) {
        Map<String, SavedTopic> byName = Maps.uniqueIndex(topics(SavedTopic.Role.CHANGELOG), SavedTopic::name);
        SortedMap<String, SavedTopic> changelogs = new TreeMap<>();
        descriptions().forEach((name, store) -> {
            SavedTopic topic = byName.get(store.topic());
            if (isWanted.test(store) && topic != null) {
                changelogs.put(name, topic);
            }
        });
        return changelogs;
    }

    Manifest with(SavedTopic topic) {
        return new Manifest(
                applicationId,
                createdMs,
                state,
                Stream.concat(topics.stream().filter(other -> !other.name().equals(topic.name())), Stream.of(topic))
                        .toList(),
                omissions,
                recorded,
                sourceRows);
    }

    Manifest with(String name, StateDescription store) {
        Map<String, StateDescription> all = new HashMap<>(descriptions());
        all.put(name, store);
        return with(state.withDescriptions(all));
    }

    Manifest with(RecordedState next) {
        return new Manifest(applicationId, createdMs, next, topics, omissions, recorded, sourceRows);
    }

    Manifest withSourceRows(Map<String, List<RecordFile>> rows) {
        return new Manifest(applicationId, createdMs, state, topics, omissions, recorded, rows);
    }

    Manifest omitting(List<String> more) {
        return new Manifest(
                applicationId,
                createdMs,
                state,
                topics,
                Stream.concat(omissions.stream(), more.stream()).toList(),
                recorded,
                sourceRows);
    }

    byte[] toBytes() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(MAGIC);
        out.writeInt(FORMAT);
        writeText(out, applicationId);
        out.writeLong(createdMs);
        writeText(out, DeploymentCodec.encode(state, RecordedState.class));
        out.writeInt(topics.size());
        for (SavedTopic topic : topics) {
            writeTopic(out, topic);
        }
        out.writeInt(omissions.size());
        for (String omission : omissions) {
            writeText(out, omission);
        }
        writeText(out, DeploymentCodec.encode(recorded, RecordedTopics.class));
        if (!sourceRows.isEmpty()) {
            out.writeInt(sourceRows.size());
            sourceRows.forEach((store, files) -> {
                writeText(out, store);
                out.writeInt(files.size());
                files.forEach(file -> writeFile(out, file));
            });
        }
        out.writeInt(Hashing.crc32c().hashBytes(out.toByteArray()).asInt());
        return out.toByteArray();
    }

    private static void writeTopic(ByteArrayDataOutput out, SavedTopic topic) {
        writeText(out, topic.name());
        writeText(out, topic.role().name());
        writeText(out, topic.id().toString());
        writeMap(out, topic.config());
        out.writeInt(topic.partitions().size());
        for (SavedTopic.Partition partition : topic.partitions()) {
            out.writeLong(partition.committed().offset());
            writeText(out, partition.committed().metadata());
            out.writeLong(partition.endOffset());
            writeFile(out, partition.file());
        }
    }

    private static void writeFile(ByteArrayDataOutput out, RecordFile file) {
        out.writeInt(file.number());
        out.writeLong(file.records());
        out.writeLong(file.sizeBytes());
        out.writeLong(file.checksum());
    }

    private static void writeMap(ByteArrayDataOutput out, Map<String, String> map) {
        out.writeInt(map.size());
        for (Map.Entry<String, String> entry : new TreeMap<>(map).entrySet()) {
            writeText(out, entry.getKey());
            writeText(out, entry.getValue());
        }
    }

    static Manifest read(Path directory) {
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            throw new SavepointException(
                    directory + " is not a savepoint: it has no file named " + FILE + ". Check the path");
        }
        try {
            byte[] bytes = Files.readAllBytes(file);
            int checkedBytes = bytes.length - Integer.BYTES;
            if (checkedBytes < MAGIC.length || !Arrays.equals(Arrays.copyOf(bytes, MAGIC.length), MAGIC)) {
                throw new SavepointException(
                        file + " is not the manifest of a savepoint. Check the path, or copy the savepoint again");
            }
            ByteBuffer in = ByteBuffer.wrap(bytes).position(MAGIC.length);
            int format = in.getInt();
            if (format > FORMAT) {
                throw new SavepointException(directory + " has savepoint format " + format
                        + ", and this version reads format " + FORMAT + ". Use the version that wrote it");
            }
            if (Hashing.crc32c().hashBytes(bytes, 0, checkedBytes).asInt() != in.getInt(checkedBytes)) {
                throw new SavepointException(file + " is damaged: its checksum differs. Copy the savepoint again");
            }
            String applicationId = readText(in);
            long createdMs = in.getLong();
            RecordedState state = format >= WITH_CODEC
                    ? DeploymentCodec.decode(readText(in), RecordedState.class)
                    : OlderState.read(readMap(in));
            return new Manifest(
                    applicationId,
                    createdMs,
                    state,
                    readList(in, Manifest::readTopic),
                    readList(in, FieldBytes::readText),
                    in.remaining() > Integer.BYTES
                            ? readTopics(readText(in), format)
                            : RecordedTopics.derivedFrom(state.descriptions().values()),
                    in.remaining() > Integer.BYTES
                            ? ImmutableMap.copyOf(readList(
                                    in, same -> Map.entry(readText(same), readList(same, Manifest::readFile))))
                            : Map.of());
        } catch (IOException e) {
            throw new SavepointException("cannot read " + file + " (" + e + "). Check its permissions", e);
        } catch (IllegalArgumentException e) {
            throw new SavepointException(
                    "cannot read " + file + " (" + e.getMessage() + "). Use the version that wrote it", e);
        }
    }

    private static RecordedTopics readTopics(String text, int format) {
        return format >= WITH_CODEC ? DeploymentCodec.decode(text, RecordedTopics.class) : OlderEntries.topics(text);
    }

    private static SavedTopic readTopic(ByteBuffer in) {
        return new SavedTopic(
                readText(in),
                SavedTopic.Role.valueOf(readText(in)),
                Uuid.fromString(readText(in)),
                readMap(in),
                readList(in, Manifest::readPartition));
    }

    private static SavedTopic.Partition readPartition(ByteBuffer in) {
        return new SavedTopic.Partition(new OffsetAndMetadata(in.getLong(), readText(in)), in.getLong(), readFile(in));
    }

    private static RecordFile readFile(ByteBuffer in) {
        return new RecordFile(in.getInt(), in.getLong(), in.getLong(), in.getLong());
    }

    private static Map<String, String> readMap(ByteBuffer in) {
        return ImmutableMap.copyOf(readList(in, same -> Map.entry(readText(same), readText(same))));
    }
}
