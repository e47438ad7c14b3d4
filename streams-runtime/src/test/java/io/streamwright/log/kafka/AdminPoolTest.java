package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.loop.ManualClock;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsResult;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdminPoolTest {
    private final ManualClock clock = new ManualClock();
    private final List<Integer> growth = new ArrayList<>();
    private final List<String> called = new ArrayList<>();
    private final List<KafkaFutureImpl<Map<String, ?>>> responses = new ArrayList<>();
    private final AdminPool pool = new AdminPool(fake("first"), growth::add, clock);

    @ParameterizedTest
    @CsvSource({"5,0", "150,3", "300,7", "3000,7"})
    void poolGrowsOnce_byItsFastestCall(int roundTripMs, int further) {
        for (int call = 0; call < 20; call++) {
            pool.asClient().listTopics();
            clock.advanceMs(call == 2 ? roundTripMs : 5_000);
            responses.get(call).complete(Map.of());
        }

        assertThat(growth).isEqualTo(further == 0 ? List.of() : List.of(further));
        assertThat(pool.roundTripMs()).isEqualTo(roundTripMs);
    }

    @Test
    void anotherThreadWaitsForAClient_callGoesToTheNextUntilItResponds() {
        pool.add(fake("second"));
        Admin admin = pool.asClient();

        CompletableFuture.runAsync(admin::listTopics, call -> new Thread(call).start())
                .join();
        admin.listTopics();
        responses.forEach(response -> response.complete(Map.of()));
        admin.listTopics();

        assertThat(called).containsExactly("first", "second", "first");
    }

    /** Returns a client that only lists topics, and leaves the response to the test. */
    private Admin fake(String name) {
        return Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            called.add(name);
            responses.add(new KafkaFutureImpl<>());
            Constructor<?> result = ListTopicsResult.class.getDeclaredConstructors()[0];
            result.setAccessible(true);
            return result.newInstance(responses.getLast());
        });
    }
}
