package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.client.EngineLog;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A fault that never fires does not go unnoticed. */
final class UnfiredFaultsTest {
    static Stream<Arguments> mistakes() {
        return Stream.of(
                mistake(
                        log -> log.at(LogCall.COMMIT).ofWriter("shop-0-0"),
                        "COMMIT of writer shop-0-0",
                        "writers [shop-0_0]"),
                mistake(log -> log.at(LogCall.APPEND).ofTopic("uot"), "APPEND on topic uot", "topics [out]"),
                mistake(log -> log.at(LogCall.APPEND).withRecord(any -> false), "a certain record", "topics [out]"),
                mistake(log -> log.at(LogCall.ABORT), "ABORT", "no ABORT, only [BEGIN"),
                mistake(log -> log.at(LogCall.COMMIT).skip(5), "COMMIT", "skip(5) let 1 pass"));
    }

    private static Arguments mistake(Function<FaultyLog, FaultBuilder> selection, String fault, String seen) {
        return arguments(selection, fault + " never fired", seen);
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("mistakes")
    void noCallMatches_assertionAndWarningNameTheCallsThatWereMade(
            Function<FaultyLog, FaultBuilder> selection, String name, String seen) {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String())).to("out");
        var settings = new Properties();
        settings.setProperty("application.id", "shop");
        var driver = new TopologyTestDriver(builder.build(), settings);
        Fault fault = selection.apply(driver.faults()).fail(TimeoutException::new);

        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("ann", "book");

        assertThat(Warnings.of(FaultyLog.class, driver::close))
                .singleElement()
                .asString()
                .contains(name, seen);
        assertThatThrownBy(fault::assertFired)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(name, seen);
        assertThatThrownBy(() -> fault.awaitFired(Duration.ZERO)).hasMessageContaining(seen);
    }

    @Test
    void lastClientCloses_warnsOnceOfEachUnfiredFault_evenIfCleared() {
        try (var setup = new FaultyLogSetup()) {
            EngineLog second = setup.faults.open(setup.address, Map.of());
            setup.faults.at(LogCall.ABORT).fail(TimeoutException::new);
            setup.faults.clear();
            Fault atLastClose = setup.faults.at(LogCall.CLOSE_LOG).skip(1).watch();

            assertThat(Warnings.of(FaultyLog.class, second::close)).isEmpty();
            assertThat(Warnings.of(FaultyLog.class, setup.log::close))
                    .singleElement()
                    .asString()
                    .contains("ABORT never fired", "no call at all");
            assertThat(Warnings.of(FaultyLog.class, setup.log::close)).isEmpty();
            atLastClose.assertFired();
        }
    }
}
