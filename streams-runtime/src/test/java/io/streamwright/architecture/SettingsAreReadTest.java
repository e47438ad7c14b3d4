package io.streamwright.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.streamwright.StreamsConfig;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.Test;

/**
 * Finds settings that are accepted but read by nothing. A setting counts as read if main code names it outside its
 * definition; in a method of {@code StreamsConfig}, only if other main code calls that method.
 */
final class SettingsAreReadTest {

    private static final String READ_BY_LIST_SERDE = "Kafka's ListSerde reads it from the settings that it is given";

    /** The settings that this library does not read, each with the reason. */
    private static final Map<String, String> UNREAD = Map.of(
            "default.list.key.serde.type",
            READ_BY_LIST_SERDE,
            "default.list.key.serde.inner",
            READ_BY_LIST_SERDE,
            "default.list.value.serde.type",
            READ_BY_LIST_SERDE,
            "default.list.value.serde.inner",
            READ_BY_LIST_SERDE,
            "built.in.metrics.version",
            "it has only one valid value",
            "enable.transactional.statestores",
            "stores always take part in transactions",
            "topology.description.push.enabled",
            "it belongs to a group protocol that is not used");

    /** These files list settings without reading them. */
    private static final Set<String> LISTS = Set.of("IgnoredSettings.java", "OlderNames.java");

    @Test
    void everySetting_isReadOrListedWithAReason() throws IllegalAccessException {
        Set<String> unread = new HashSet<>(StreamsConfig.configDef().names());
        Set<String> mentioned = mentioned();
        unread.removeAll(mentioned);
        for (Field constant : StreamsConfig.class.getFields()) {
            if (Modifier.isStatic(constant.getModifiers()) && mentioned.contains(constant.getName())) {
                unread.remove(String.valueOf(constant.get(null)));
            }
        }
        // These reach Kafka's clients, which read them.
        unread.removeAll(AdminClientConfig.configNames());
        unread.removeAll(ConsumerConfig.configNames());
        unread.removeAll(ProducerConfig.configNames());

        assertThat(unread).containsExactlyInAnyOrderElementsOf(UNREAD.keySet());
    }

    private static Set<String> mentioned() {
        Set<String> names = new HashSet<>();
        Map<String, Set<String>> indirect = new HashMap<>();
        SourceTree.main()
                .filter(file -> !file.isIn("examples")
                        && !file.isIn("streams-runtime/harness")
                        && !file.isIn("streams-runtime/benchmarks"))
                .filter(file -> !LISTS.contains(file.path().getFileName().toString()))
                .forEach(file ->
                        new Mentions(indirect, file.path().endsWith("StreamsConfig.java")).scan(file.unit(), names));
        int before;
        do {
            before = names.size();
            indirect.forEach((member, inside) -> names.addAll(names.contains(member) ? inside : Set.of()));
        } while (names.size() > before);
        return names;
    }

    /** Collects identifiers and string literals, except those in imports and in definitions of settings. */
    private static final class Mentions extends TreeScanner<Void, Set<String>> {
        /** By constant or getter, the mentions in it, which count only if it is mentioned itself. */
        private final Map<String, Set<String>> indirect;

        private final boolean hasGetters;

        Mentions(Map<String, Set<String>> indirect, boolean hasGetters) {
            this.indirect = indirect;
            this.hasGetters = hasGetters;
        }

        @Override
        public Void visitImport(ImportTree tree, Set<String> names) {
            return null;
        }

        @Override
        public Void visitVariable(VariableTree tree, Set<String> names) {
            String name = tree.getName().toString();
            if (name.matches("[A-Z_0-9]+") && String.valueOf(tree.getType()).equals("String")) {
                return super.visitVariable(tree, indirect.computeIfAbsent(name, any -> new HashSet<>()));
            }
            boolean definesSettings = String.valueOf(tree.getType()).matches("Setting|List<Setting>");
            return definesSettings ? null : super.visitVariable(tree, names);
        }

        @Override
        public Void visitMethod(MethodTree tree, Set<String> names) {
            return super.visitMethod(
                    tree,
                    !hasGetters || tree.getReturnType() == null
                            ? names
                            : indirect.computeIfAbsent(tree.getName().toString(), any -> new HashSet<>()));
        }

        @Override
        public Void visitIdentifier(IdentifierTree tree, Set<String> names) {
            names.add(tree.getName().toString());
            return null;
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree tree, Set<String> names) {
            names.add(tree.getIdentifier().toString());
            return super.visitMemberSelect(tree, names);
        }

        @Override
        public Void visitMemberReference(MemberReferenceTree tree, Set<String> names) {
            names.add(tree.getName().toString());
            return super.visitMemberReference(tree, names);
        }

        @Override
        public Void visitLiteral(LiteralTree tree, Set<String> names) {
            names.add(String.valueOf(tree.getValue()));
            return null;
        }
    }
}
