package io.streamwright.testing.oracle;

import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.testing.TestRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.serialization.Serdes;

/** The producers and the results of {@link Accounts} and a {@link Catalog}, whose inputs a {@link Neighbour} reads too. */
final class Shop {
    private static final SavedStore<String, Long> EDITED =
            new SavedStore<>(Accounts.EDITED, Serdes.String(), Serdes.Long());
    private static final long EDITED_AMOUNT = 1_000;

    private final Accounts accounts;
    private final Catalog catalog = new Catalog();
    private final Neighbour neighbour;
    private final boolean keepsBooks;
    private final boolean hasBugs;

    /** By key, the amounts that edits have added. */
    private Map<String, Long> edits = new HashMap<>();

    /** Creates the inputs, and gives the application its ACLs. */
    Shop(Choices choices, SimulatedApp app, Accounts accounts, int partitions) {
        this.accounts = accounts;
        Dice dice = choices.dice("application");
        keepsBooks = !choices.has(Feature.ACLS) || !dice.oneIn(6);
        hasBugs = keepsBooks && choices.has(Feature.SKIPS);
        if (choices.has(Feature.ACLS)) {
            RestrictedLog user = dice.oneIn(3) ? new RestrictedLog() : RestrictedLog.withUsualAcls(app.id());
            user.without(topic -> !keepsBooks && topic.contains("-streamwright-"));
            app.runAs(Users.onCluster(choices, dice.oneIn(3) ? user.without(any -> true, AclOperation.DELETE) : user));
        }
        List.of(Accounts.INPUT, Accounts.MID, Catalog.PRICES, Catalog.ORDERS)
                .forEach(topic -> app.createTopic(topic, partitions));
        neighbour = new Neighbour(app);
        setFixed(dice.oneIn(3));
    }

    /** Returns whether the application may use its deployment topic and ledger, without which no replay could be exact. */
    boolean keepsBooks() {
        return keepsBooks;
    }

    boolean hasBugs() {
        return hasBugs;
    }

    void setFixed(boolean fixed) {
        accounts.setFixed(fixed || !hasBugs);
    }

    void trade(Dice dice) {
        neighbour.produce(accounts.pay(() -> dice.between(1, 20)));
        neighbour.produce(catalog.change(dice));
    }

    void touchEachRow() {
        neighbour.produce(accounts.pay(() -> 7));
        neighbour.produce(catalog.orderAll());
    }

    void edit(Savepoint savepoint, SavepointEdit edit) {
        if (savepoint.storeNames().contains(EDITED.name())) {
            savepoint.forEach(EDITED, row -> edits.merge(row.key(), EDITED_AMOUNT, Long::sum));
            edit.transform(EDITED, Serdes.Long(), row -> row.value() + EDITED_AMOUNT);
        }
    }

    Runnable backUp() {
        Map<String, Long> saved = Map.copyOf(edits);
        return () -> edits = new HashMap<>(saved);
    }

    void checkEnd(List<TestRecord<String, Long>> results) {
        neighbour.check(accounts, catalog);
        catalog.check(results);
        accounts.check(results, edits);
    }
}
