package io.streamwright.examples.ledger;

import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;

/**
 * Accepts a payment and debits the payer, or rejects it because the payer lacks the money.
 *
 * <p>Confined to the task's thread.
 */
final class Debit implements Processor<Integer, Payment, Integer, Payment> {
    @SuppressWarnings("NullAway.Init") // init() comes first
    private ProcessorContext<Integer, Payment> context;

    @SuppressWarnings("NullAway.Init") // init() comes first
    private Balances balances;

    private final int failingPercent;

    /** Takes the share of the payments that meet a deliberate bug, between their debit and their credit. */
    Debit(int failingPercent) {
        this.failingPercent = failingPercent;
    }

    @Override
    public void init(ProcessorContext<Integer, Payment> newContext) {
        context = newContext;
        balances = new Balances(newContext);
    }

    @Override
    public void process(Record<Integer, Payment> record) {
        Payment payment = record.value();
        boolean covered = payment.payer() == Payments.ISSUER || balances.of(payment.payer()) >= payment.cents();
        if (!covered) {
            context.forward(record, LedgerTopology.REJECTED);
            return;
        }
        balances.add(payment.payer(), -payment.cents());
        if (payment.id() % 100 < failingPercent && payment.payer() != Payments.ISSUER) {
            throw new IllegalStateException("payment " + payment.id() + " fails after its debit");
        }
        context.forward(record, LedgerTopology.ACCEPTED);
        context.forward(record.withKey(payment.payee()), LedgerTopology.CREDITS);
    }
}
