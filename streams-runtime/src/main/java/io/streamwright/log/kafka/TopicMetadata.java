package io.streamwright.log.kafka;

import com.google.common.collect.Maps;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection.TopicNameCollection;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes topics with one {@code Metadata} request.
 *
 * <p>The admin client first lists the brokers, and then sends {@code DescribeTopicPartitions} (KIP-966), whose further fields
 * nothing here reads. It keeps the single request for older brokers, and has no public method for it.
 */
final class TopicMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(TopicMetadata.class);

    private TopicMetadata() {}

    /** As {@link Admin#describeTopics}, which it falls back on. */
    static DescribeTopicsResult describe(Admin admin, TopicNameCollection topics, DescribeTopicsOptions options) {
        List<String> names = topics.topicNames().stream().distinct().toList();
        // The public method handles these without a request.
        if (admin instanceof KafkaAdminClient && !names.isEmpty() && !names.contains("")) {
            try {
                Map<String, KafkaFuture<TopicDescription>> futures =
                        new HashMap<>(Maps.toMap(names, name -> new KafkaFutureImpl<>()));
                send(admin, names, futures, options);
                return new DescribeTopicsResult(null, futures) {};
            } catch (ReflectiveOperationException | InaccessibleObjectException unsupported) {
                LOG.trace("this kafka-clients describes topics with two requests", unsupported);
            }
        }
        return admin.describeTopics(topics, options);
    }

    private static void send(Admin admin, List<String> names, Map<String, ?> futures, DescribeTopicsOptions options)
            throws ReflectiveOperationException {
        Method create = KafkaAdminClient.class.getDeclaredMethod(
                "generateDescribeTopicsCallWithMetadataApi",
                List.class,
                Map.class,
                DescribeTopicsOptions.class,
                long.class);
        Field loop = KafkaAdminClient.class.getDeclaredField("runnable");
        Method enqueue = loop.getType().getDeclaredMethod("call", create.getReturnType(), long.class);
        create.setAccessible(true);
        loop.setAccessible(true);
        enqueue.setAccessible(true);
        long nowMs = Time.SYSTEM.milliseconds(); // the client's own clock
        enqueue.invoke(loop.get(admin), create.invoke(admin, names, futures, options, nowMs), nowMs);
    }
}
