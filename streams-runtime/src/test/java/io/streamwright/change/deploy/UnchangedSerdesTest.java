package io.streamwright.change.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.migration.EarlierState;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.SchemaIds;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Unchanged code with generated serdes runs after each restart, and keeps its sums. */
final class UnchangedSerdesTest {
    private static final Serde<String> TEXT = Serdes.String();

    private final SchemaIds registry = new SchemaIds();
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final AtomicInteger nonces = new AtomicInteger();
    private final AtomicInteger callsBeforeOutage = new AtomicInteger();
    private final AtomicInteger failingCalls = new AtomicInteger();
    private final Thread starter = Thread.currentThread();

    private enum Trait {
        PLAIN_JSON_SERDE,
        WRITES_NULLS,
        SNAKE_CASE,
        ENVELOPE,
        ADDED_FIELD,
        OCCASIONAL_FIELD,
        STAMPED_WHEN_READ,
        ENCRYPTED,
        SCHEMA_ID,
        REPARTITIONED
    }

    private enum Keys {
        ANY_BYTES,
        SCHEMA_ID,
        JSON,
        UNREADABLE,
        READ_IN_PART,
        ENCRYPTED_AT_RANDOM
    }

    /** Which of its fields have values depends on the sum. */
    static final class Account {
        public long totalCents;
        public String id;
        public String note;
        public Map<String, Long> byDay;
        public Account parent;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String onlyWritten;

        public String getComputed() {
            return totalCents % 2 == 0 ? "even" : null;
        }

        static Account of(long cents) {
            var account = new Account();
            account.totalCents = cents;
            account.id = cents < 40 ? "new" : null;
            account.onlyWritten = cents > 30 ? "large" : null;
            account.byDay = cents % 3 == 0 ? Map.of("day" + cents, cents) : null;
            account.parent = cents > 60 ? of(cents / 4) : null;
            return account;
        }
    }

