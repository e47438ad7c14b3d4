package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.streamwright.assign.Subscription;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Proxies;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/** The {@link Defect}s of a start. Each changes what some of its steps learn from the deployment topic. */
final class StartDefects {
    private StartDefects() {}

    static LogClient plant(LogClient log, UnaryOperator<LogClient> defect) {
        LogClient changed = defect.apply(log.forBookkeeping());
        return Proxies.mapping(LogClient.class, log, "forBookkeeping", any -> changed);
    }

    static LogClient keepingTheFirstReading(LogClient log) {
        Set<Long> verified = new HashSet<>();
        return showing(log, record -> {
            if (Defect.isWithin("checkDeployment")) {
                verified.add(record.offset());
            }
            return verified.contains(record.offset());
        });
    }

    static LogClient hidingDrains(LogClient log) {
        return showing(log, record -> !new String(record.key(), UTF_8).endsWith("drain"));
    }

    static LogClient withEmptyHistory(LogClient log) {
        LogTopics topics = Proxies.mapping(
                LogTopics.class,
                log.topics(),
                "endOffsets",
                (Map<TopicPartition, Long> ends) ->
                        Defect.isWithin("lookUpHistory") ? Maps.transformValues(ends, end -> 0L) : ends);
        return Proxies.mapping(LogClient.class, log, "topics", any -> topics);
    }

    /** Hides the other entries from the steps that check and record the deployment. */
    private static LogClient showing(LogClient log, Predicate<LogRecord> entries) {
        UnaryOperator<FetchedRecords> filter =
                fetched -> fetched.partition().topic().endsWith(Subscription.DEPLOYMENT_TOPIC_SUFFIX)
                        ? new FetchedRecords(
                                fetched.partition(),
                                fetched.records().stream().filter(entries).toList(),
                                fetched.nextOffset())
                        : fetched;
        return Proxies.mapping(
                LogClient.class,
                log,
                "openReader",
                (LogReader reader) -> Defect.isWithin("checkDeployment") || Defect.isWithin("recordDeployment")
                        ? Proxies.mapping(
                                LogReader.class,
                                reader,
                                "poll",
                                (List<FetchedRecords> polled) ->
                                        polled.stream().map(filter).toList())
                        : reader);
    }
}
