package io.streamwright.settings;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads classes by name, whichever thread asks.
 *
 * <p>Kafka's clients use only the thread's context class loader. In a Spring Boot jar or a plugin, that of a shared pool's
 * thread sees neither the application nor Kafka.
 */
public final class ClassLoading {
    private static final ClassLoader LIBRARY = ClassLoading.class.getClassLoader();

    private ClassLoading() {}

    /**
     * Returns a class loader that can load both this library's classes and those of the thread's context class loader.
     */
    public static ClassLoader currentLoader() {
        return contextWith(LIBRARY);
    }

    /** Runs an action with {@link #currentLoader()} as the context class loader. */
    public static <T> T call(Supplier<T> action) {
        return call(LIBRARY, action);
    }

    /**
     * Runs an action with a context class loader that combines the current one with {@code loader}, and returns its
     * result. Threads that the action creates inherit the combined loader.
     */
    public static <T> T call(ClassLoader loader, Supplier<T> action) {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(contextWith(loader));
        try {
            return action.get();
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    /**
     * Runs an action with a context class loader that combines the current one with {@code loader}. Threads that the
     * action creates inherit the combined loader.
     */
    public static void run(ClassLoader loader, Runnable action) {
        call(loader, () -> {
            action.run();
            return action;
        });
    }

    /**
     * Returns the registered providers of a service, followed by the built-in ones whose registration is missing, as
     * in a fat jar that dropped {@code META-INF/services}.
     *
     * @param builtIn class names
     * @throws IllegalStateException if a built-in provider cannot be loaded
     */
    public static <T> List<T> providers(Class<T> service, ServiceLoader<T> registered, String... builtIn) {
        List<T> providers = new ArrayList<>();
        registered.forEach(providers::add);
        for (String name : builtIn) {
            if (providers.stream()
                    .noneMatch(provider -> provider.getClass().getName().equals(name))) {
                providers.add(instantiate(service, name));
            }
        }
        return providers;
    }

    private static <T> T instantiate(Class<T> service, String name) {
        try {
            return Class.forName(name, true, contextWith(service.getClassLoader()))
                    .asSubclass(service)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load " + name + ": add streams-runtime to the class path", e);
        }
    }

    private static ClassLoader contextWith(ClassLoader loader) {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        if (context == null || delegatesTo(loader, context)) {
            return loader;
        }
        if (delegatesTo(context, loader)) {
            return context;
        }
        return new ClassLoader(loader) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return context.loadClass(name);
            }

            @Override
            protected @Nullable URL findResource(String name) {
                return context.getResource(name);
            }

            @Override
            protected Enumeration<URL> findResources(String name) throws IOException {
                return context.getResources(name);
            }
        };
    }

    private static boolean delegatesTo(ClassLoader child, ClassLoader ancestor) {
        for (ClassLoader loader = child; loader != null; loader = loader.getParent()) {
            if (loader.equals(ancestor)) {
                return true;
            }
        }
        return false;
    }
}
