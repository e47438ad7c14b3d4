package io.streamwright.testing;

import io.streamwright.ClientInstanceIds;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.GroupParticipant;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogGauge;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogTopics;
import io.streamwright.log.MemberOptions;
import io.streamwright.log.ReaderOptions;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Injects faults into a client and into the readers, writers and memberships that it opens. */
final class FaultyLogClient implements LogClient {
    private final LogClient log;
    private final Faults faults;

    FaultyLogClient(LogClient log, Faults faults) {
        this.log = log;
        this.faults = faults;
    }

    @Override
    public LogTopics topics() {
        return new FaultyTopics(log.topics(), faults);
    }

    @Override
    public LogClient forBookkeeping() {
        return log.forBookkeeping();
    }

    @Override
    public boolean hasSharedGroups() {
        return log.hasSharedGroups();
    }

    @Override
    public Executor blockingCalls() {
        return log.blockingCalls();
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return faults.get(Invocation.of(LogCall.OPEN_READER), () -> new FaultyReader(log.openReader(options), faults));
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        return new FaultyWriter(
                faults.get(
                        Invocation.ofWriter(LogCall.OPEN_WRITER, options.transactionalId()),
                        () -> log.openWriter(options),
                        TransactionalWriter::close),
                faults);
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        return joined(() -> log.join(options));
    }

    @Override
    public GroupMembership join(MemberOptions options, GroupParticipant participant) {
        return joined(() -> log.join(options, participant));
    }

    private GroupMembership joined(Supplier<GroupMembership> join) {
        return new FaultyMembership(faults.get(Invocation.of(LogCall.JOIN), join, GroupMembership::close), faults);
    }

    @Override
    public ClientInstanceIds clientInstanceIds(Duration timeout) {
        return log.clientInstanceIds(timeout);
    }

    @Override
    public List<LogGauge> gauges() {
        return log.gauges();
    }

    @Override
    public String consumerClientId(String threadName, ReaderOptions.Purpose purpose) {
        return log.consumerClientId(threadName, purpose);
    }

    @Override
    public Map<MetricName, ? extends Metric> clientMetrics() {
        return log.clientMetrics();
    }

    @Override
    public void close() {
        faults.run(Invocation.of(LogCall.CLOSE_LOG), log::close);
    }
}
