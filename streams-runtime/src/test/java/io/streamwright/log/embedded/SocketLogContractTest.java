package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.PartialClient;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.shared.SharedDirectory;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The contract with readers and admin calls behind the socket. {@link SocketWriterTest} covers its writers. */
final class SocketLogContractTest extends SharedLogContractTest {
    @Override
    protected EngineLog open() {
        EngineLog owner = super.open();
        EngineLog remote = new SharedDirectory(directory).client(this::openLog, owner::close);
        return new PartialClient() {
            @Override
            public LogAdmin topics() {
                return remote.topics();
            }

            @Override
            public LogReader openReader(ReaderOptions options) {
                return remote.openReader(options);
            }

            @Override
            public TransactionalWriter openWriter(WriterOptions options) {
                return owner.openWriter(options);
            }

            @Override
            public GroupMembership join(MemberOptions options) {
                return owner.join(options);
            }

            @Override
            public void close() {
                remote.close();
            }
        };
    }

    @Override
    public boolean waitsInPoll(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("select"));
    }

    @Test
    void everyAdminOperationOfTheEmbeddedLog_isForwarded() throws NoSuchMethodException {
        for (Method method : LogAdmin.class.getMethods()) {
            assertThat(log().topics()
                            .getClass()
                            .getMethod(method.getName(), method.getParameterTypes())
                            .isDefault())
                    .as(method.getName())
                    .isEqualTo(EmbeddedTopics.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .isDefault());
        }
    }
}
