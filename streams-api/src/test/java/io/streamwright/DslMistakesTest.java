package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.BranchedKStream;
import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.SessionWindowedKStream;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.UnlimitedWindows;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

final class DslMistakesTest {

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> stream = builder.stream("in");

    private void assertNamesTwoLines() {
        assertThatThrownBy(builder::build)
                .isInstanceOf(TopologyException.class)
                .hasMessageNotContaining("StreamsBuilder.build")
                .hasMessageMatching(
                        ".*first added by .*DslMistakesTest.java:(\\d+)\\); added again by .*DslMistakesTest.java:(?!\\1\\))\\d+\\)");
    }

    @Test
    void storesOfOneName_nameBothCalls() {
        stream.groupByKey().count(Materialized.as("same"));
        stream.toTable(Materialized.as("same"));
        assertNamesTwoLines();
    }

    @Test
    void groupingsOfOneName_nameBothCalls() {
        stream.groupBy((key, value) -> value, Grouped.as("same")).count();
        stream.groupBy((key, value) -> value, Grouped.as("same")).count();
        assertNamesTwoLines();
    }

    @Test
    void operatorsOfOneName_nameBothCalls() {
        stream.filter((key, value) -> true, Named.as("same"));
        stream.filter((key, value) -> true, Named.as("same"));
        assertNamesTwoLines();
    }

    @Test
    void streamAndTableOfOneTopic_nameBothCalls() {
        builder.table("in");
        assertNamesTwoLines();
    }

    @Test
    void streamAndGlobalTableOfOneTopic_nameBothCalls() {
        builder.globalTable("in");
        assertNamesTwoLines();
    }

    @Test
    void overlappingSubscriptions_nameBothCalls() {
        builder.stream(List.of("in", "other"));
        assertNamesTwoLines();
    }

    @Test
    void topicAndMatchingPattern_nameBothCalls() {
        builder.stream(Pattern.compile("i."));
        assertNamesTwoLines();
    }

    @Test
    void nullArgument_isNamed() {
        assertThatThrownBy(() -> stream.filter(null))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("predicate cannot be null");
    }

    @Test
    void nullArgumentsOfEveryOperator_areExplained() {
        var grouped = stream.groupByKey();
        KTable<String, String> table = builder.table("rows");
        Map<Class<?>, Object> receivers = Map.of(
                StreamsBuilder.class,
                builder,
                Topology.class,
                new Topology(),
                KStream.class,
                stream,
                KTable.class,
                table,
                KGroupedStream.class,
                grouped,
                KGroupedTable.class,
                table.groupBy(KeyValue::pair),
                BranchedKStream.class,
                stream.split(),
                TimeWindowedKStream.class,
                grouped.windowedBy(UnlimitedWindows.of()),
                SessionWindowedKStream.class,
                grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofSeconds(1))),
                CogroupedKStream.class,
                grouped.cogroup((key, value, sum) -> sum));
        List<String> unexplained = new ArrayList<>();

        receivers.forEach((type, receiver) -> {
            for (Method method : type.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && method.getParameterCount() > 0
                        && !Set.of("build", "settings", "blueprint").contains(method.getName())) {
                    Object[] arguments = Stream.of(method.getParameterTypes())
                            .map(parameter -> parameter == int.class ? (Object) 1 : null)
                            .toArray();
                    Throwable thrown =
                            catchThrowable(() -> ReflectionSupport.invokeMethod(method, receiver, arguments));
                    if (!(thrown instanceof NullPointerException)
                            || !thrown.toString().endsWith(" cannot be null")) {
                        unexplained.add(type.getSimpleName() + "." + method.getName() + ": " + thrown);
                    }
                }
            }
        });

        assertThat(unexplained).isEmpty();
    }
}
