/** Exactly-once sinks for SQL databases. */
module io.streamwright.jdbc {
    requires transitive io.streamwright;
    requires transitive java.sql;
    requires com.google.common;
    requires org.slf4j;
    requires static org.jspecify;

    exports io.streamwright.jdbc;
}
