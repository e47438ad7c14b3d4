package io.streamwright.inspector;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.TaskReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Writes records as JSON: an empty optional as null, a duration in milliseconds, ids and partitions as text. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new Jdk8Module())
            .registerModule(new SimpleModule()
                    .addSerializer(TaskId.class, ToStringSerializer.instance)
                    .addSerializer(TopicPartition.class, ToStringSerializer.instance)
                    .addSerializer(Duration.class, new Milliseconds()))
            .addMixIn(TaskReport.class, TaskFields.class)
            .addMixIn(TaskReport.Commit.class, CommitFields.class)
            .addMixIn(TaskReport.Restore.class, RestoreFields.class);

    private Json() {}

    static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Milliseconds extends JsonSerializer<Duration> {
        @Override
        public void serialize(Duration value, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeNumber(value.toNanos() / 1e6);
        }
    }

    interface TaskFields {
        @JsonProperty
        OptionalLong lag();
    }

    interface CommitFields {
        @JsonProperty("latencyMs")
        Duration latency();
    }

    interface RestoreFields {
        @JsonProperty("remainingMs")
        Optional<Duration> remaining();

        @JsonProperty
        double fraction();
    }
}
