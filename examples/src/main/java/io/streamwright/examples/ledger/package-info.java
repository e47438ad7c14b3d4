/**
 * Exactly-once payments between accounts: the topology, a payment generator and an audit. The main thread produces
 * payments while the application's workers process them.
 */
@NullMarked
package io.streamwright.examples.ledger;

import org.jspecify.annotations.NullMarked;
