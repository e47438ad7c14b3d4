package io.streamwright.architecture;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.Test;

/** Keeps {@code api.txt} equal to the declarations of the public packages, so that each change of the API shows in a diff. */
final class PublicApiTest {
    private static final Path LIST =
            SourceTree.root().resolve("streams-runtime/src/test/resources/io/streamwright/architecture/api.txt");
    private static final Set<Modifier> SHOWN = Set.of(
            Modifier.PROTECTED, Modifier.ABSTRACT, Modifier.DEFAULT, Modifier.STATIC, Modifier.SEALED, Modifier.FINAL);

    /** By each type's name, its own line and those of its members. */
    private final Map<String, List<String>> types = new TreeMap<>();

    @Test
    void list_hasTheDeclaredTypesAndMembers() throws IOException {
        Set<String> packages = SourceTree.main()
                .filter(file -> file.isPackageInfo() && file.text().contains("Public API: "))
                .map(SourceFile::packageName)
                .collect(toSet());
        SourceTree.main().filter(file -> packages.contains(file.packageName())).forEach(file -> {
            for (Tree declaration : file.unit().getTypeDecls()) {
                if (declaration instanceof ClassTree type && isVisible(type.getModifiers(), false)) {
                    add(file.packageName(), type);
                }
            }
        });
        String declared = types.values().stream().flatMap(List::stream).collect(joining("\n", "", "\n"));
        if (Boolean.getBoolean("api.update")) {
            Files.writeString(LIST, declared);
        }

        assertThat(LIST)
                .as("if the API is meant to change, run .ci/test PublicApiTest -Dapi.update=true")
                .hasContent(declared);
    }

    private void add(String owner, ClassTree type) {
        String name = owner + "." + type.getSimpleName();
        boolean isInterface = type.getKind() == Tree.Kind.INTERFACE;
        List<VariableTree> components = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (Tree member : type.getMembers()) {
            switch (member) {
                case ClassTree nested when isVisible(nested.getModifiers(), isInterface) -> add(name, nested);
                case MethodTree method
                when isVisible(method.getModifiers(), isInterface) -> members.add(lineOf(method));
                case VariableTree field
                when isVisible(field.getModifiers(), isInterface) ->
                    members.add(field.getName() + ": " + field.getType() + shown(field.getModifiers()));
                case VariableTree field
                when type.getKind() == Tree.Kind.RECORD
                        && !field.getModifiers().getFlags().contains(Modifier.STATIC) -> components.add(field);
                default -> {}
            }
        }
        String header = name
                + listed("<", type.getTypeParameters(), ">")
                + listed(
                        "(",
                        components.stream()
                                .map(field -> field.getType() + " " + field.getName())
                                .toList(),
                        ")")
                + ":" + shown(type.getModifiers()) + " "
                + Ascii.toLowerCase(type.getKind().name())
                + listed(" extends ", Stream.ofNullable(type.getExtendsClause()).toList(), "")
                + listed(isInterface ? " extends " : " implements ", type.getImplementsClause(), "");
        types.put(
                name,
                Stream.concat(Stream.of(header), members.stream().sorted().map(line -> "  " + line))
                        .toList());
    }

    private static boolean isVisible(ModifiersTree modifiers, boolean isInInterface) {
        Set<Modifier> flags = modifiers.getFlags();
        return isInInterface
                ? !flags.contains(Modifier.PRIVATE)
                : flags.contains(Modifier.PUBLIC) || flags.contains(Modifier.PROTECTED);
    }

    private static String lineOf(MethodTree method) {
        return method.getName()
                + listed("<", method.getTypeParameters(), ">")
                + method.getParameters().stream()
                        .map(parameter -> parameter.getType().toString())
                        .collect(joining(", ", "(", ")"))
                + listed(": ", Stream.ofNullable(method.getReturnType()).toList(), "")
                + listed(" throws ", method.getThrows(), "")
                + shown(method.getModifiers());
    }

    private static String shown(ModifiersTree modifiers) {
        return modifiers.getFlags().stream()
                .filter(SHOWN::contains)
                .map(flag -> " " + flag)
                .collect(joining());
    }

    private static String listed(String prefix, List<?> items, String suffix) {
        return items.isEmpty() ? "" : items.stream().map(Object::toString).collect(joining(", ", prefix, suffix));
    }
}
