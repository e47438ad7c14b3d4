package io.streamwright.examples.springboot;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.StreamsApp;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Wires the word count into Spring's life cycle. */
@SpringBootApplication
public class WordService {
    static final String LINES = "word-service-lines";
    static final String COUNTS = "counts";

    public static void main(String[] args) {
        SpringApplication.run(WordService.class, args);
    }

    @Bean
    StreamsConfig streamsConfig(Environment environment) {
        return new StreamsConfig(Binder.get(environment)
                .bind("streams", Bindable.mapOf(String.class, String.class))
                .get());
    }

    @Bean
    LogClient log(StreamsConfig config) {
        return Logs.open(config.bootstrapServers(), config.originals());
    }

    /** On SIGTERM Spring stops the web server and then closes this bean, which commits the open transactions. */
    @Bean(initMethod = "start", destroyMethod = "close")
    StreamsApp streams(StreamsConfig config, LogClient log) {
        log.topics().createIfMissing(new TopicSpec(LINES, 2, Map.of()));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(LINES, Consumed.with(Serdes.String(), Serdes.String()))
                .flatMapValues(line -> List.of(line.toLowerCase(Locale.ROOT).split("(?U)\\W+")))
                .filter((key, word) -> !word.isEmpty())
                .groupBy((key, word) -> word, Grouped.with("words", Serdes.String(), Serdes.String()))
                .count(Materialized.as(COUNTS));
        return new StreamsApp(builder.build(), config);
    }
}
