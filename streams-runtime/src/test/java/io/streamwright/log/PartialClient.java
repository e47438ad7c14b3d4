package io.streamwright.log;

import io.streamwright.log.client.BrokerlessClient;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.PlainWriters;
import java.util.List;
import java.util.Optional;

/** For a test's log, which implements only what its tests need. */
public interface PartialClient extends BrokerlessClient {
    @Override
    default GroupCommitSupport groupCommit() {
        return new PlainWriters(this);
    }

    @Override
    default Optional<String> clusterId() {
        return Optional.empty();
    }

    @Override
    default List<LogGauge> gauges() {
        return List.of();
    }
}
