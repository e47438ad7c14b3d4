package io.streamwright.log.embedded.socket;

import static io.streamwright.log.embedded.socket.Codec.BYTES;
import static io.streamwright.log.embedded.socket.Codec.LONG;
import static io.streamwright.log.embedded.socket.Codec.STRING;
import static io.streamwright.log.embedded.socket.Codec.pair;
import static io.streamwright.log.embedded.socket.LogCodecs.CONFIG;
import static io.streamwright.log.embedded.socket.LogCodecs.GROUP_OFFSETS;
import static io.streamwright.log.embedded.socket.LogCodecs.OFFSETS;
import static io.streamwright.log.embedded.socket.LogCodecs.OPTIONAL_LONG;
import static io.streamwright.log.embedded.socket.LogCodecs.PARTITION;
import static io.streamwright.log.embedded.socket.LogCodecs.PRODUCER;
import static io.streamwright.log.embedded.socket.LogCodecs.TOPIC;
import static io.streamwright.log.embedded.socket.LogCodecs.WRITER;

import com.google.common.base.Preconditions;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * A type of request to the process that has the embedded log open, with its serialization and the action that it runs
 * there.
 *
 * <p>A request is sent as the type's numeric code and the argument. The encoding for a code never changes, so processes
 * of different versions work together as far as both know the codes.
 *
 * @param <A> the argument
 * @param <R> the result
 */
public final class Request<A, R> {
    /** The size limit of a request frame. */
    static final int MAX_BYTES = 8 << 20;

    private static final Map<Integer, Request<?, ?>> BY_CODE = new HashMap<>();
    private static final Codec<None> NONE = new Codec<>((_, _) -> {}, _ -> None.NONE);

    // Each of these calls the corresponding method of LogAdmin.
    public static final Request<None, Set<String>> NAMES = query(1, NONE, STRING.set(), (topics, _) -> topics.names());
    public static final Request<String, Optional<TopicSpec>> DESCRIBE =
            query(2, STRING, TOPIC.optional(), LogAdmin::describe);
    public static final Request<List<TopicPartition>, Map<TopicPartition, Long>> START_OFFSETS =
            query(3, PARTITION.list(), OFFSETS, LogAdmin::startOffsets);
    public static final Request<List<TopicPartition>, Map<TopicPartition, Long>> STABLE_OFFSETS =
            query(4, PARTITION.list(), OFFSETS, LogAdmin::stableOffsets);
    public static final Request<List<TopicPartition>, Map<TopicPartition, Long>> END_OFFSETS =
            query(5, PARTITION.list(), OFFSETS, LogAdmin::endOffsets);
    public static final Request<Map.Entry<List<TopicPartition>, Long>, Map<TopicPartition, Long>> OFFSETS_AT = query(
            6, pair(PARTITION.list(), LONG), OFFSETS, (topics, at) -> topics.offsetsAt(at.getKey(), at.getValue()));
    public static final Request<List<String>, Map<String, Uuid>> TOPIC_IDS =
            query(7, STRING.list(), LogCodecs.IDS, LogAdmin::topicIds);
    public static final Request<String, OptionalLong> TOMBSTONE_RETENTION =
            query(8, STRING, OPTIONAL_LONG, LogAdmin::tombstoneRetentionMs);
    public static final Request<Map.Entry<String, List<TopicPartition>>, Map<TopicPartition, OffsetAndMetadata>>
            COMMITTED_OFFSETS = query(
                    9,
                    pair(STRING, PARTITION.list()),
                    GROUP_OFFSETS,
                    (topics, group) -> topics.committedOffsets(group.getKey(), group.getValue()));
    public static final Request<String, Map<TopicPartition, OffsetAndMetadata>> LAST_COMMITTED_OFFSETS =
            query(10, STRING, GROUP_OFFSETS, LogAdmin::lastCommittedOffsets);
    public static final Request<None, Set<String>> GROUP_IDS =
            query(11, NONE, STRING.set(), (topics, _) -> topics.groupIds());
    public static final Request<None, List<TransactionListing>> TRANSACTIONS =
            query(12, NONE, LogCodecs.TRANSACTION.list(), (topics, _) -> topics.transactions());
    public static final Request<String, Map<String, String>> UNCONFIRMED_CONFIG =
            query(13, STRING, CONFIG, LogAdmin::unconfirmedConfig);
    public static final Request<List<TopicPartition>, Map<TopicPartition, Long>> TOMBSTONE_HORIZONS =
            query(14, PARTITION.list(), OFFSETS, LogAdmin::tombstoneHorizons);
    public static final Request<List<TopicPartition>, Map<TopicPartition, Long>> COMPACTED_OFFSETS =
            query(15, PARTITION.list(), OFFSETS, LogAdmin::compactedOffsets);
    public static final Request<String, Boolean> HAS_MEMBERS = query(16, STRING, Codec.BOOLEAN, LogAdmin::hasMembers);
    public static final Request<TopicSpec, None> CREATE = change(20, TOPIC, LogAdmin::create);
    public static final Request<String, None> DELETE = change(21, STRING, LogAdmin::delete);
    public static final Request<Map<TopicPartition, Long>, None> DELETE_RECORDS =
            change(22, OFFSETS, LogAdmin::deleteRecordsBefore);
    public static final Request<ConfigChange, None> ALTER_CONFIG = change(
            23,
            ConfigChange.CODEC,
            (topics, change) -> topics.alterConfig(change.topic(), change.set(), change.remove()));
    public static final Request<String, None> CONFIRM_CONFIG = change(24, STRING, LogAdmin::confirmConfig);
    public static final Request<Path, None> BACKUP = change(25, STRING.as(Path::toString, Path::of), LogAdmin::backup);
    public static final Request<Map.Entry<String, Long>, None> GROW = change(
            26,
            pair(STRING, LONG),
            (topics, to) -> topics.growTo(to.getKey(), to.getValue().intValue()));
    public static final Request<Map.Entry<String, Long>, None> CHECK_GROWTH = change(
            27,
            pair(STRING, LONG),
            (topics, to) -> topics.checkGrowth(to.getKey(), to.getValue().intValue()));
    public static final Request<TopicSpec, None> CHECK_CREATION = change(28, TOPIC, LogAdmin::checkCreation);
    public static final Request<String, None> DELETE_GROUP = change(29, STRING, LogAdmin::deleteGroup);

