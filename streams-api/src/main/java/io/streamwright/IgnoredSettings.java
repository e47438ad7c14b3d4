package io.streamwright;

import static io.streamwright.StreamsConfig.ADMIN_CLIENT_PREFIX;
import static io.streamwright.StreamsConfig.CONSUMER_PREFIX;
import static io.streamwright.StreamsConfig.GLOBAL_CONSUMER_PREFIX;
import static io.streamwright.StreamsConfig.MAIN_CONSUMER_PREFIX;
import static io.streamwright.StreamsConfig.PRODUCER_PREFIX;
import static io.streamwright.StreamsConfig.RESTORE_CONSUMER_PREFIX;

import com.google.common.primitives.Longs;
import io.streamwright.settings.Dialect;
import io.streamwright.settings.KafkaClientSettings;
import io.streamwright.settings.OlderNames;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The settings of Kafka Streams and its clients that have no effect here.
 *
 * <p><b>Rule:</b> each of their settings either has a test of its effect, or is listed here. A listed setting gets a
 * warning, unless its value describes what the library does anyway.
 */
final class IgnoredSettings {
    private static final List<String> STREAMS = List.of("");
    private static final List<String> PRODUCERS = List.of("", PRODUCER_PREFIX);
    private static final List<String> CONSUMERS =
            List.of("", CONSUMER_PREFIX, MAIN_CONSUMER_PREFIX, RESTORE_CONSUMER_PREFIX, GLOBAL_CONSUMER_PREFIX);

    /** By the name with its prefix. */
    private final Map<String, Ignored> ignored = new HashMap<>();

    IgnoredSettings() {
        addStreamsSettings();
        addProducerSettings();
        addConsumerSettings();
    }

    private void addStreamsSettings() {
        add(STREAMS, "enable.transactional.statestores", is("true"), "stores always take part in transactions");
        if (!Dialect.CURRENT.failsWithGlobalStores()) {
            add(
                    STREAMS,
                    "processing.exception.handler.global.enabled",
                    is("true"),
                    "handlers always cover global stores");
        }
        add(STREAMS, "topology.description.push.enabled", is("false"), "the topology is not sent to the brokers");
        add(STREAMS, "upgrade.from", is(), "an upgrade needs no setting");
        for (List<String> prefixes : List.of(PRODUCERS, CONSUMERS, List.of(ADMIN_CLIENT_PREFIX))) {
            List<String> ofClients =
                    prefixes.stream().filter(prefix -> !prefix.isEmpty()).toList();
            add(ofClients, "bootstrap.servers", is(), "all clients connect to bootstrap.servers");
        }
    }

    private void addProducerSettings() {
        String exactlyOnce = "exactly-once processing needs ";
        add(PRODUCERS, "acks", is("all", "-1"), exactlyOnce + "acks=all");
        add(PRODUCERS, "enable.idempotence", is("true"), exactlyOnce + "idempotent producers");
        add(PRODUCERS, "retries", upTo(Integer.MAX_VALUE), exactlyOnce + "producers that retry");
        add(
                PRODUCERS,
                "max.in.flight.requests.per.connection",
                upTo(KafkaClientSettings.MAX_IN_FLIGHT),
                exactlyOnce + "a value from 1 to " + KafkaClientSettings.MAX_IN_FLIGHT);
        add(PRODUCERS, "transactional.id", is(), "transactional ids are derived from application.id");
        add(PRODUCERS, "key.serializer", is(), "serdes serialize the records");
        add(PRODUCERS, "value.serializer", is(), "serdes serialize the records");

        String partitioning = "records without a key go to all partitions in turn";
        add(PRODUCERS, "partitioner.adaptive.partitioning.enable", is("false"), partitioning);
        add(PRODUCERS, "partitioner.availability.timeout.ms", is("0"), partitioning);
        add(PRODUCERS, "partitioner.rack.aware", is("false"), partitioning);
    }

    private void addConsumerSettings() {
        add(CONSUMERS, "isolation.level", is("read_committed"), "only committed records are read");
        add(CONSUMERS, "enable.auto.commit", is("false"), "offsets are committed in transactions");
        add(CONSUMERS, "auto.commit.interval.ms", is(), "commit.interval.ms decides when offsets are committed");
        add(CONSUMERS, "allow.auto.create.topics", is("false"), "input topics must exist");
        add(CONSUMERS, "key.deserializer", is(), "serdes deserialize the records");
        add(CONSUMERS, "value.deserializer", is(), "serdes deserialize the records");
        add(CONSUMERS, "group.id", is(), "application.id is the group id");
        add(CONSUMERS, "group.protocol", is("classic"), "the classic protocol is always used");
        add(CONSUMERS, "group.remote.assignor", is(), "task.assignor.class assigns the tasks");
        add(CONSUMERS, "partition.assignment.strategy", is(), "task.assignor.class assigns the tasks");
        add(
                List.of(RESTORE_CONSUMER_PREFIX, GLOBAL_CONSUMER_PREFIX),
                "auto.offset.reset",
                is("none"),
                "a store is restored from its own offset");
    }

    private void add(List<String> prefixes, String name, Predicate<String> holds, String reason) {
        prefixes.forEach(prefix -> ignored.put(prefix + name, new Ignored(holds, reason)));
    }

    private static Predicate<String> is(String... values) {
        return given -> Arrays.stream(values).anyMatch(given::equalsIgnoreCase);
    }

    /** The client rejects a value that is not a number. */
    private static Predicate<String> upTo(int max) {
        return given -> {
            Long number = Longs.tryParse(given);
            return number == null || (number >= 1 && number <= max);
        };
    }

    /** Returns a warning for each of the given settings that has no effect, in the order of their names. */
    List<String> warnings(Map<String, ?> settings) {
        Map<String, String> reasons = new TreeMap<>();
        ignored.forEach((name, setting) -> {
            Object value = settings.get(name);
            if (value != null && !setting.holds().test(value.toString())) {
                reasons.put(name, setting.reason());
            }
        });
        OlderNames.NEWER.forEach((older, newer) -> {
            if (settings.containsKey(older) && settings.containsKey(newer)) {
                reasons.put(older, newer + " is set");
            }
        });
        return reasons.entrySet().stream()
                .map(entry -> warning(entry.getKey(), entry.getValue()))
                .toList();
    }

    static String warning(String setting, String reason) {
        return "setting " + setting + " has no effect: " + reason;
    }

    /**
     * Why a setting is ignored.
     *
     * @param holds whether the library behaves as a value says
     */
    private record Ignored(Predicate<String> holds, String reason) {}
}
