package io.streamwright.log.kafka;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.log.simulated.Proxies;
import java.lang.reflect.Constructor;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.KafkaFutureImpl;

/** Supplies admin clients to which a broker looks like a service that offers less. */
public final class LimitedService extends DefaultKafkaClientSupplier {
    private final UnaryOperator<Admin> wrapper;

    private LimitedService(UnaryOperator<Admin> wrapper) {
        this.wrapper = wrapper;
    }

    /** Lacks these methods of the admin client. With {@code settings}, it describes only a topic's cleanup policy. */
    public static LimitedService without(String... requests) {
        return failing(UnsupportedVersionException::new, Set.of(requests));
    }

    /** As {@link #without}, with another error. */
    @SuppressWarnings("unchecked") // the argument of describeTransactions
    static LimitedService failing(Function<String, ApiException> error, Set<String> lacking) {
        return new LimitedService(admin -> Proxies.around(Admin.class, admin, (method, arguments, call) -> {
            if (method.equals("describeConfigs") && lacking.contains("settings")) {
                return result(
                        DescribeConfigsResult.class,
                        Maps.transformValues(
                                ((DescribeConfigsResult) call.get()).values(),
                                response -> response.thenApply(
                                        all -> new Config(Stream.ofNullable(all.get("cleanup.policy"))
                                                .toList()))));
            }
            if (!lacking.contains(method)) {
                return call.get();
            }
            ApiException unsupported = error.apply("the service lacks " + method);
            var response = new KafkaFutureImpl<>();
            response.completeExceptionally(unsupported);
            return switch (method) {
                case "describeTransactions" ->
                    result(
                            DescribeTransactionsResult.class,
                            Maps.toMap(
                                    Collections2.transform(
                                            (Collection<String>) arguments[0], CoordinatorKey::byTransactionalId),
                                    id -> response));
                case "describeProducers" ->
                    result(
                            DescribeProducersResult.class,
                            Maps.toMap((Collection<?>) arguments[0], partition -> response));
                case "listOffsets" ->
                    result(ListOffsetsResult.class, Maps.transformValues((Map<?, ?>) arguments[0], spec -> response));
                default -> throw unsupported;
            };
        }));
    }

    /** The first admin client has so many requests queued that it describes no group in time. */
    public static LimitedService withBusyFirstAdmin() {
        var opened = new AtomicInteger();
        return new LimitedService(admin -> opened.getAndIncrement() > 0
                ? admin
                : Proxies.around(Admin.class, admin, (method, arguments, call) -> {
                    if (method.equals("describeConsumerGroups")) {
                        throw new TimeoutException("behind other requests");
                    }
                    return call.get();
                }));
    }

    /** Creates a result of the admin client whose constructor is not public. */
    public static Object result(Class<?> type, Map<?, ?> responses) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(Map.class);
            constructor.setAccessible(true);
            return constructor.newInstance(responses);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has changed", e);
        }
    }

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        return wrapper.apply(super.getAdmin(config));
    }
}
