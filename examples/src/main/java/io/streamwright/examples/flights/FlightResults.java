package io.streamwright.examples.flights;

import io.streamwright.examples.Topics;
import io.streamwright.examples.flights.Delays.Compared;
import io.streamwright.log.LogClient;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serdes;

/** The results of the flights example: delays per airport, and per airport and day. */
record FlightResults(Map<String, Delays> usual, Map<AirportDay, Compared> days) {
    private static final long DAY_MS = FlightsTopology.DAY.toMillis();

    FlightResults {
        usual = Map.copyOf(usual);
        days = Map.copyOf(days);
    }

    /** Reads the application's committed output. */
    static FlightResults read(LogClient log) {
        Map<AirportDay, Compared> days = new HashMap<>();
        Topics.lastValues(log, FlightsTopology.COMPARED, FlightsTopology.AIRPORT_AND_DAY, Compared.serde())
                .forEach((key, compared) ->
                        days.put(new AirportDay(key.key(), key.window().start()), compared));
        return new FlightResults(Topics.lastValues(log, FlightsTopology.USUAL, Serdes.String(), Delays.serde()), days);
    }

    /** Computes the expected results directly from the input topic. */
    static FlightResults expected(LogClient log) {
        Map<String, Delays> usual = new HashMap<>();
        Map<AirportDay, Delays> days = new TreeMap<>();
        Topics.forEach(log, FlightsTopology.LINES, Serdes.String(), Serdes.String(), record -> {
            Flight flight = Flight.parse(record.value());
            AirportDay day = new AirportDay(flight.origin(), flight.departureMs() - flight.departureMs() % DAY_MS);
            usual.put(
                    flight.origin(),
                    usual.getOrDefault(flight.origin(), Delays.NONE).plus(flight));
            days.put(day, days.getOrDefault(day, Delays.NONE).plus(flight));
        });
        Map<AirportDay, Compared> compared = new HashMap<>();
        days.forEach((day, delays) ->
                compared.put(day, new Compared(delays, usual.getOrDefault(day.airport(), Delays.NONE))));
        return new FlightResults(usual, compared);
    }

    long flights() {
        return usual.values().stream().mapToLong(Delays::flights).sum();
    }

    /** An airport and the day that begins at {@code startMs}. */
    record AirportDay(String airport, long startMs) implements Comparable<AirportDay> {
        @Override
        public int compareTo(AirportDay other) {
            int byAirport = airport.compareTo(other.airport);
            return byAirport != 0 ? byAirport : Long.compare(startMs, other.startMs);
        }
    }
}
