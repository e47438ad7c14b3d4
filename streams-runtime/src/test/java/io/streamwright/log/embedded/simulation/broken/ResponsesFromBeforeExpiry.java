package io.streamwright.log.embedded.simulation.broken;

import io.streamwright.log.embedded.simulation.cluster.Protocol;

/**
 * A participant trusts a response that it was added to the transaction, although producers have expired since the
 * request. Only a scripted scenario finds this: random runs do not time out and expire a transaction while a response
 * is in flight.
 */
public final class ResponsesFromBeforeExpiry extends Protocol {
    @Override
    protected boolean dropsResponsesFromBeforeExpiry() {
        return false;
    }
}
