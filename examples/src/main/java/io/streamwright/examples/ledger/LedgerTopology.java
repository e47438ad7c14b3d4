package io.streamwright.examples.ledger;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.state.Stores;
import java.util.List;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/**
 * The ledger topology. A payment takes two steps, since payer and payee may be in different partitions.
 *
 * <p>The payer's task accepts the payment, debits the payer and emits a credit keyed by payee, all in one transaction.
 * The payee's task then applies the credit exactly once. Between the two steps, the money is in transit on the credits
 * topic.
 */
public final class LedgerTopology {
    static final String APPLICATION_ID = "ledger";
    /** Payment requests, keyed by payer. */
    public static final String PAYMENTS = "payments";
    /** Accepted payments, keyed by payer. */
    static final String ACCEPTED = "accepted";
    /** Payments rejected for insufficient funds, keyed by payer. */
    static final String REJECTED = "rejected";
    /** Accepted payments, keyed by payee. */
    public static final String CREDITS = "credits";

    /** The name of the node that reads {@link #CREDITS}. */
    public static final String CREDITS_SOURCE = "credited";

    public static final List<String> TOPICS = List.of(PAYMENTS, ACCEPTED, REJECTED, CREDITS);

    /** The store of balances in cents, keyed and partitioned by account number. */
    static final String BALANCES = "balances";

    static final String BALANCES_CHANGELOG = APPLICATION_ID + "-" + BALANCES + "-changelog";

    private LedgerTopology() {}

    public static Topology topology(@Nullable LedgerDatabase database, int failingPercent) {
        return addTo(new StreamsBuilder(), database, failingPercent);
    }

    static Topology addTo(StreamsBuilder builder, @Nullable LedgerDatabase database, int failingPercent) {
        if (database != null) {
            database.addTo(builder);
        }
        var account = new IntegerDeserializer();
        var accountOut = new IntegerSerializer();
        return builder.build()
                .addSource("requested", account, new PaymentDeserializer(), PAYMENTS)
                .addProcessor("debit", () -> new Debit(failingPercent), "requested")
                .addSource(CREDITS_SOURCE, account, new PaymentDeserializer(), CREDITS)
                .addProcessor("credit", Credit::new, CREDITS_SOURCE)
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.persistentKeyValueStore(BALANCES), Serdes.Integer(), Serdes.Long()),
                        "debit",
                        "credit")
                .addSink(ACCEPTED, ACCEPTED, accountOut, new PaymentSerializer(), "debit")
                .addSink(REJECTED, REJECTED, accountOut, new PaymentSerializer(), "debit")
                .addSink(CREDITS, CREDITS, accountOut, new PaymentSerializer(), "debit");
    }
}
