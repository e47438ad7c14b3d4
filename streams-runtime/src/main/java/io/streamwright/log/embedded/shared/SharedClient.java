package io.streamwright.log.embedded.shared;

import io.streamwright.log.client.BrokerlessClient;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.log.embedded.storage.DiskUsage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** A client of an embedded log that works whether this process or another has the log's directory open. Thread-safe. */
final class SharedClient implements BrokerlessClient {
    private final Path directory;
    private final Supplier<Connection> connector;
    private final Supplier<Optional<Ownership>> ownership;
    private final Supplier<EngineLog> pin;
    private final Runnable onClose;

    /**
     * The actions that close what this client has opened: readers, writers, and the clients that keep the log in this
     * process for a group membership.
     */
    private final Map<Object, Runnable> opened = new ConcurrentHashMap<>();

    private final AtomicBoolean closed = new AtomicBoolean();

    SharedClient(
            Path directory,
            Supplier<Connection> connector,
            Supplier<Optional<Ownership>> ownership,
            Supplier<EngineLog> pin,
            Runnable onClose) {
        this.directory = directory;
        this.connector = connector;
        this.ownership = ownership;
        this.pin = pin;
        this.onClose = onClose;
    }

    @Override
    public LogAdmin topics() {
        checkOpen();
        return new SharedTopics(connector);
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        LogReader reader = new SharedReader(topics(), new OwnerLink(connector), options, opened::remove);
        opened.put(reader, reader::close);
        return reader;
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        checkOpen();
        ProducerIdentity producer = OwnerLink.call(connector, Request.INIT_PRODUCER, options);
        TransactionalWriter writer = new SharedWriter(
                ownership.get(),
                producer,
                new SpoolingWriter(new OwnerLink(connector), options, producer),
                opened::remove);
        opened.put(writer, writer::close);
        return writer;
    }

    /**
     * Joins a group and keeps the log open in this process until this client is closed, because the membership would be
     * lost if another process took over the log.
     */
    @Override
    public GroupMembership join(MemberOptions options) {
        return pinned().join(options);
    }

    /** Keeps the log open in this process too: committers serve a member of a group. */
    @Override
    public GroupCommitSupport groupCommit() {
        return pinned().groupCommit();
    }

    @Override
    public Optional<String> clusterId() {
        try {
            return OwnerLink.call(connector, Request.CLUSTER_ID, Request.None.NONE);
        } catch (UnsupportedVersionException unknownRequest) {
            return Optional.empty();
        }
    }

    private EngineLog pinned() {
        checkOpen();
        EngineLog pinned = pin.get();
        opened.put(pinned, pinned::close);
        return pinned;
    }

    @Override
    public List<LogGauge> gauges() {
        return new DiskUsage(directory).gauges();
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new IllegalStateException("this client of the log in " + directory + " is closed");
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                opened.values().forEach(Runnable::run);
            } finally {
                onClose.run();
            }
        }
    }
}
