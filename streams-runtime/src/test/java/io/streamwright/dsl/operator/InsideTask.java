package io.streamwright.dsl.operator;

import io.streamwright.Topology;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.Stores;
import io.streamwright.testing.TopologyTestDriver;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs each test method inside a processor of a real task, so that it can call an operator with that processor's
 * context. A task accepts forwarded records only while it processes one.
 */
final class InsideTask implements BeforeEachCallback, InvocationInterceptor, AfterEachCallback {
    private static final String NODE = "operator";

    private final Topology topology = new Topology();
    private final List<Record<?, ?>> forwarded = new ArrayList<>();
    private final List<String> reachedChildren = new ArrayList<>();

    private Consumer<Record<?, ?>> downstream = record -> {};
    private TopologyTestDriver driver;
    private ProcessorContext<?, ?> context;
    private Invocation<Void> testMethod;
    private Throwable failure;

    InsideTask() {
        topology.addSource(
                "source", Serdes.String().deserializer(), Serdes.String().deserializer(), "in");
        topology.addProcessor(NODE, Host::new, "source");
        addChild("downstream", record -> {
            forwarded.add(record);
            downstream.accept(record);
        });
    }

    /** Adds a timestamped store of strings. */
    InsideTask withStore(String name, Serde<?> keySerde) {
        topology.addStateStore(
                Stores.timestampedKeyValueStoreBuilder(Stores.inMemoryKeyValueStore(name), keySerde, Serdes.String()),
                NODE);
        return this;
    }

    /** Adds children that {@link #reachedChildren} reports. */
    InsideTask withChildren(String... names) {
        for (String name : names) {
            addChild(name, record -> reachedChildren.add(name));
        }
        return this;
    }

    private void addChild(String name, Consumer<Record<?, ?>> action) {
        ProcessorSupplier<Object, Object, Void, Void> child = () -> action::accept;
        topology.addProcessor(name, child, NODE);
    }

    @SuppressWarnings("unchecked") // the children accept any record
    <K, V> ProcessorContext<K, V> context() {
        return (ProcessorContext<K, V>) context;
    }

    void onForward(Consumer<Record<?, ?>> action) {
        downstream = action;
    }

    /** Returns the records forwarded to all children since the last call. */
    List<Record<?, ?>> takeForwarded() {
        List<Record<?, ?>> records = List.copyOf(forwarded);
        forwarded.clear();
        return records;
    }

    List<String> reachedChildren() {
        return reachedChildren;
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        Properties settings = new Properties();
        if (test.getRequiredTestMethod().isAnnotationPresent(WithoutCache.class)) {
            settings.setProperty("statestore.cache.max.bytes", "0");
        }
        driver = new TopologyTestDriver(topology, settings);
        driver.commitByHand();
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext test)
            throws Throwable {
        testMethod = invocation;
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("run");
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void afterEach(ExtensionContext test) {
        driver.close();
    }

    /** Runs a test with {@code statestore.cache.max.bytes=0}. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface WithoutCache {}

    private final class Host implements Processor<String, String, Object, Object> {
        @Override
        public void init(ProcessorContext<Object, Object> ofTask) {
            context = ofTask;
        }

        @Override
        public void process(Record<String, String> record) {
            try {
                testMethod.proceed();
            } catch (Throwable e) {
                failure = e; // the task would wrap it
            }
        }
    }
}
