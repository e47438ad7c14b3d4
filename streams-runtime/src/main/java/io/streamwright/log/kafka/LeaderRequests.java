package io.streamwright.log.kafka;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminApiFuture;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends a partition's leader a request for which the admin client has no method. The client's own driver finds the leader, and has the
 * credentials. It is not published, so callers must also expect a {@link LinkageError}.
 */
final class LeaderRequests {
    private LeaderRequests() {}

    /**
     * Sends a handler's request, and waits for the result.
     *
     * @throws ReflectiveOperationException if this admin client has no such driver
     */
    static <V> V call(Admin client, TopicPartition partition, AdminApiHandler<TopicPartition, V> handler, int timeoutMs)
            throws ReflectiveOperationException {
        return KafkaFailures.await(send(AdminPool.unwrap(client), partition, handler, timeoutMs));
    }

    /** As {@link #call}, but does not wait. The handler chooses the broker for its key, and the client must not be a pool. */
    static <K, V> KafkaFuture<V> send(Admin admin, K key, AdminApiHandler<K, V> handler, int timeoutMs)
            throws ReflectiveOperationException {
        if (!(admin instanceof KafkaAdminClient)) {
            throw new NoSuchMethodException(admin.getClass().getName() + ".invokeDriver");
        }
        Method driver = KafkaAdminClient.class.getDeclaredMethod(
                "invokeDriver", AdminApiHandler.class, AdminApiFuture.class, Integer.class);
        driver.setAccessible(true);
        var response = AdminApiFuture.<K, V>forKeys(Set.of(key));
        driver.invoke(admin, handler, response, timeoutMs);
        return response.get(key);
    }

    /** Calls the constructor that takes the arguments and then a {@code LogContext}, whose package differs between releases. */
    static <T> T create(Class<T> type, Object... arguments) throws ReflectiveOperationException {
        Object[] all = Arrays.copyOf(arguments, arguments.length + 1);
        Constructor<?> constructor = Arrays.stream(type.getConstructors())
                .filter(each -> each.getParameterCount() == all.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(type.getName()));
        all[arguments.length] = constructor
                .getParameterTypes()[arguments.length]
                .getConstructor()
                .newInstance();
        return type.cast(constructor.newInstance(all));
    }
}
