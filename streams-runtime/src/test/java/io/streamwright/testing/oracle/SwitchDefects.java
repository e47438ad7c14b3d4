package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Maps;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.time.OperatorTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Hides from a switch what it should ask about. */
final class SwitchDefects {
    private SwitchDefects() {}

    /** Changes the client of a switch, and no other. */
    static EngineLog plant(EngineLog log, UnaryOperator<LogAdmin> change) {
        return Defect.isWithin("openEvenIfRunning") && Defect.isWithin("use")
                ? Proxies.mapping(EngineLog.class, log, "topics", change)
                : log;
    }

    static EngineLog hidingTiming(EngineLog log) {
        return plant(log, topics -> hidingTiming(hidingTiming(topics, "committedOffsets"), "lastCommittedOffsets"));
    }

    private static LogAdmin hidingTiming(LogAdmin topics, String method) {
        return Proxies.mapping(
                LogAdmin.class,
                topics,
                method,
                (Map<TopicPartition, OffsetAndMetadata> offsets) ->
                        new HashMap<>(Maps.transformValues(offsets, offset -> {
                            CommittedTime time = CommittedTime.decode(offset.metadata());
                            return time.saved().remove(OperatorTime.UNREPEATABLE) == null
                                    ? offset
                                    : new OffsetAndMetadata(offset.offset(), time.encode());
                        })));
    }

    /** Hides both the losses that a shadow has recorded, and those that the switch looks for. */
    static EngineLog hidingLostInput(EngineLog log) {
        return plant(
                rewriting(log, "(\npartial=).*", "$1"),
                topics -> Proxies.around(
                        LogAdmin.class,
                        topics,
                        (method, arguments, call) ->
                                method.equals("intactEndOffset") ? OptionalLong.of((long) arguments[2]) : call.get()));
    }

    /** Hides the stores that a deployment record notes as begun empty. */
    static EngineLog hidingGaps(EngineLog log) {
        return rewriting(log, "(\"gaps\":\\{)[^}]*", "$1");
    }

    /** Changes the text of the records that describe a shadow. */
    private static EngineLog rewriting(EngineLog log, String regex, String replacement) {
        UnaryOperator<LogRecord> change = record -> record.value() == null
                ? record
                : new LogRecord(
                        record.offset(),
                        record.timestamp(),
                        record.key(),
                        new String(record.value(), ISO_8859_1)
                                .replaceAll(regex, replacement)
                                .getBytes(ISO_8859_1),
                        record.headers());
        return Proxies.mapping(
                EngineLog.class,
                log,
                "openReader",
                (LogReader reader) -> Proxies.mapping(
                        LogReader.class,
                        reader,
                        "poll",
                        (List<FetchedRecords> polled) -> polled.stream()
                                .map(fetched -> new FetchedRecords(
                                        fetched.partition(),
                                        fetched.records().stream().map(change).toList(),
                                        fetched.nextOffset()))
                                .toList()));
    }
}
