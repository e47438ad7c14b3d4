package io.streamwright.jdbc;

import java.util.Optional;

/** The unquoted name of a table; without a schema, in the connection's default one. */
record TableName(Optional<String> schema, String table) {
    TableName {
        schema.ifPresent(name -> Dialect.checkIdentifier("schema", name));
        Dialect.checkIdentifier("table", table);
    }

    String quoted(Dialect dialect) {
        return schema.map(name -> dialect.quote(name) + ".").orElse("") + dialect.quote(table);
    }

    @Override
    public String toString() {
        return schema.map(name -> name + ".").orElse("") + table;
    }
}
