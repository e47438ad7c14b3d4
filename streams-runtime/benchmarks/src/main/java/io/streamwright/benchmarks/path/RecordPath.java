package io.streamwright.benchmarks.path;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.google.common.base.Throwables;
import io.streamwright.benchmarks.path.Entries.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The library code that runs for one record of a plain count, from its poll to its commit, and not while the application is idle.
 *
 * @param methods in the order of their first entry; constructors and lambdas count
 * @param threads the threads in the order in which they work on the record, until the one that polled it knows of the commit; without
 *     those of Kafka's clients
 */
public record RecordPath(List<String> methods, SortedMap<String, List<String>> methodsByClass, List<String> threads) {
    private static final int WARM_UP_RECORDS = 10;
    private static final int MEASURED_RECORDS = 7;
    private static final Duration IDLE_TIME = Duration.ofSeconds(12);

    /** Covers the work that follows a commit, such as reports and checks. */
    private static final Duration AFTER_OUTPUT = Duration.ofMillis(500);

    private static final Duration OUTPUT_LIMIT = Duration.ofMinutes(1);

    /** Returns how often the work passes from one thread to another. */
    public int hops() {
        return threads.size() - 1;
    }

    /**
     * Runs the count in this process, and returns the median path of a few records.
     *
     * @param program the name of a class with the method {@code start} of {@code PlainCount}
     * @param settings those of a new application on Kafka
     */
    public static RecordPath measure(String program, Properties settings) throws InterruptedException {
        try {
            return run(program, settings);
        } catch (Exception e) {
            Throwables.throwIfInstanceOf(e, InterruptedException.class);
            throw new IllegalStateException(program + " has failed: " + e, e);
        }
    }

    private static RecordPath run(String program, Properties settings) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", settings.getProperty("bootstrap.servers"));
        String input = settings.getProperty("application.id") + "-in";
        String output = settings.getProperty("application.id") + "-out";
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(Stream.of(input, output)
                            .map(topic -> new NewTopic(topic, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        Map<String, Object> committed = new TreeMap<>(client);
        committed.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        AutoCloseable application = start(program, input, output, settings);
        try (application;
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(committed, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(output, 0)));
            return medianPath(input, producer, consumer);
        }
    }

    private static AutoCloseable start(String program, String input, String output, Properties settings)
            throws ReflectiveOperationException {
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        var loader = new InstrumentingLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return (AutoCloseable) Class.forName(program, true, loader)
                    .getMethod("start", String.class, String.class, Properties.class)
                    .invoke(null, input, output, settings);
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    private static RecordPath medianPath(
            String input, Producer<String, String> producer, Consumer<String, String> consumer) throws Exception {
        for (int record = 0; record < WARM_UP_RECORDS; record++) {
            passRecord(input, producer, consumer);
        }
        Entries.startIdle();
        Thread.sleep(IDLE_TIME.toMillis());
        List<RecordPath> paths = new ArrayList<>();
        for (int record = 0; record < MEASURED_RECORDS; record++) {
            Entries.startRecording();
            passRecord(input, producer, consumer);
            paths.add(of(Entries.stop()));
        }
        paths.sort(Comparator.comparingInt(path -> path.methods.size()));
        return paths.get(paths.size() / 2);
    }

    private static void passRecord(String input, Producer<String, String> producer, Consumer<String, String> consumer)
            throws Exception {
        producer.send(new ProducerRecord<>(input, "key", "value")).get();
        long deadlineNanos = System.nanoTime() + OUTPUT_LIMIT.toNanos();
        while (consumer.poll(AFTER_OUTPUT).isEmpty()) { // a poll also returns for a marker
            if (System.nanoTime() > deadlineNanos) {
                throw new IllegalStateException("the count has no output");
            }
        }
        Thread.sleep(AFTER_OUTPUT.toMillis());
    }

    private static RecordPath of(List<Entry> entries) {
        List<String> threads = new ArrayList<>();
        for (Entry entry : entries) {
            boolean isOfClient = entry.thread().startsWith("kafka-");
            if (!isOfClient && (threads.isEmpty() || !threads.getLast().equals(entry.thread()))) {
                threads.add(entry.thread());
            }
        }
        threads.subList(threads.lastIndexOf(threads.get(0)) + 1, threads.size()).clear();
        List<String> methods = entries.stream().map(Entry::method).distinct().toList();
        return new RecordPath(
                methods,
                methods.stream()
                        .collect(groupingBy(RecordPath::classOf, TreeMap::new, mapping(RecordPath::nameOf, toList()))),
                threads);
    }

    private static String nameOf(String method) {
        return method.substring(method.indexOf('#') + 2, method.indexOf('('));
    }

    private static String classOf(String method) {
        return method.substring(0, method.indexOf('#'));
    }
}
