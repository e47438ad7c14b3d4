package io.streamwright.inspector;

import io.streamwright.runtime.inspection.Inspector;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The entry point through which the runtime finds the inspector. */
public final class HttpInspectorProvider implements Inspector.Provider {
    @Override
    public Inspector start(InetSocketAddress address, Inspector.Instance instance) throws IOException {
        return new HttpInspector(address, instance);
    }
}
