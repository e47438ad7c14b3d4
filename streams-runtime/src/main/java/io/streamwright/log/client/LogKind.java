package io.streamwright.log.client;

/** The provider of one of the built-in logs, which {@link LogProviders} finds with {@link java.util.ServiceLoader}. */
public interface LogKind extends LogProvider {

    /** Returns whether a {@code bootstrap.servers} address, such as {@code host:port} or {@code embedded:PATH}, is of this kind. */
    boolean accepts(String address);

    /** Returns whether a log may already exist at the address. No broker is contacted, so only false is certain. */
    boolean mayExist(String address);
}
