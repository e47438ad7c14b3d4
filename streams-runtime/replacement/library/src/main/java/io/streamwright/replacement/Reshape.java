package io.streamwright.replacement;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.Consumer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The build step that gives a few types in the relocated jar the modifiers that Kafka Streams declares. Their sources
 * cannot have them: Streamwright's handlers are functional interfaces, and its other types are closed on purpose.
 */
public final class Reshape {
    private static final String ROOT = "org/apache/kafka/streams/";

    private static final List<String> HANDLERS = List.of(
            "errors/DeserializationExceptionHandler",
            "errors/ProcessingExceptionHandler",
            "errors/ProductionExceptionHandler");

    /** The other types that are sealed or final, or have final protected fields. */
    private static final List<String> CLOSED = List.of("kstream/Materialized", "kstream/Named");

    /** The types that refer to the enum {@code Topology.AutoOffsetReset}. */
    private static final List<String> USERS_OF_ENUM = List.of("Topology", "kstream/Consumed");

    private final FileSystem jar;

    private Reshape(FileSystem jar) {
        this.jar = jar;
    }

    /** Changes the jar at the given path in place. */
    public static void main(String[] arguments) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            new Reshape(jar).run();
        }
    }

    private void run() throws IOException {
        for (String handler : HANDLERS) {
            ClassNode legacy = read(handler + "$Legacy");
            change(handler, type -> adoptDefaults(type, legacy));
            change(handler + "$Response", Reshape::open);
            change(handler, type -> declareNested(type, handler + "$Response", 0, Opcodes.ACC_FINAL));
        }
        for (String name : CLOSED) {
            change(name, Reshape::open);
        }
        for (String name : USERS_OF_ENUM) {
            change(name, type -> declareNested(type, "Topology$AutoOffsetReset", Opcodes.ACC_ENUM, 0));
        }
    }

    /** Replaces the abstract methods of a handler with the default methods of its {@code Legacy} subtype. */
    private static void adoptDefaults(ClassNode handler, ClassNode legacy) {
        for (MethodNode method : legacy.methods) {
            handler.methods.removeIf(own -> own.name.equals(method.name) && own.desc.equals(method.desc));
            method.instructions.forEach(instruction -> {
                if (instruction instanceof MethodInsnNode call && call.owner.equals(legacy.name)) {
                    call.owner = handler.name;
                }
            });
            method.localVariables = null;
            handler.methods.add(method);
        }
        handler.visibleAnnotations.removeIf(annotation -> annotation.desc.equals("Ljava/lang/FunctionalInterface;"));
    }

    private static void open(ClassNode type) {
        type.access &= ~Opcodes.ACC_FINAL;
        type.permittedSubclasses = null;
        declareNested(type, type.name.substring(ROOT.length()), 0, Opcodes.ACC_FINAL);
        type.fields.stream()
                .filter(field -> (field.access & Opcodes.ACC_PROTECTED) != 0)
                .forEach(field -> field.access &= ~Opcodes.ACC_FINAL);
    }

    /** Changes the modifiers with which a class file lists a nested type. Compilers and reflection read those. */
    private static void declareNested(ClassNode type, String nested, int added, int removed) {
        type.innerClasses.stream()
                .filter(inner -> inner.name.equals(ROOT + nested))
                .forEach(inner -> inner.access = (inner.access | added) & ~removed);
    }

    private void change(String name, Consumer<ClassNode> change) throws IOException {
        ClassNode type = read(name);
        change.accept(type);
        var writer = new ClassWriter(0);
        type.accept(writer);
        FileTime reproducible = Files.getLastModifiedTime(file(name));
        Files.write(file(name), writer.toByteArray());
        Files.setLastModifiedTime(file(name), reproducible);
    }

    private ClassNode read(String name) throws IOException {
        var type = new ClassNode();
        new ClassReader(Files.readAllBytes(file(name))).accept(type, 0);
        return type;
    }

    private Path file(String name) {
        return jar.getPath(ROOT + name + ".class");
    }
}
