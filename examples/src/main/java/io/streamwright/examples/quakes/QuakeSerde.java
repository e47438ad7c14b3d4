package io.streamwright.examples.quakes;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;

/** Serializes an earthquake as its CSV line. */
final class QuakeSerde implements Serde<Quake> {

    @Override
    public Serializer<Quake> serializer() {
        return (_, quake) -> quake.line().getBytes(UTF_8);
    }

    @Override
    public Deserializer<Quake> deserializer() {
        return new QuakeDeserializer();
    }
}
