/** The DSL, Processor API and settings. Applications require {@code io.streamwright.runtime}, which includes this module. */
module io.streamwright {
    requires transitive kafka.clients;
    requires transitive rocksdbjni;
    requires com.google.common;
    requires org.slf4j;
    requires static com.fasterxml.jackson.databind;
    requires static org.jspecify;

    // kafka-clients is an automatic module and cannot declare these.
    requires com.github.luben.zstd_jni;
    requires java.management;
    requires static jdk.management;
    requires java.naming;
    requires java.security.jgss;
    requires java.security.sasl;
    requires jdk.unsupported;

    exports io.streamwright;
    exports io.streamwright.errors;
    exports io.streamwright.json;
    exports io.streamwright.kstream;
    exports io.streamwright.processor;
    exports io.streamwright.processor.api;
    exports io.streamwright.processor.assignment;
    exports io.streamwright.processor.assignment.assignors;
    exports io.streamwright.query;
    exports io.streamwright.sink;
    exports io.streamwright.state;
    exports io.streamwright.bytes to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator.async to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator.combine to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator.foreignkey to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator.regroup to
            io.streamwright.runtime;
    exports io.streamwright.dsl.operator.streamjoin to
            io.streamwright.runtime;
    exports io.streamwright.settings to
            io.streamwright.runtime;
    exports io.streamwright.state.composite to
            io.streamwright.runtime;
    exports io.streamwright.state.spec to
            io.streamwright.runtime;
    exports io.streamwright.topology to
            io.streamwright.inspector,
            io.streamwright.opentelemetry,
            io.streamwright.runtime;

    uses io.streamwright.state.spec.StoreProvider;
}
