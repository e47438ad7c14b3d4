package io.streamwright.log;

import io.streamwright.log.client.EngineLog;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The contract of {@link EngineLog}. Each log's test extends this class and opens the log. */
public abstract class LogContractTest
        implements TransactionContract, FencingContract, OffsetContract, ReadingContract, TopicContract {
    private EngineLog log;

    /** Opens this test's log. A second call reopens it with its data. */
    protected abstract EngineLog open();

    @BeforeEach
    void openWithTopic() {
        log = open();
        log.topics().create(new TopicSpec("words", 2, Map.of()));
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Override
    public EngineLog log() {
        return log;
    }

    @Override
    public void reopen() {
        log.close();
        log = open();
    }
}
