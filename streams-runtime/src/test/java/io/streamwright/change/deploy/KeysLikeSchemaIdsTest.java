package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicWriter;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys of two numbers begin like a schema id. No registry is involved, so nothing stops the application. */
final class KeysLikeSchemaIdsTest {
    private static final Serde<String> TEXT = Serdes.String();

    private AppHarness harness;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "prices", "out").forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void globalTableHasEqualKeysWithOtherBytes_joinsEachWithItsRow() throws InterruptedException {
        Serde<Item> keys = keys(Reading.WHOLE);
        try (var prices = TopicWriter.open(harness.log(), "prices", keys.serializer(), TEXT.serializer(), "till")) {
            prices.write(new Item(1, 7), "tea");
            prices.write(new Item(2, 7), "jam");
        }
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .join(
                        builder.globalTable("prices", Consumed.with(keys, TEXT)),
                        (shop, any) -> new Item(Long.parseLong(shop), 7),
                        String::concat)
                .to("out");
        harness.write("in", "1", "a ", "2", "b ");

        harness.runToEnd(builder.build());

        assertThat(output()).containsExactly("a tea", "b jam");
    }

    @ParameterizedTest
    @CsvSource({"WHOLE, true", "WHOLE, false", "WITHOUT_SHOP, true", "WITHOUT_SHOP, false", "NOT_OF_FIRST_SHOP, false"})
    void storeHasEqualKeysWithOtherBytes_keepsARowForEach(Reading reading, boolean isLogged)
            throws InterruptedException {
        var store = Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("texts"), keys(reading), TEXT);
        var builder = new StreamsBuilder();
        builder.addStateStore(isLogged ? store : store.withLoggingDisabled());
        builder.<String, String>stream("in").process(Appending::new, "texts").to("out");
        Topology topology = builder.build();
        harness.write("in", "1", "a");
        harness.runToEnd(topology);

        harness.write("in", "2", "b", "0", "c", "1", "d");
        harness.runToEnd(topology);

        assertThat(output()).containsExactly("a", "b", "c", "ad");
    }

    private List<String> output() {
        return harness.read("out", TEXT.deserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static Serde<Item> keys(Reading reading) {
        return Serdes.serdeFrom(
                (topic, key) -> ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(key.shop)
                        .putLong(key.article)
                        .array(),
                (topic, bytes) -> {
                    ByteBuffer numbers = ByteBuffer.wrap(bytes);
                    long shop = numbers.getLong();
                    if (reading == Reading.NOT_OF_FIRST_SHOP && shop == 1) {
                        throw new SerializationException("that shop has closed");
                    }
                    return new Item(reading == Reading.WITHOUT_SHOP ? 0 : shop, numbers.getLong());
                });
    }

    enum Reading {
        WHOLE,
        WITHOUT_SHOP,
        NOT_OF_FIRST_SHOP
    }

    /** Neither {@code equals} nor reflection tells the items of two shops apart. */
    private static final class Item {
        private final transient long shop;
        private final long article;

        Item(long shop, long article) {
            this.shop = shop;
            this.article = article;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item && item.article == article;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(article);
        }
    }

    private static final class Appending extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            KeyValueStore<Item, String> texts = context().getStateStore("texts");
            var item = new Item(Long.parseLong(record.key()), 7);
            String text = Objects.toString(texts.get(item), "") + record.value();
            texts.put(item, text);
            context().forward(record.withValue(text));
        }
    }
}
