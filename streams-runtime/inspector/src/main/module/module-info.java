/**
 * The inspector. Applications do not require it: the runtime finds it on the module path. It is open because Jackson
 * reads its records and the class loader serves its page.
 */
open module io.streamwright.inspector {
    requires io.streamwright.runtime;
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires com.google.common;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;
    requires java.net.http;
    requires jdk.httpserver;
    requires org.eclipse.elk.alg.layered;
    requires org.eclipse.elk.core;
    requires org.eclipse.elk.graph;
    requires org.slf4j;
    requires static org.jspecify;

    // The Eclipse Modeling Framework is an automatic module and cannot declare this.
    requires java.xml;

    provides io.streamwright.runtime.inspection.Inspector.Provider with
            io.streamwright.inspector.HttpInspectorProvider;
}
