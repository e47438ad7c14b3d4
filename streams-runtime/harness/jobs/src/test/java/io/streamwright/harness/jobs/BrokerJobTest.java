package io.streamwright.harness.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.LocalBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("broker")
final class BrokerJobTest {
    @TempDir
    Path home;

    @Test
    void portThatIsInUse_isNamed() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(other.getLocalPort());
            Outcome outcome = CommandLine.run(home, "broker", "--port", port);
            assertThat(outcome.err().lines())
                    .containsExactly(
                            "broker: port " + port + " is in use, perhaps by another broker; choose another --port");
            assertThat(outcome.exitCode()).isEqualTo(2);
        }
    }

    @Test
    void otherJobs_keepTheirTopicsThere_alsoWhenItIsStartedAgain() throws Exception {
        // given
        Path words = Files.writeString(home.resolve("words"), "to be or not to be\n");
        Path data = home.resolve("broker");
        try (LocalBroker broker = LocalBroker.start(data, FreePorts.next())) {
            String[] count = {"word-count", "--bootstrap-server", broker.address(), "--input", words.toString()};
            // when
            Outcome first = CommandLine.run(home, count);
            assertThat(first.err()).isEmpty();
            assertThat(first.out()).contains("      2 be", "6 words in total, 4 distinct");
            Outcome another = CommandLine.run(home, "broker", "--port", "1", "--data", data.toString());
            assertThat(another.err())
                    .startsWith("broker: data directory " + data + " is in use by a broker that is running")
                    .hasLineCount(1);
            broker.kill();
            broker.restart();
            // then
            Outcome second = CommandLine.run(home, count);
            assertThat(second.err()).isEmpty();
            assertThat(second.out())
                    .contains("nothing new: all lines of these files were counted before", "6 words in total");
            assertCommandsWork(broker.address());
        }
    }

    /** Shares the broker of the test above, which is slow to start. */
    private void assertCommandsWork(String address) {
        UnaryOperator<String> run = command -> {
            Outcome outcome = CommandLine.pipe("k:v\n", home, (command + " -b " + address).split(" "));
            assertThat(outcome.exitCode()).as("%s", outcome).isZero();
            return outcome.out();
        };
        assertThat(run.apply("topics create t --config retention.ms=-1")).contains("created");
        assertThat(run.apply("produce t --key-separator :")).isEmpty();
        assertThat(run.apply("consume t")).isEqualTo("k\tv\n");
        assertThat(run.apply("topics describe t")).contains("retention.ms=-1");
        assertThat(run.apply("lag")).containsPattern("word-count +lines +0 ");
        assertThat(run.apply("transactions")).contains("streamwright-produce-");
        assertThat(run.apply("topics delete t")).contains("deleted");
        assertThat(run.apply("topics list").lines()).contains("lines").doesNotContain("t");
    }
}
