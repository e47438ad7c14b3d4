package io.streamwright.task.sink;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.SinkTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;

/**
 * The rejected rows of a table that a replay has appended to their sink's topic again.
 *
 * <p>The command has found no newer row below the offset in the header {@value #HEADER}. The application may have written one between
 * that offset and the copy, so the sink's task searches there.
 */
public final class ReplayedRows {
    static final String HEADER = "streamwright.searchedBelow";

    /** Runs searches for offsets in the background. */
    public interface Searches {
        CompletableFuture<Set<Long>> start(Function<EngineLog, Set<Long>> search);
    }

    private ReplayedRows() {}

    public static LogRecord marked(LogRecord row, long searchedBelow) {
        Header[] headers = new RecordHeaders(row.headers())
                .remove(FormerTopic.HEADER)
                .remove(HEADER)
                .add(HEADER, Longs.toByteArray(searchedBelow))
                .toArray();
        return new LogRecord(row.offset(), row.timestamp(), row.key(), row.value(), headers);
    }

    static boolean isMarked(Header[] headers) {
        return headers.length > 0 && new RecordHeaders(headers).lastHeader(HEADER) != null;
    }

    /** Returns the offsets of the copies that follow a newer row. Takes copies with keys, in their order. Blocks. */
    static Set<Long> outdated(List<RawInput> copies, EngineLog log) {
        ListMultimap<Bytes, RawInput> byKey = Multimaps.index(copies, copy -> Bytes.wrap(requireNonNull(copy.key())));
        long fromOffset =
                copies.stream().mapToLong(ReplayedRows::searchedBelow).min().orElseThrow();
        RawInput last = Iterables.getLast(copies);
        Set<Long> outdated = new HashSet<>();
        CommittedScan.scan(log, requireNonNull(last.partition()), fromOffset, last.offset(), row -> {
            byte[] key = row.key();
            if (key != null && !isMarked(row.headers())) {
                byKey.get(Bytes.wrap(key)).stream()
                        .filter(copy -> searchedBelow(copy) <= row.offset() && row.offset() < copy.offset())
                        .filter(copy -> SinkTopic.sinkIn(copy.headers()).equals(SinkTopic.sinkIn(row.headers())))
                        .forEach(copy -> outdated.add(copy.offset()));
            }
            return true;
        });
        return outdated;
    }

    /** A restore gives the records other offsets. */
    private static long searchedBelow(RawInput copy) {
        var headers = new RecordHeaders(copy.headers());
        return headers.lastHeader(FormerTopic.HEADER) != null
                ? 0
                : Longs.fromByteArray(requireNonNull(headers.lastHeader(HEADER)).value());
    }
}
