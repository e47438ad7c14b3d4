package io.streamwright.testing;

import io.streamwright.settings.Dialect;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs test methods with the behaviour of the replacement jars, in a second copy of the library.
 *
 * <p>A method gets a new instance of its class, on which JUnit calls nothing else. Its parameters must have types of
 * the JDK, such as a {@code @TempDir Path}.
 */
public final class KafkaNames implements InvocationInterceptor {
    /** For tests without a directory of their own. Another user of the machine may own the default of Kafka Streams. */
    public static final String STATE_DIR = "target/kafka-streams";

    private static final ClassLoader REPLACEMENT = replacement();

    /** Runs a test as on the replacement jars. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    @ExtendWith(KafkaNames.class)
    public @interface Replacement {}

    /** Runs a test first on Kafka Streams, by renaming the library in its class, and then as on the replacement jars. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @ExtendWith(KafkaNames.class)
    public @interface BothLibraries {}

    /** Runs a test as on the replacement jars if its first argument, a {@code long}, is odd. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @ExtendWith(KafkaNames.class)
    public @interface OddSeeds {}

    private static ClassLoader replacement() {
        Objects.requireNonNull(Dialect.CURRENT); // the first copy must not see the property
        var loader = new Copies("io.streamwright.", name -> name);
        System.setProperty("streamwright.dialect", "kafka-streams");
        try {
            Class.forName(Dialect.class.getName(), true, loader);
            return loader;
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        } finally {
            System.clearProperty("streamwright.dialect");
        }
    }

    @Override
    public void interceptTestTemplateMethod(
            InvocationInterceptor.Invocation<Void> call,
            ReflectiveInvocationContext<Method> test,
            ExtensionContext context)
            throws Throwable {
        interceptTestMethod(call, test, context);
    }

    @Override
    public void interceptTestMethod(
            InvocationInterceptor.Invocation<Void> call,
            ReflectiveInvocationContext<Method> test,
            ExtensionContext context)
            throws Throwable {
        if (test.getExecutable().isAnnotationPresent(OddSeeds.class)
                && (long) test.getArguments().get(0) % 2 == 0) {
            call.proceed();
            return;
        }
        call.skip();
        if (test.getTargetClass().isAnnotationPresent(BothLibraries.class)) {
            try {
                run(test, new Copies(test.getTargetClass().getName(), KafkaNames::inKafkaStreams));
            } catch (Throwable e) {
                throw new AssertionError("the test fails on Kafka Streams: " + e, e);
            }
        }
        run(test, REPLACEMENT);
    }

    private static String inKafkaStreams(String constant) {
        return constant.replace("runtime/StreamsApp", "KafkaStreams")
                .replace("testing/TestRecord", "test/TestRecord")
                .replace("testing/LegacyMockProcessorContext", "processor/MockProcessorContext")
                .replace("testing/MockProcessorContext", "processor/api/MockProcessorContext")
                .replace("store/rocksdb/StoreTableConfig", "state/internals/BlockBasedTableConfigWithAccessibleCache")
                .replaceAll("io/streamwright/(?!\\w+/\\w+Test(\\W|$))(testing/)?", "org/apache/kafka/streams/");
    }

    private static void run(ReflectiveInvocationContext<Method> test, ClassLoader loader) throws Throwable {
        Class<?> type = loader.loadClass(test.getTargetClass().getName());
        Constructor<?> constructor = type.getDeclaredConstructor();
        Method method = type.getDeclaredMethod(
                test.getExecutable().getName(), test.getExecutable().getParameterTypes());
        constructor.setAccessible(true);
        method.setAccessible(true);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            method.invoke(constructor.newInstance(), test.getArguments().toArray());
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Defines the classes with a name prefix again, with changed texts in their constant pools (JVMS 4.4). */
    private static final class Copies extends ClassLoader {
        private final String prefix;
        private final UnaryOperator<String> rename;

        Copies(String prefix, UnaryOperator<String> rename) {
            super(KafkaNames.class.getClassLoader());
            this.prefix = prefix;
            this.rename = rename;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(prefix)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : copy(getParent().loadClass(name));
        }

        private Class<?> copy(Class<?> original) {
            try (InputStream file = getResourceAsStream(original.getName().replace('.', '/') + ".class")) {
                byte[] bytes = renamed(new DataInputStream(new ByteArrayInputStream(file.readAllBytes())));
                return defineClass(original.getName(), bytes, 0, bytes.length, original.getProtectionDomain());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private byte[] renamed(DataInputStream in) throws IOException {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            out.writeLong(in.readLong());
            int count = in.readUnsignedShort();
            out.writeShort(count);
            for (int index = 1; index < count; index++) {
                int tag = in.readUnsignedByte();
                out.write(tag);
                switch (tag) {
                    case 1 -> out.writeUTF(rename.apply(in.readUTF()));
                    case 7, 8, 16, 19, 20 -> out.write(in.readNBytes(2));
                    case 15 -> out.write(in.readNBytes(3));
                    case 5, 6 -> {
                        out.write(in.readNBytes(8));
                        index++; // longs and doubles take two entries
                    }
                    default -> out.write(in.readNBytes(4));
                }
            }
            in.transferTo(out);
            return bytes.toByteArray();
        }
    }
}