    static LongStream seeds() {
        return LongRuns.seeds(12, 300);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void restart_runsAndKeepsItsSums(long seed, @TempDir(factory = InMemoryTempDir.class) Path directory)
            throws InterruptedException {
        var random = new SplittableRandom(seed);
        Stream.of(Trait.values()).filter(any -> random.nextInt(3) == 0).forEach(traits::add);
        Keys keys = Keys.values()[Math.floorMod(seed, Keys.values().length)];
        String added = List.of("id", "note", "writtenBy", "f" + seed).get(random.nextInt(4));
        List<String> names = Stream.generate(() -> anyBytes(random))
                .limit(1 + random.nextInt(30))
                .toList();
        Map<String, Long> expected = new HashMap<>();

        try (var harness = new AppHarness(directory)) {
            List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
            for (int run = 0; run < 3; run++) {
                for (int left = random.nextInt(40); left > 0; left--) {
                    String name = names.get(random.nextInt(names.size()));
                    long cents = random.nextInt(40);
                    harness.write("in", name, String.valueOf(cents));
                    expected.merge(name, cents, Long::sum);
                }
                callsBeforeOutage.set(random.nextBoolean() ? 0 : random.nextInt(40));
                failingCalls.set(random.nextBoolean() ? 0 : random.nextInt(5));
                harness.runToEnd(topology(keys, added), "dsl.store.suppliers.class", AppHarness.IN_MEMORY);
                if (random.nextInt(3) == 0) {
                    forgetReadings(harness);
                }
            }

            Map<String, Long> sums = new HashMap<>();
            harness.read("out", Serdes.Long().deserializer()).forEach(sum -> sums.put(sum.key(), sum.value()));
            assertThat(sums).as("%s %s", keys, traits).isEqualTo(expected);
        }
    }

    /** Leaves the deployment record as release 43e9629b wrote it. */
    static void forgetReadings(AppHarness harness) {
        EarlierState.rewrite(
                harness.log(), state -> state.withEach(store -> store.noting(notes -> notes.withReadings(Set.of()))));
    }

    /** Returns a key in hexadecimal. Many look like a schema id or like JSON. */
    private static String anyBytes(SplittableRandom random) {
        byte[] rest = new byte[random.nextInt(3)];
        random.nextBytes(rest);
        String start = List.of("", "\0", "\0\0\0\0\1", "\0\0\0\0\2", "{\"a\":1}", "]{\"")
                .get(random.nextInt(6));
        return HexFormat.of().formatHex(Bytes.concat(start.getBytes(ISO_8859_1), rest));
    }

    /** Keys that do not come back from their bytes suit only the journals, which are never read. */
    private Topology topology(Keys keys, String added) {
        Serde<String> ofSums = keys(keys.compareTo(Keys.UNREADABLE) < 0 ? keys : Keys.ANY_BYTES);
        var builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("logged"), keys(keys), values(added)));
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("local"), keys(keys), values(added))
                        .withLoggingDisabled());
        KStream<String, Account> in =
                builder.<String, String>stream("in").mapValues(cents -> Account.of(Long.parseLong(cents)));
        in.process(Journal::new, "logged", "local");
        (traits.contains(Trait.REPARTITIONED)
                        ? in.repartition(
                                Repartitioned.with(ofSums, values(added)).withNumberOfPartitions(3))
                        : in)
                .groupByKey()
                .reduce(
                        (sum, next) -> Account.of(sum.totalCents + next.totalCents),
                        Materialized.as("sums", ofSums, values(added)))
                .toStream()
                .mapValues(sum -> sum.totalCents)
                .to("out", Produced.with(TEXT, Serdes.Long()));
        return builder.build();
    }

    private Serde<String> keys(Keys keys) {
        Serde<String> raw = withOutages(Serdes.serdeFrom(
                (topic, key) -> HexFormat.of().parseHex(key),
                (topic, bytes) -> HexFormat.of().formatHex(bytes)));
        return switch (keys) {
            case ANY_BYTES -> raw;
            case SCHEMA_ID -> registry.serde(raw, "key", SchemaIds.Style.BY_TOPIC, true);
            case JSON -> new JsonSerde<>(String.class);
            case UNREADABLE ->
                around(raw, bytes -> bytes, bytes -> {
                    throw new IllegalStateException("keys are only written");
                });
            case READ_IN_PART -> around(raw, bytes -> bytes, bytes -> Arrays.copyOf(bytes, Math.min(5, bytes.length)));
            case ENCRYPTED_AT_RANDOM -> encrypted(raw);
        };
    }

    private Serde<Account> values(String added) {
        ObjectMapper mapper = new ObjectMapper()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .setDefaultPropertyInclusion(
                        traits.contains(Trait.WRITES_NULLS) ? JsonInclude.Include.ALWAYS : JsonInclude.Include.NON_NULL)
                .setPropertyNamingStrategy(
                        traits.contains(Trait.SNAKE_CASE) ? PropertyNamingStrategies.SNAKE_CASE : null);
        if (traits.contains(Trait.PLAIN_JSON_SERDE)) {
            return new JsonSerde<>(Account.class, mapper);
        }
        var trees = new JsonSerde<>(ObjectNode.class);
        Serde<Account> serde = Serdes.serdeFrom(
                (topic, account) -> {
                    ObjectNode json = mapper.valueToTree(account);
                    if (traits.contains(Trait.ENVELOPE)) {
                        json = mapper.createObjectNode().put("source", "shop").set("payload", json);
                    }
                    if (traits.contains(Trait.ADDED_FIELD)
                            || (traits.contains(Trait.OCCASIONAL_FIELD) && nonces.incrementAndGet() % 7 == 0)) {
                        json.put(added, "added");
                    }
                    return trees.serializer().serialize(topic, json);
                },
                (topic, bytes) -> {
                    ObjectNode json = trees.deserializer().deserialize(topic, bytes);
                    Account account = mapper.convertValue(
                            traits.contains(Trait.ENVELOPE) ? json.get("payload") : json, Account.class);
                    if (traits.contains(Trait.STAMPED_WHEN_READ)) {
                        account.note = "read at " + nonces.incrementAndGet() / 5;
                    }
                    return account;
                });
        serde = withOutages(traits.contains(Trait.ENCRYPTED) ? encrypted(serde) : serde);
        return traits.contains(Trait.SCHEMA_ID)
                ? registry.serde(serde, "value", SchemaIds.Style.BY_SCHEMA, false)
                : serde;
    }

    private <T> Serde<T> encrypted(Serde<T> plain) {
        return around(
                plain,
                bytes -> {
                    byte[] nonce = Ints.toByteArray(nonces.incrementAndGet());
                    return Bytes.concat(nonce, xor(bytes, nonce[3]));
                },
                bytes -> xor(Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length), bytes[3]));
    }

    private static byte[] xor(byte[] bytes, byte mask) {
        for (int index = 0; index < bytes.length; index++) {
            bytes[index] ^= mask;
        }
        return bytes;
    }

    /** An outage ends with the start, since its exception would fail a task. */
    private <T> Serde<T> withOutages(Serde<T> plain) {
        return around(plain, bytes -> bytes, bytes -> {
            if (Thread.currentThread().equals(starter)
                    && callsBeforeOutage.getAndDecrement() <= 0
                    && failingCalls.getAndDecrement() > 0) {
                throw new RuntimeException("the key service answered 503");
            }
            return bytes;
        });
    }

    private static <T> Serde<T> around(Serde<T> inner, UnaryOperator<byte[]> writing, UnaryOperator<byte[]> reading) {
        return Serdes.serdeFrom(
                (topic, data) -> writing.apply(inner.serializer().serialize(topic, data)),
                (topic, bytes) -> inner.deserializer().deserialize(topic, reading.apply(bytes)));
    }

    private static final class Journal extends ContextualProcessor<String, Account, Void, Void> {
        @Override
        public void process(Record<String, Account> record) {
            for (String name : List.of("logged", "local")) {
                context().<KeyValueStore<String, Account>>getStateStore(name).put(record.key(), record.value());
            }
        }
    }
}
