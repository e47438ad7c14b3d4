package io.streamwright.runtime;

import com.google.common.net.InetAddresses;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.StreamsStoppedException;
import io.streamwright.loop.Causes;
import io.streamwright.runtime.inspection.Inspector;
import io.streamwright.settings.ClassLoading;
import io.streamwright.settings.Dialect;
import io.streamwright.state.HostInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds an application's {@link Inspector} from its start to its close, if one is configured. Thread-safe. */
final class InspectorSlot {

    private static final Logger LOG = LoggerFactory.getLogger(InspectorSlot.class);

    private static final String BUILT_IN = "io.streamwright.inspector.HttpInspectorProvider";

    private @Nullable Inspector inspector;

    /**
     * Starts the inspector if {@code inspect.listen} is set.
     *
     * @throws ConfigException if the host is unknown or the inspector's artifact is missing
     * @throws StreamsException if the address cannot be bound
     */
    synchronized void open(Inspector.Instance instance) {
        String listen = instance.config().getString(StreamsConfig.INSPECT_LISTEN_CONFIG);
        if (listen.isEmpty()) {
            if (instance.config().getPassword(StreamsConfig.QUERY_SECRET_CONFIG) != null) {
                throw new ConfigException(StreamsConfig.QUERY_SECRET_CONFIG + " needs a server: set "
                        + StreamsConfig.INSPECT_LISTEN_CONFIG + " to an address that the other instances can reach.");
            }
            return;
        }
        String setting = StreamsConfig.INSPECT_LISTEN_CONFIG + " = " + listen;
        Inspector.Provider provider = provider(setting);
        int colon = listen.lastIndexOf(':');
        String host = listen.substring(0, colon);
        var address = new InetSocketAddress(host, Integer.parseInt(listen.substring(colon + 1)));
        if (address.isUnresolved()) {
            throw new ConfigException(
                    setting + " is refused: the host is unknown. Use an address of this machine, such as 127.0.0.1.");
        }
        try {
            inspector = provider.start(address, instance);
        } catch (IOException e) {
            throw new StreamsException(
                    "the inspector cannot listen on " + setting + ": " + Causes.message(e)
                            + ". Use an address of this machine and a port that is free; port 0 takes any free one",
                    e);
        }
        LOG.info(
                "the inspector listens on http://{}:{}/",
                host,
                inspector.address().getPort());
    }

    private static Inspector.Provider provider(String setting) {
        var registered = ServiceLoader.load(Inspector.Provider.class, ClassLoading.currentLoader());
        try {
            return registered
                    .findFirst()
                    .orElseGet(() -> ClassLoading.providers(Inspector.Provider.class, registered, BUILT_IN)
                            .getFirst());
        } catch (IllegalStateException notFound) {
            var missing = new ConfigException(setting + " needs the inspector, which is not on the class path."
                    + " Add the dependency io.streamwright:" + Dialect.CURRENT.inspectorArtifact()
                    + ", or remove the setting.");
            missing.initCause(notFound.getCause());
            throw missing;
        }
    }

    synchronized Optional<InetSocketAddress> address() {
        return Optional.ofNullable(inspector).map(Inspector::address);
    }

    /** Returns the {@code host:port} to which peers send routed queries; empty without {@code query.secret}. */
    Optional<String> queryHost(StreamsConfig config) {
        if (config.getPassword(StreamsConfig.QUERY_SECRET_CONFIG) == null) {
            return Optional.empty();
        }
        String given = config.getString(StreamsConfig.QUERY_ADVERTISED_ADDRESS_CONFIG);
        Optional<String> host = address().map(bound -> given.isEmpty() ? reachable(bound, config) : given);
        host.ifPresent(advertised -> LOG.info("other instances send their queries to {}", advertised));
        return host;
    }

    private static String reachable(InetSocketAddress bound, StreamsConfig config) {
        InetAddress address = bound.getAddress();
        if (address.isAnyLocalAddress()) {
            HostInfo own = HostInfo.buildFromEndpoint(config.getString(StreamsConfig.APPLICATION_SERVER_CONFIG));
            try {
                address = own == null ? InetAddress.getLocalHost() : InetAddress.getByName(own.host());
            } catch (UnknownHostException e) {
                throw new StreamsException(
                        "cannot tell other instances where to send queries: " + Causes.message(e) + ". Set "
                                + StreamsConfig.QUERY_ADVERTISED_ADDRESS_CONFIG,
                        e);
            }
        }
        return InetAddresses.toUriString(address) + ":" + bound.getPort();
    }

    CompletableFuture<byte[]> sendQuery(String host, byte[] request) {
        Inspector open;
        synchronized (this) {
            open = inspector;
        }
        if (open == null) {
            throw new StreamsStoppedException("no query can be sent any more: the application is closed");
        }
        return open.sendQuery(host, request);
    }

    /** Closes the inspector if it is open. */
    synchronized void close() {
        Inspector open = inspector;
        inspector = null;
        if (open != null) {
            open.close();
        }
    }
}
