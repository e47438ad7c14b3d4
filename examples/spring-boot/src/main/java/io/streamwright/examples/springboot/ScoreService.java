package io.streamwright.examples.springboot;

import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafkaStreams;
import org.springframework.kafka.config.StreamsBuilderFactoryBeanConfigurer;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.streams.RecoveringDeserializationExceptionHandler;

/** Sums the numbers in the topic {@code points} by key, and writes the sums to {@code scores}. */
@SpringBootApplication
@EnableKafkaStreams
public class ScoreService {
    static final String SCORES = "scores";

    private static final Serde<Long> DECIMAL = Serdes.serdeFrom(
            (topic, number) -> number == null ? null : number.toString().getBytes(StandardCharsets.UTF_8),
            (topic, text) -> text == null ? null : Long.valueOf(new String(text, StandardCharsets.UTF_8)));

    public static void main(String[] args) {
        SpringApplication.run(ScoreService.class, args);
    }

    @Bean
    KTable<String, Long> scores(StreamsBuilder builder) {
        KTable<String, Long> scores = builder.stream("points", Consumed.with(Serdes.String(), DECIMAL))
                .groupByKey()
                .reduce(Long::sum, Materialized.as(SCORES));
        scores.toStream().to("scores", Produced.with(Serdes.String(), DECIMAL));
        return scores;
    }

    /** Makes Spring send each record that is not a number to {@code points-dlt}, outside the transaction. */
    @Bean
    StreamsBuilderFactoryBeanConfigurer deadLetters(KafkaTemplate<?, ?> template) {
        var recoverer = new DeadLetterPublishingRecoverer(
                template, (record, error) -> new TopicPartition("points-dlt", -1));
        return factory -> {
            Properties settings = factory.getStreamsConfiguration();
            settings.put("deserialization.exception.handler", RecoveringDeserializationExceptionHandler.class);
            settings.put(RecoveringDeserializationExceptionHandler.KSTREAM_DESERIALIZATION_RECOVERER, recoverer);
            factory.setStreamsConfiguration(settings);
        };
    }
}
