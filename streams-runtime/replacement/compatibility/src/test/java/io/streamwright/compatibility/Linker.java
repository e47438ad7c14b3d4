package io.streamwright.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Resolves a jar's references to {@code org.apache.kafka.streams} without loading a class, so that a framework's other
 * dependencies are not needed. Not thread-safe.
 */
final class Linker implements AutoCloseable {
    private static final String STREAMS = "org/apache/kafka/streams/";

    private final Path jar;
    private final URLClassLoader classPath;
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
    private final Set<String> errors = new TreeSet<>();
    private int references;

    /** Links a jar against a library. */
    Linker(Path jar, List<Path> library) throws IOException {
        this.jar = jar;
        List<URL> urls = new ArrayList<>(List.of(jar.toUri().toURL()));
        for (Path entry : Jars.withDependencies(library)) {
            urls.add(entry.toUri().toURL());
        }
        classPath = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        for (String name : classNames(jar)) {
            link(find(name).orElseThrow());
        }
    }

    /** Returns the names of a jar's classes, with slashes. */
    static List<String> classNames(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return Collections.list(file.entries()).stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.endsWith(".class") && !name.startsWith("META-INF") && !name.contains("-info"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .toList();
        }
    }

    /** Returns what would throw a {@link LinkageError}. */
    Set<String> errors() {
        return errors;
    }

    /** Returns how many calls and field accesses were resolved. */
    int references() {
        return references;
    }

    private void link(ClassNode type) {
        type.accept(new ClassRemapper(new ClassNode(), new Remapper(Opcodes.ASM9) {
            @Override
            public String map(String name) {
                if (name.startsWith(STREAMS) && find(name).isEmpty()) {
                    errors.add(type.name + " needs the class " + name);
                }
                return name;
            }
        }));
        linkSupertypes(type);
        type.methods.forEach(method -> method.instructions.forEach(instruction -> link(type, instruction)));
    }

    private void linkSupertypes(ClassNode type) {
        for (ClassNode parent : parents(type).toList()) {
            if (has(parent.access, Opcodes.ACC_FINAL)
                    || !isVisible(type, parent, parent.access)
                    || (parent.permittedSubclasses != null && !parent.permittedSubclasses.contains(type.name))) {
                errors.add(type.name + " cannot extend " + parent.name);
            }
        }
        if (has(type.access, Opcodes.ACC_ABSTRACT)) {
            return;
        }
        Set<String> implemented = new HashSet<>();
        lineage(type)
                .forEach(owner -> owner.methods.stream()
                        .filter(method -> !has(method.access, Opcodes.ACC_ABSTRACT))
                        .forEach(method -> implemented.add(method.name + method.desc)));
        for (ClassNode owner :
                lineage(type).filter(owner -> owner.name.startsWith(STREAMS)).toList()) {
            for (MethodNode method : owner.methods) {
                if (has(method.access, Opcodes.ACC_ABSTRACT)
                        && !(implemented.contains(method.name + method.desc)
                                && isVisible(type, owner, method.access))) {
                    errors.add(type.name + " does not implement " + owner.name + "." + method.name + method.desc);
                }
            }
        }
    }

    private void link(ClassNode from, AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof MethodInsnNode call) {
            link(from, new Reference(call.owner, call.name + call.desc, opcode == Opcodes.INVOKESTATIC, call.itf));
        } else if (instruction instanceof FieldInsnNode field) {
            boolean isStatic = opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC;
            boolean isInterface = find(field.owner)
                    .filter(owner -> has(owner.access, Opcodes.ACC_INTERFACE))
                    .isPresent();
            link(from, new Reference(field.owner, field.name + field.desc, isStatic, isInterface));
        } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
            for (Object argument : lambda.bsmArgs) {
                if (argument instanceof Handle target) {
                    boolean isStatic = target.getTag() == Opcodes.H_INVOKESTATIC;
                    String member = target.getName() + target.getDesc();
                    link(from, new Reference(target.getOwner(), member, isStatic, target.isInterface()));
                }
            }
        }
    }

    private void link(ClassNode from, Reference reference) {
        Optional<ClassNode> found = find(reference.owner);
        if (found.isEmpty() || lineage(found.get()).noneMatch(type -> type.name.startsWith(STREAMS))) {
            return;
        }
        references++;
        ClassNode owner = found.get();
        Stream<ClassNode> candidates = reference.member.startsWith("<init>") ? Stream.of(owner) : lineage(owner);
        boolean resolves = candidates.anyMatch(declaring -> accessOf(declaring, reference.member)
                .anyMatch(access ->
                        has(access, Opcodes.ACC_STATIC) == reference.isStatic && isVisible(from, declaring, access)));
        if (!resolves
                || !isVisible(from, owner, owner.access)
                || has(owner.access, Opcodes.ACC_INTERFACE) != reference.isInterface) {
            errors.add(from.name + " cannot use " + reference.owner + "." + reference.member);
        }
    }

    private static Stream<Integer> accessOf(ClassNode type, String member) {
        return Stream.concat(
                type.methods.stream()
                        .filter(method -> member.equals(method.name + method.desc))
                        .map(method -> method.access),
                type.fields.stream()
                        .filter(field -> member.equals(field.name + field.desc))
                        .map(field -> field.access));
    }

    private boolean isVisible(ClassNode from, ClassNode declaring, int access) {
        if (has(access, Opcodes.ACC_PRIVATE)) {
            return nestOf(from).equals(nestOf(declaring));
        }
        return has(access, Opcodes.ACC_PUBLIC)
                || packageOf(from).equals(packageOf(declaring))
                || (has(access, Opcodes.ACC_PROTECTED) && lineage(from).anyMatch(declaring::equals));
    }

    private static String nestOf(ClassNode type) {
        return type.nestHostClass == null ? type.name : type.nestHostClass;
    }

    private static String packageOf(ClassNode type) {
        return type.name.substring(0, type.name.lastIndexOf('/') + 1);
    }

    private static boolean has(int access, int flag) {
        return (access & flag) != 0;
    }

    private Stream<ClassNode> lineage(ClassNode type) {
        return Stream.concat(Stream.of(type), parents(type).flatMap(this::lineage));
    }

    private Stream<ClassNode> parents(ClassNode type) {
        return Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                .flatMap(name -> find(name).stream());
    }

    private Optional<ClassNode> find(String name) {
        return classes.computeIfAbsent(name, this::read);
    }

    private Optional<ClassNode> read(String name) {
        try (InputStream bytes = classPath.getResourceAsStream(name + ".class")) {
            if (bytes == null) {
                return Optional.empty();
            }
            var type = new ClassNode();
            new ClassReader(bytes).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return Optional.of(type);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name + " for " + jar, e);
        }
    }

    @Override
    public void close() throws IOException {
        classPath.close();
    }

    private record Reference(String owner, String member, boolean isStatic, boolean isInterface) {}
}