    // Each of these calls the corresponding method of Session.
    public static final Request<None, Optional<String>> CLUSTER_ID =
            define(17, NONE, STRING.optional(), (session, _) -> session.clusterId());
    public static final Request<Fetch, List<FetchedRecords>> FETCH =
            define(30, Fetch.CODEC, LogCodecs.FETCHED.list(), Session::fetch);
    public static final Request<WriterOptions, ProducerIdentity> INIT_PRODUCER =
            define(31, WRITER, PRODUCER, Session::initProducer);
    public static final Request<Map.Entry<WriterOptions, ProducerIdentity>, OptionalLong> RESUME_PRODUCER = define(
            32,
            pair(WRITER, PRODUCER),
            OPTIONAL_LONG,
            (session, writer) -> session.resumeProducer(writer.getKey(), writer.getValue()));
    public static final Request<None, Long> BEGIN = define(33, NONE, LONG, (session, _) -> session.begin());
    public static final Request<byte[], None> APPEND = action(34, BYTES, Session::append);
    public static final Request<Map.Entry<GroupMembership, Map<TopicPartition, OffsetAndMetadata>>, None> ADD_OFFSETS =
            action(
                    35,
                    pair(LogCodecs.MEMBER, GROUP_OFFSETS),
                    (session, group) -> session.addOffsets(group.getValue(), group.getKey()));
    public static final Request<None, CommitResult> COMMIT = define(
            36, NONE, OFFSETS.as(CommitResult::nextOffsets, CommitResult::new), (session, _) -> session.commit());

    /**
     * Asks the process that has the log open to close it and unlock its directory. That process closes the connection
     * if it does, and responds with an error if not.
     */
    public static final Request<None, None> HAND_OVER = action(40, NONE, (session, _) -> session.handOver());

    private final int code;
    private final Codec<A> arguments;
    private final Codec<R> results;
    private final BiFunction<Session, A, R> effect;

    private Request(int code, Codec<A> arguments, Codec<R> results, BiFunction<Session, A, R> effect) {
        this.code = code;
        this.arguments = arguments;
        this.results = results;
        this.effect = effect;
    }

    private static <A, R> Request<A, R> query(
            int code, Codec<A> arguments, Codec<R> results, BiFunction<LogAdmin, A, R> query) {
        return define(code, arguments, results, (session, argument) -> query.apply(session.topics(), argument));
    }

    private static <A> Request<A, None> change(int code, Codec<A> arguments, BiConsumer<LogAdmin, A> change) {
        return action(code, arguments, (session, argument) -> change.accept(session.topics(), argument));
    }

    private static <A> Request<A, None> action(int code, Codec<A> arguments, BiConsumer<Session, A> action) {
        return define(code, arguments, NONE, (session, argument) -> {
            action.accept(session, argument);
            return None.NONE;
        });
    }

    private static <A, R> Request<A, R> define(
            int code, Codec<A> arguments, Codec<R> results, BiFunction<Session, A, R> effect) {
        Request<A, R> request = new Request<>(code, arguments, results, effect);
        Preconditions.checkState(BY_CODE.put(code, request) == null, "duplicate request code %s", code);
        return request;
    }

    /** Reads the type from the start of a request frame. */
    static Request<?, ?> readType(Decoder in) {
        int code = in.readInt();
        Request<?, ?> request = BY_CODE.get(code);
        if (request == null) {
            throw new UnsupportedVersionException("the process that owns the log does not support request " + code
                    + "; use the same version of Streamwright in both processes");
        }
        return request;
    }

    byte[] encode(A argument) {
        Encoder out = new Encoder();
        out.writeInt(code);
        arguments.write(out, argument);
        return out.toBytes();
    }

    Codec<A> arguments() {
        return arguments;
    }

    Codec<R> results() {
        return results;
    }

    /** Executes the request in this process. */
    public R execute(Session session, A argument) {
        return effect.apply(session, argument);
    }

    /** The argument or result of a request that has none. */
    public enum None {
        NONE
    }

    /** The arguments of {@link LogAdmin#alterConfig}. */
    public record ConfigChange(String topic, Map<String, String> set, Set<String> remove) {
        static final Codec<ConfigChange> CODEC = new Codec<>(
                (out, change) -> {
                    out.writeString(change.topic);
                    CONFIG.write(out, change.set);
                    STRING.set().write(out, change.remove);
                },
                in -> new ConfigChange(
                        in.readString(), CONFIG.read(in), STRING.set().read(in)));
    }
}
