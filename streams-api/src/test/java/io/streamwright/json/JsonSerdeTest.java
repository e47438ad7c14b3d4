package io.streamwright.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.util.List;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonSerdeTest {
    record Order(String shopName) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Paid.class))
    interface Event {}

    record Paid(long cents) implements Event {}

    private final Serde<Order> orders = new JsonSerde<>(Order.class);

    @Test
    void recordsSubtypesAndGenericTypes_roundTrip() {
        assertRoundTrip(orders, new Order("Köln"));
        assertRoundTrip(new JsonSerde<>(Event.class), new Paid(5));
        assertRoundTrip(new JsonSerde<>(new TypeReference<List<Event>>() {}), List.of(new Paid(5)));
    }

    @Test
    void tombstone_staysNull() {
        assertThat(orders.serializer().serialize("t", null)).isNull();
        assertThat(orders.deserializer().deserialize("t", null)).isNull();
    }

    @Test
    void unknownProperty_isIgnored() {
        assertThat(orders.deserializer().deserialize("t", "{\"shopName\":\"a\",\"new\":1}".getBytes(UTF_8)))
                .isEqualTo(new Order("a"));
    }

    @Test
    void customMapper_determinesTheFormat() {
        ObjectMapper mapper = new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        assertThat(new JsonSerde<>(Order.class, mapper).serializer().serialize("t", new Order("a")))
                .asString(UTF_8)
                .isEqualTo("{\"shop_name\":\"a\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{} {}", "text"})
    void malformedInput_namesTypeAndTopic(String json) {
        assertThatThrownBy(() -> orders.deserializer().deserialize("orders", json.getBytes(UTF_8)))
                .isInstanceOf(SerializationException.class)
                .hasMessageContainingAll("Order", "topic orders");
    }

    private static <T> void assertRoundTrip(Serde<T> serde, T value) {
        assertThat(serde.deserializer().deserialize("t", serde.serializer().serialize("t", value)))
                .isEqualTo(value);
    }
}
