/** Traces with OpenTelemetry. Applications do not require it: the runtime finds it on the module path. */
module io.streamwright.opentelemetry {
    requires io.streamwright;
    requires io.opentelemetry.api;
    requires io.opentelemetry.context;
    requires org.slf4j;
    requires static org.jspecify;

    provides io.streamwright.topology.Tracer.Provider with
            io.streamwright.opentelemetry.OpenTelemetryProvider;
}
