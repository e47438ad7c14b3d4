package io.streamwright.examples.deadletters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.examples.Topics;
import io.streamwright.log.LogClient;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serdes;

/**
 * A record from the dead letter topic.
 *
 * @param source the topic, partition and offset of the failed record
 * @param exception the exception's class name
 * @param reason the exception's message
 * @param line the original input line
 */
record DeadLetter(String source, String exception, String reason, String line) {
    private static final String HEADER = "__streams.errors.";

    /** Reads all committed dead letters of a topic. */
    static List<DeadLetter> readAll(LogClient log, String topic) {
        List<DeadLetter> records = new ArrayList<>();
        Topics.forEach(log, topic, Serdes.ByteArray(), Serdes.String(), record -> {
            String source = text(record, "topic") + "-" + text(record, "partition") + "@" + text(record, "offset");
            records.add(new DeadLetter(source, text(record, "exception"), text(record, "message"), record.value()));
        });
        return records;
    }

    private static String text(ConsumerRecord<?, ?> record, String name) {
        Header header = record.headers().lastHeader(HEADER + name);
        return header == null || header.value() == null ? "" : new String(header.value(), UTF_8);
    }
}
