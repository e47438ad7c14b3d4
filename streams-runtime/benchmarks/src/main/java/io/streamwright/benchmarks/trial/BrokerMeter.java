package io.streamwright.benchmarks.trial;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads the counters of the testbed's broker through JMX. */
public final class BrokerMeter implements AutoCloseable {
    private static final String REQUEST_METRICS = "kafka.network:type=RequestMetrics,";
    private static final String TOPIC_METRICS = "kafka.server:type=BrokerTopicMetrics,";

    /** The first two are also counted as {@code Fetch}. No client causes the last. */
    private static final Set<String> IGNORED = Set.of("FetchConsumer", "FetchFollower", "BrokerHeartbeat");

    private final JMXConnector connector;

    @SuppressWarnings("BanJNDI") // the address is that of our own child process
    public BrokerMeter(long brokerPid) throws IOException {
        try {
            VirtualMachine broker = VirtualMachine.attach(Long.toString(brokerPid));
            try {
                connector = JMXConnectorFactory.connect(new JMXServiceURL(broker.startLocalManagementAgent()));
            } finally {
                broker.detach();
            }
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to the broker's JVM", e);
        }
    }

    public Counts read() throws IOException {
        MBeanServerConnection broker = connector.getMBeanServerConnection();
        MBeanServerConnection driver = ManagementFactory.getPlatformMBeanServer();
        try {
            Map<String, Long> requests = new TreeMap<>();
            for (ObjectName name : broker.queryNames(new ObjectName(REQUEST_METRICS + "name=RequestsPerSec,*"), null)) {
                requests.merge(name.getKeyProperty("request"), (Long) broker.getAttribute(name, "Count"), Long::sum);
            }
            requests.keySet().removeAll(IGNORED);
            requests.merge(
                    "Produce", -sum(driver, "kafka.producer:type=producer-metrics,*", "request-total"), Long::sum);
            requests.merge(
                    "Fetch",
                    -sum(driver, "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*", "fetch-total"),
                    Long::sum);
            return new Counts(
                    requests, sum(broker, REQUEST_METRICS + "name=ErrorsPerSec,request=EndTxn,error=NONE", "Count"));
        } catch (JMException e) {
            throw new IOException("cannot read the request counters", e);
        }
    }

    /** Returns the bytes of the records that the broker has received and sent. */
    long bytesInAndOut() throws IOException, JMException {
        MBeanServerConnection broker = connector.getMBeanServerConnection();
        return sum(broker, TOPIC_METRICS + "name=BytesInPerSec", "Count")
                + sum(broker, TOPIC_METRICS + "name=BytesOutPerSec", "Count");
    }

    private static long sum(MBeanServerConnection server, String pattern, String attribute)
            throws IOException, JMException {
        long sum = 0;
        for (ObjectName name : server.queryNames(new ObjectName(pattern), null)) {
            sum += ((Number) server.getAttribute(name, attribute)).longValue();
        }
        return sum;
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }

    /**
     * Counters, of which only differences have a meaning.
     *
     * @param requests by kind, without the writes and fetches of the driver's open clients
     * @param transactions the successful {@code EndTxn} requests
     */
    public record Counts(Map<String, Long> requests, long transactions) {}
}
