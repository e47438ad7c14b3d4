package io.streamwright.harness.chaos;

import static java.util.Objects.requireNonNull;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.examples.ledger.LedgerTopology;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;

/** An instance of the ledger with further rows for each account, which makes its state large without millions of payments. */
public final class PaddedLedger {
    private static final String STORE = "padding";

    private PaddedLedger() {}

    /** The arguments are the number of further rows for each account, and settings as name=value. */
    public static void main(String[] arguments) {
        int rows = Integer.parseInt(arguments[0]);
        Map<String, String> settings = Stream.of(arguments)
                .skip(1)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        Topology topology = LedgerTopology.topology(null, 0)
                .addProcessor("pad", () -> new Padding(rows), LedgerTopology.CREDITS_SOURCE)
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.persistentKeyValueStore(STORE), Serdes.Long(), Serdes.Integer()),
                        "pad");
        new StreamsApp(topology, new StreamsConfig(settings)).runUntilShutdown();
    }

    private static final class Padding extends ContextualProcessor<Integer, Object, Void, Void> {
        private final long rows;

        Padding(long rows) {
            this.rows = rows;
        }

        @Override
        public void process(Record<Integer, Object> credit) {
            KeyValueStore<Long, Integer> store = context().getStateStore(STORE);
            int account = requireNonNull(credit.key());
            if (store.get(account * rows) == null) {
                for (long row = 0; row < rows; row++) {
                    store.put(account * rows + row, account);
                }
            }
        }
    }
}
