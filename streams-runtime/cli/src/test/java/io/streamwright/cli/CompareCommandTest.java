package io.streamwright.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.StreamsApp;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class CompareCommandTest {
    @TempDir
    private Path directory;

    record Order(int cents, Instant time) {}

    @Test
    @Tag("slow")
    void valuesDifferInOneField_showsThem_unlessItIsIgnored() throws InterruptedException {
        execute(0, "topics create in");
        execute(0, "produce in --key-separator :");
        run(1, Map.of("application.id", "shop"));
        run(2, Map.of("application.id", "next", "shadow.of", "shop"));
        String compare = "compare --settle-seconds 0 --application-id ";

        assertThat(execute(3, compare + "next"))
                .containsPattern("out +0 +1 +0 +0 +0")
                .contains(
                        "out, key ann: differs",
                        "original: {\"cents\":5,\"time\":1}",
                        "shadow:   {\"cents\":5,\"time\":2}");
        assertThat(execute(0, compare + "next --ignore time")).containsPattern("out +1 +0 +0 +0 +0");
        assertThat(execute(3, compare + "next --events out --key-serde " + Serdes.ByteBufferSerde.class.getName()))
                .containsPattern("out +0 +0 +1 +1 +0")
                .contains("ByteBuffer");
        assertThat(execute(1, "switch --dry-run --application-id next"))
                .contains("for application next: no instance of application shop runs");
        assertThat(execute(1, "switch --application-id next --correct typo")).contains("Choose among [out]");
        assertThat(execute(0, "switch --cancel --application-id next")).contains("no unfinished switch");
        assertThat(execute(2, compare + "shop")).contains("Name the shadow");
        assertThat(execute(2, compare + "next --topic typo")).contains("Choose among [out]");
        assertThat(execute(0, "lag")).contains("application next is a shadow");
        assertThat(execute(2, "clear-up --application-id shop")).contains("is in production");
        assertThat(execute(0, "clear-up --application-id next --dry-run")).contains("delete group next", "dry run");
        assertThat(execute(0, "clear-up --application-id next")).contains("delete group next", "cleared up");
        assertThat(execute(0, "topics list")).doesNotContain("next");
        assertThat(execute(0, "clear-up --application-id next")).contains("nothing to clear up");
    }

    @Test
    void ignoredFields_areRemovedByNameOrPointer() {
        var json = new IgnoredFields(Set.of("time", "/b/id"), Optional.empty());
        var objects = new IgnoredFields(
                Set.of("cents"),
                Optional.of(Serdes.<Object>serdeFrom(
                        (topic, value) -> null, (topic, bytes) -> new Order(5, Instant.EPOCH))));

        assertThat(remainder(json, "{'id':1.10,'b':{'id':2},'a':[{'time':3},4]}"))
                .isEqualTo("{'a':[{},4],'b':{},'id':1.10}");
        assertThat(remainder(json, "no json")).isEqualTo("no json");
        assertThat(remainder(objects, "binary")).isEqualTo("{'time':'1970-01-01T00:00:00Z'}");
    }

    private static String remainder(IgnoredFields ignored, String value) {
        var record = new LogRecord(0, 0, null, value.replace('\'', '"').getBytes(UTF_8), LogRecord.NO_HEADERS);
        return new String(ignored.remainderOf("out", record), UTF_8).replace('"', '\'');
    }

    private void run(int time, Map<String, String> ids) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .mapValues(cents -> "{\"cents\":" + cents + ",\"time\":" + time + "}")
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
        Map<String, String> settings = new HashMap<>(ids);
        settings.put("bootstrap.servers", "embedded:" + directory);
        try (var app = new StreamsApp(builder.build(), new StreamsConfig(settings))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofSeconds(30))).isTrue();
        }
    }

    private String execute(int expectedExitCode, String command) {
        var out = new ByteArrayOutputStream();
        var printed = new PrintStream(out, true, UTF_8);
        int exitCode = Streamwright.run(
                new StandardStreams(new ByteArrayInputStream("ann:5\n".getBytes(UTF_8)), printed, printed),
                Stream.concat(Splitter.on(' ').splitToStream(command), Stream.of("-b", "embedded:" + directory))
                        .toArray(String[]::new));
        assertThat(exitCode).as(out.toString(UTF_8)).isEqualTo(expectedExitCode);
        return out.toString(UTF_8);
    }
}
