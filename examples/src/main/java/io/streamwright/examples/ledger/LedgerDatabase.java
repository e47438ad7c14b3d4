package io.streamwright.examples.ledger;

import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.jdbc.Database;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Repartitioned;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Keeps the balances a second time, in an SQL table. Each accepted payment adds to one row and subtracts from another, so
 * a write that is lost or repeated shows in the audit.
 */
final class LedgerDatabase implements AutoCloseable {
    static final Consumed<Integer, Payment> PAYMENTS =
            Consumed.with(Serdes.Integer(), Serdes.serdeFrom(new PaymentSerializer(), new PaymentDeserializer()));

    private static final long CONNECTION_TIMEOUT_MS = 5_000;

    private final HikariDataSource pool = new HikariDataSource();
    private final String upsert;

    private LedgerDatabase(String url) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(4);
        pool.setConnectionTimeout(CONNECTION_TIMEOUT_MS);
        upsert = "INSERT INTO ledger_accounts (account, balance, postings) VALUES (?, ?, 1) "
                + (url.startsWith("jdbc:mariadb:") ? "ON DUPLICATE KEY UPDATE" : "ON CONFLICT (account) DO UPDATE SET")
                + " balance = ledger_accounts.balance + ?, postings = ledger_accounts.postings + 1";
    }

    /** Connects, and creates the table if it is missing. */
    static LedgerDatabase open(String url) {
        if (!url.matches("jdbc:(sqlite:[^:]|postgresql:|mariadb:).*")) {
            throw new UsageException(
                    "--database needs a URL such as jdbc:sqlite:ledger.db, jdbc:postgresql://HOST/NAME?user=..."
                            + " or jdbc:mariadb://HOST/NAME?user=...");
        }
        var database = new LedgerDatabase(url);
        try (Connection connection = database.pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS ledger_accounts"
                    + " (account INTEGER PRIMARY KEY, balance BIGINT NOT NULL, postings BIGINT NOT NULL)");
            return database;
        } catch (SQLException | RuntimeException e) {
            database.close();
            // A driver may quote the URL, with its password.
            throw new UsageException("cannot create the table ledger_accounts in --database: "
                    + String.valueOf(e.getMessage()).replaceFirst("(?s)jdbc:.*", "..."));
        }
    }

    void addTo(StreamsBuilder builder) {
        builder.stream(LedgerTopology.ACCEPTED, PAYMENTS)
                .flatMap((_, payment) -> List.of(
                        KeyValue.pair(payment.payer(), -payment.cents()),
                        KeyValue.pair(payment.payee(), payment.cents())))
                .writeTo(
                        "accounts",
                        Database.of(pool).statement(upsert, (row, account, cents) -> {
                            row.setInt(1, account);
                            row.setLong(2, cents);
                            row.setLong(3, cents);
                        }),
                        Repartitioned.with(Serdes.Integer(), Serdes.Long()));
    }

    Map<Integer, Account> accounts() {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT account, balance, postings FROM ledger_accounts")) {
            Map<Integer, Account> all = new HashMap<>();
            while (rows.next()) {
                all.put(rows.getInt(1), new Account(rows.getLong(2), rows.getLong(3)));
            }
            return all;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot read the table ledger_accounts", e);
        }
    }

    @Override
    public void close() {
        pool.close();
    }

    record Account(long cents, long postings) {}
}
