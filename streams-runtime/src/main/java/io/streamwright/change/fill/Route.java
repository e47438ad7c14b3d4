package io.streamwright.change.fill;

import com.google.common.hash.Hashing;
import io.streamwright.control.Fill;
import io.streamwright.topology.Flow;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.Tables;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Bytes;

/**
 * The nodes that the rows of a fill pass until they reach a store. From there on they are ordinary updates.
 *
 * <p>In a repartition topic, such a row has the header {@value #HEADER}. For each of its stores, that holds four bytes of the
 * fingerprint of the store's name, and a byte that is 1 if the store is {@linkplain Fill#quiet quiet}. So a row needs no
 * record of its fill, and a topology without its stores drops it.
 *
 * @param mutedBy by the node of each of its tables, the {@code toStream} nodes that have had those rows before
 * @param subscribesAnew whether one of its stores is that of a foreign-key join's subscriptions
 */
record Route(Header header, Set<String> nodes, Map<String, Set<String>> mutedBy, boolean subscribesAnew) {
    static final String HEADER = "streamwright.fill";

    private static final int STORE_BYTES = Integer.BYTES + 1;

    static Bytes encode(List<String> stores, Set<String> quiet) {
        ByteBuffer bytes = ByteBuffer.allocate(stores.size() * STORE_BYTES);
        stores.forEach(store -> bytes.putInt(fingerprint(store)).put((byte) (quiet.contains(store) ? 1 : 0)));
        return Bytes.wrap(bytes.array());
    }

    static Route decode(Bytes value, Tables tables, Flow flow) {
        Map<Integer, Boolean> isQuiet = new HashMap<>();
        for (ByteBuffer bytes = ByteBuffer.wrap(value.get()); bytes.remaining() >= STORE_BYTES; ) {
            isQuiet.put(bytes.getInt(), bytes.get() == 1);
        }
        Set<String> nodes = new HashSet<>();
        Map<String, Set<String>> mutedBy = new HashMap<>();
        boolean subscribesAnew = false;
        for (TableOperator table : tables.all()) {
            Boolean quiet =
                    table.store().map(store -> isQuiet.get(fingerprint(store))).orElse(null);
            if (quiet == null) {
                continue;
            }
            TableOperator end =
                    table.kind() == Kind.SUBSCRIPTIONS ? tables.behind(table).getFirst() : table;
            subscribesAnew |= table.kind() == Kind.SUBSCRIPTIONS;
            nodes.addAll(flow.to(Set.of(end.node())));
            mutedBy.put(end.node(), quiet ? streamsOf(end, tables) : Set.of());
        }
        return new Route(new RecordHeader(HEADER, value.get()), nodes, mutedBy, subscribesAnew);
    }

    private static Set<String> streamsOf(TableOperator table, Tables tables) {
        return tables
                .behind(
                        table,
                        next -> next.kind() == Kind.TRANSFORMATION
                                && next.store().isEmpty())
                .stream()
                .filter(next -> next.kind() == Kind.TO_STREAM)
                .map(TableOperator::node)
                .collect(Collectors.toSet());
    }

    private static int fingerprint(String store) {
        return Hashing.farmHashFingerprint64()
                .hashString(store, StandardCharsets.UTF_8)
                .asInt();
    }

    boolean isQuiet() {
        return !mutedBy.values().stream().allMatch(Set::isEmpty);
    }

    boolean endsAt(TableOperator table) {
        return table.store().isPresent() || mutedBy.containsKey(table.node());
    }
}
