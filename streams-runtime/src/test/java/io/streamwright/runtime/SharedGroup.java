package io.streamwright.runtime;

import com.google.common.util.concurrent.Futures;
import io.streamwright.log.PartialClient;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberExpelledException;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.Peers;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Lets several applications of one process be members of one group, on a log whose groups take one member: towards that
 * log they are one. A rebalance is one generation, as of a classic group of Apache Kafka; offsets of an older one are
 * refused.
 *
 * <p>Thread-safe: one lock; participants are called by one thread of its own, without the lock.
 */
final class SharedGroup implements LogProvider, AutoCloseable {
    private final ExecutorService rebalances =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "rebalances"));
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<Throwable> failures = new ArrayList<>();
    private @Nullable GroupMembership real;
    private int generation;
    private int joined;

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return new Client(LogProviders.open(address, config));
    }

    /** Returns what participants have thrown. */
    synchronized List<Throwable> failures() {
        return List.copyOf(failures);
    }

    synchronized int generation() {
        return generation;
    }

    /** Removes the oldest member from the group without telling it. */
    synchronized Member forgetOldest() {
        Member oldest = members.remove(members.keySet().iterator().next());
        rebalance();
        return oldest;
    }

    /** A member that was forgotten hears of it and joins again. */
    void tell(Member forgotten) {
        rebalances.execute(() -> {
            synchronized (this) {
                if (forgotten.closed) {
                    return;
                }
            }
            forgotten.participant.lost();
            synchronized (this) {
                forgotten.memberSince = generation + 1;
                forgotten.id = nextId();
                members.put(forgotten.id, forgotten);
            }
            runRebalance();
        });
    }

    /** Waits for all pending rebalances. */
    void settle() {
        Futures.getUnchecked(rebalances.submit(() -> {}));
    }

    private String nextId() {
        joined++;
        return "member-" + joined;
    }

    private void rebalance() {
        if (!rebalances.isShutdown()) {
            rebalances.execute(this::runRebalance);
        }
    }

    private void runRebalance() {
        try {
            List<Member> all;
            synchronized (this) {
                all = List.copyOf(members.values());
            }
            Map<String, byte[]> introductions = new LinkedHashMap<>();
            all.forEach(member -> introductions.put(member.id, member.participant.introduce()));
            int current;
            synchronized (this) {
                current = ++generation;
            }
            if (all.isEmpty()) {
                return;
            }
            Map<String, byte[]> parts = all.get(0).participant.lead(introductions);
            for (Member member : all) {
                member.generation = current;
                member.participant.assigned(current, parts.get(member.id));
            }
        } catch (RuntimeException | Error e) {
            synchronized (this) {
                failures.add(e);
            }
        }
    }

    @Override
    public void close() {
        rebalances.shutdown();
    }

    private final class Client implements PartialClient {
        private final EngineLog log;

        Client(EngineLog log) {
            this.log = log;
        }

        @Override
        public LogAdmin topics() {
            return log.topics();
        }

        @Override
        public LogReader openReader(ReaderOptions options) {
            return log.openReader(options);
        }

        @Override
        public TransactionalWriter openWriter(WriterOptions options) {
            return new Writer(log.openWriter(options));
        }

        @Override
        public GroupMembership join(MemberOptions options) {
            return log.join(options);
        }

        @Override
        public GroupMembership join(MemberOptions options, GroupParticipant participant) {
            synchronized (SharedGroup.this) {
                if (real == null) {
                    real = log.join(options);
                }
                Member member = new Member(participant, nextId());
                members.put(member.id, member);
                rebalance();
                return member;
            }
        }

        @Override
        public boolean hasSharedGroups() {
            return true;
        }

        @Override
        public void close() {
            log.close();
        }
    }

    /** One of the applications. */
    final class Member implements GroupMembership {
        private final GroupParticipant participant;
        private volatile String id;
        private volatile int generation = -1;
        private volatile int memberSince;
        private boolean closed;
        private int refusals;

        Member(GroupParticipant participant, String id) {
            this.participant = participant;
            this.id = id;
        }

        @Override
        public String groupId() {
            synchronized (SharedGroup.this) {
                return real.groupId();
            }
        }

        @Override
        public String memberId() {
            return id;
        }

        @Override
        public int generation() {
            return generation;
        }

        @Override
        public int memberSince() {
            return memberSince;
        }

        @Override
        public void requestRound() {
            rebalance();
        }

        @Override
        public void confirm(int usedGeneration) {
            synchronized (SharedGroup.this) {
                if (members.get(id) != this) {
                    refusals++;
                    throw new MemberExpelledException(groupId(), id);
                }
            }
        }

        @Override
        public Optional<String> instanceId() {
            return Optional.empty();
        }

        @Override
        public Optional<Peers> peers() {
            return Optional.empty();
        }

        @Override
        public Optional<Runnable> delayRebalance() {
            return Optional.of(() -> {});
        }

        @Override
        public void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {}

        @Override
        public void suspend() {
            close();
        }

        /** Waits until no rebalance is calling the participant, so that its log can be closed. */
        @Override
        public void close() {
            Future<?> settled = CompletableFuture.completedFuture(null);
            synchronized (SharedGroup.this) {
                closed = true;
                if (members.remove(id, this)) {
                    rebalance();
                }
                if (!rebalances.isShutdown()) {
                    settled = rebalances.submit(() -> {});
                }
            }
            Futures.getUnchecked(settled);
        }

        /** Returns how often it was told that it is not in the group. */
        int refusals() {
            synchronized (SharedGroup.this) {
                return refusals;
            }
        }

        void check() {
            synchronized (SharedGroup.this) {
                if (members.get(id) != this || generation != SharedGroup.this.generation) {
                    throw new CommitFailedException(id + " of generation " + generation + " is not in generation "
                            + SharedGroup.this.generation);
                }
            }
        }
    }

    private final class Writer implements TransactionalWriter {
        private final TransactionalWriter writer;

        Writer(TransactionalWriter writer) {
            this.writer = writer;
        }

        @Override
        public String transactionalId() {
            return writer.transactionalId();
        }

        @Override
        public void begin() {
            writer.begin();
        }

        @Override
        public void append(
                TopicPartition partition,
                long timestamp,
                byte @Nullable [] key,
                byte @Nullable [] value,
                Header[] headers) {
            writer.append(partition, timestamp, key, value, headers);
        }

        @Override
        public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
            ((Member) membership).check();
            GroupMembership shared;
            synchronized (SharedGroup.this) {
                shared = real;
            }
            writer.addOffsets(offsets, shared);
        }

        @Override
        public CompletableFuture<CommitResult> commit() {
            return writer.commit();
        }

        @Override
        public CompletableFuture<@Nullable Void> abort() {
            return writer.abort();
        }

        @Override
        public CompletableFuture<?> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Map<TopicPartition, Long> unacknowledged() {
            return Map.of();
        }

        @Override
        public long throttleTimeMs() {
            return 0;
        }

        @Override
        public void close() {
            writer.close();
        }
    }
}
