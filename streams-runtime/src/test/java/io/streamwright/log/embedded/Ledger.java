package io.streamwright.log.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.storage.FlushMode;
import io.streamwright.log.embedded.storage.RocksLogStorage;
import io.streamwright.loop.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Numbered transactions that each write a journal entry, an account in a compacted topic and a group offset. As a
 * process it commits until it is killed, printing each number, and recreates a scratch topic now and then.
 */
public final class Ledger {
    public static final TopicPartition JOURNAL = new TopicPartition("journal", 0);
    private static final TopicPartition ACCOUNTS = new TopicPartition("accounts", 0);
    private static final int ACCOUNT_COUNT = 20;
    private static final String ID = "ledger";

    private final EngineLog log;
    private final TransactionalWriter writer;
    private final GroupMembership member;
    private long committed;

    /** Continues the ledger, creating its topics if they are missing. */
    public Ledger(EngineLog log, Map<String, String> journalConfig) {
        this.log = log;
        this.member = log.join(ID);
        log.topics().createIfMissing(new TopicSpec(JOURNAL.topic(), 1, journalConfig));
        log.topics()
                .createIfMissing(new TopicSpec(
                        ACCOUNTS.topic(), 1, Map.of("cleanup.policy", "compact", "segment.bytes", "1000")));
        this.writer = log.openWriter(new WriterOptions(ID, Duration.ofMinutes(1), Duration.ofMinutes(1)));
        this.committed = log.topics().lastCommittedOffsets(ID).values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    /** Opens a log whose files change only during calls. */
    public static EmbeddedLog open(Path directory, FlushMode flush) {
        return EmbeddedLog.byHand(RocksLogStorage.open(directory, flush), EmbeddedLogSettings.DEFAULT, Clock.system());
    }

    /** Commits the next transaction and returns its number. */
    public long commit() {
        long number = committed + 1;
        writer.begin();
        writer.append(JOURNAL, number, null, entry(number), LogRecord.NO_HEADERS);
        writer.append(
                ACCOUNTS,
                number,
                Long.toString(number % ACCOUNT_COUNT).getBytes(UTF_8),
                new byte[1],
                LogRecord.NO_HEADERS);
        writer.addOffsets(Map.of(JOURNAL, new OffsetAndMetadata(number)), member);
        writer.commit().join();
        committed = number;
        return number;
    }

    /** Large enough for a blob file. */
    private static byte[] entry(long number) {
        byte[] entry = new byte[1_100];
        new Random(number).nextBytes(entry);
        return entry;
    }

    /** Checks that the journal, the accounts and the offset agree, and returns the number of transactions. */
    public static long verify(Path directory) {
        try (EmbeddedLog log = open(directory, FlushMode.OS)) {
            return new Ledger(log.client(), Map.of()).verify();
        }
    }

    private long verify() {
        List<LogRecord> journal = read(log, JOURNAL);
        boolean expires =
                !log.topics().describe(JOURNAL.topic()).orElseThrow().config().isEmpty();
        long first = expires && !journal.isEmpty() ? journal.get(0).timestamp() : 1;
        assertThat(Lists.transform(journal, LogRecord::timestamp))
                .isEqualTo(LongStream.rangeClosed(first, committed).boxed().toList());
        assertThat(journal).allMatch(record -> Arrays.equals(record.value(), entry(record.timestamp())));
        Map<String, Long> accounts = new HashMap<>();
        read(log, ACCOUNTS).forEach(record -> accounts.put(new String(record.key(), UTF_8), record.timestamp()));
        assertThat(accounts.values())
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(Math.max(1, committed - ACCOUNT_COUNT + 1), committed)
                                .boxed()
                                .toList());
        return committed;
    }

    public static List<LogRecord> read(EngineLog log, TopicPartition partition) {
        List<LogRecord> records = new ArrayList<>();
        CommittedScan.scan(
                log, partition, log.topics().stableOffsets(Set.of(partition)).get(partition), records::add);
        return records;
    }

    public static void main(String[] args) {
        EngineLog log = EmbeddedLog.start(
                        RocksLogStorage.open(Path.of(args[0]), FlushMode.SYNC),
                        EmbeddedLogSettings.DEFAULT,
                        Clock.system())
                .client();
        Ledger ledger = new Ledger(log, Map.of("retention.bytes", "100000"));
        while (true) {
            long number = ledger.commit();
            System.out.println(number);
            if (number % 10 == 0 && !log.topics().createIfMissing(new TopicSpec("scratch", 2, Map.of()))) {
                log.topics().delete("scratch");
            }
        }
    }
}
