package io.streamwright.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells a mirrored table from earlier ones of its name.
 *
 * <p><b>Rule:</b> a table is new if it is empty and the catalog describes it differently than at its last check. A table
 * that has rows was altered, copied or renamed, and continues the former one.
 *
 * <p>The last check is a row of {@link Positions}, so it needs no further table or grant. Its topic is {@code table}, a
 * space and the name, and its partition is -1. The offset holds the id, and the lineage the stamp. The epoch rises when a
 * check finds the table changed or empty.
 *
 * @param id empty if the table had rows at its first check
 * @param stamp a hash of {@link Dialect#describe}
 */
record TableIdentity(TableName name, OptionalLong id, String stamp) {
    private static final int PARTITION = -1;

    /** Notes that a table is missing, because the catalog may describe its successor in the same way. */
    static void noteMissing(Transactions transactions, TableName name) throws SQLException {
        transactions.commit(session -> session.update(
                "UPDATE " + Positions.TABLE + " SET lineage = NULL WHERE " + Positions.OF_PARTITION,
                key(name),
                PARTITION));
    }

    static TableIdentity check(Transactions transactions, TableName name) throws SQLException {
        Optional<TableIdentity> unchanged = transactions.rollBack(session -> {
            String stamp = stamp(session, name);
            return isEmpty(session, name)
                    ? Optional.empty()
                    : lastCheck(session, name).map(Check::table).filter(last -> last.stamp.equals(stamp));
        });
        return unchanged.isPresent() ? unchanged.get() : transactions.commit(session -> revise(session, name));
    }

    private static TableIdentity revise(Session session, TableName name) throws SQLException {
        session.update(Positions.claimSql(session.dialect()), key(name), PARTITION);
        TableIdentity last = lastCheck(session, name).orElseThrow().table();
        session.dialect().mark(session, name);
        String stamp = stamp(session, name);
        OptionalLong id = !last.stamp.equals(stamp) && isEmpty(session, name)
                ? OptionalLong.of(session.query("SELECT " + session.dialect().randomLong(), row -> row.getLong(1))
                        .get(0))
                : last.id;
        session.update(
                "UPDATE " + Positions.TABLE + " SET next_offset = ?, lineage = ? WHERE " + Positions.OF_PARTITION,
                id.isPresent() ? id.getAsLong() : null,
                stamp,
                key(name),
                PARTITION);
        return new TableIdentity(name, id, stamp);
    }

    /** Returns a number that changes with the id and the epoch; empty if the table must be checked again. */
    OptionalLong revision(Session session) throws SQLException {
        Optional<Check> last = lastCheck(session, name);
        return last.isPresent() && last.get().table().equals(this) && stamp.equals(stamp(session, name))
                ? OptionalLong.of(id.orElse(0) + last.get().epoch())
                : OptionalLong.empty();
    }

    /** Naming the table locks it against being replaced during the transaction. */
    private static Optional<Check> lastCheck(Session session, TableName name) throws SQLException {
        return session
                .query(
                        "SELECT epoch, next_offset, COALESCE(lineage, ''), (SELECT 1 FROM "
                                + name.quoted(session.dialect()) + " WHERE 1 = 0) FROM " + Positions.TABLE + " WHERE "
                                + Positions.OF_PARTITION,
                        row -> {
                            OptionalLong id =
                                    row.getObject(2) == null ? OptionalLong.empty() : OptionalLong.of(row.getLong(2));
                            return new Check(new TableIdentity(name, id, row.getString(3)), row.getLong(1));
                        },
                        key(name),
                        PARTITION)
                .stream()
                .findFirst();
    }

    private static boolean isEmpty(Session session, TableName name) throws SQLException {
        return session.query("SELECT 1 FROM " + name.quoted(session.dialect()) + " LIMIT 1", row -> 1)
                .isEmpty();
    }

    private static String stamp(Session session, TableName name) throws SQLException {
        return Hashing.farmHashFingerprint64()
                .hashString(String.join(",", session.dialect().describe(session, name)), UTF_8)
                .toString();
    }

    private static String key(TableName name) {
        return "table " + name;
    }

    private record Check(TableIdentity table, long epoch) {}
}
