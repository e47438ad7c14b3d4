package io.streamwright.environment;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/** Loads the library like a fat jar without service files, with the oldest supported dependencies. */
public class IsolatedLoader extends URLClassLoader {
    private static final List<String> REPLACED = List.of("kafka-clients", "guava", "slf4j-api");

    @SuppressWarnings("this-escape") // no subclass overrides addURL
    public IsolatedLoader() throws IOException {
        super(new URL[0], ClassLoader.getPlatformClassLoader());
        for (String name : REPLACED) {
            Path jar = Path.of("target/oldest-dependencies", name + ".jar");
            if (!Files.exists(jar)) {
                throw new IOException(jar + " is missing; the Maven build copies it");
            }
            addURL(jar.toUri().toURL());
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            File file = new File(entry);
            if (REPLACED.stream().noneMatch(file.getName()::startsWith)) {
                addURL(file.toURI().toURL());
            }
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        // A native library belongs to one class loader, and other tests of this JVM use it.
        return name.startsWith("org.rocksdb.")
                ? Class.forName(name, false, IsolatedLoader.class.getClassLoader())
                : super.findClass(name);
    }

    @Override
    public Enumeration<URL> findResources(String name) throws IOException {
        return name.startsWith("META-INF/services/") ? Collections.emptyEnumeration() : super.findResources(name);
    }
}
