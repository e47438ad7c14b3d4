package io.streamwright.harness.chaos;

import io.streamwright.examples.Console;
import io.streamwright.examples.InspectOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * The inspectors of the ledger processes. A restarted ledger gets the same port, so that an open page reconnects.
 *
 * @param ports by ledger; empty if the inspectors are off
 */
record LedgerInspectors(List<Integer> ports, boolean showsData) {
    /** Takes consecutive ports from the given one, or else free ones. */
    static LedgerInspectors of(InspectOptions options, int ledgers) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (options.isOn() && ports.size() < ledgers) {
            int port = options.port().isPresent() ? options.port().get() + ports.size() : freePort();
            if (!ports.contains(port)) {
                ports.add(port);
            }
        }
        return new LedgerInspectors(List.copyOf(ports), options.showsData());
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    void printUrls(Console console) {
        for (int number = 0; number < ports.size(); number++) {
            console.printLine(
                    "inspector of ledger %d, while it runs: http://127.0.0.1:%d/", number + 1, ports.get(number));
        }
    }

    List<String> optionsOf(int number) {
        if (ports.isEmpty()) {
            return List.of();
        }
        String port = "--inspect-port=" + ports.get(number);
        return showsData ? List.of(port, "--inspect-data") : List.of(port);
    }
}
