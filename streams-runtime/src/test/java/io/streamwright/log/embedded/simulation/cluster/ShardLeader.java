package io.streamwright.log.embedded.simulation.cluster;

import java.util.List;

/**
 * A shard's leader. Holds the state machines in memory and writes their decisions. An outcome is revealed only when all
 * decisions up to it are durable.
 */
public final class ShardLeader {
    private final World world;
    private final Node node;
    private final ShardLog log;
    private final int epoch;
    private final Machines machines;
    private final Coordination coordination;
    private final Participation participation;
    private boolean active = true;

    ShardLeader(World world, Node node, ShardLog log, int epoch) {
        this.world = world;
        this.node = node;
        this.log = log;
        this.epoch = epoch;
        this.machines = log.claim(epoch);
        world.durable().checkRecovered(machines, log.shard());
        this.participation = new Participation(world, this);
        this.coordination = new Coordination(world, this);
    }

    void start() {
        world.trace(node.name(), () -> "leads shard " + shard() + " in epoch " + epoch);
        participation.start();
        if (shard() == Layout.COORDINATOR_SHARD) {
            coordination.start();
        }
    }

    int shard() {
        return log.shard();
    }

    int epoch() {
        return epoch;
    }

    Node node() {
        return node;
    }

    boolean isActive() {
        return active;
    }

    /** Returns whether the log has a newer leader, so that this one's decisions are neither written nor revealed. */
    boolean isFenced() {
        return log.isReplaced(this);
    }

    Machines machines() {
        return machines;
    }

    Coordination coordination() {
        return coordination;
    }

    Participation participation() {
        return participation;
    }

    /**
     * Appends records that have already been applied.
     *
     * @param records empty for a barrier that only waits for earlier writes
     * @param whenDurable not called if leadership is lost first
     */
    void write(List<StoredRecord> records, Runnable whenDurable) {
        log.write(this, records, () -> {
            if (active) {
                whenDurable.run();
            }
        });
    }

    boolean isAllDurable() {
        return log.isIdle();
    }

    /** Does something later, and again and again, as long as it leads. */
    void every(int firstMs, int lastMs, Runnable action) {
        world.time().after(world.time().between(firstMs, lastMs), () -> {
            if (active) {
                action.run();
                every(firstMs, lastMs, action);
            }
        });
    }

    /** Gives up leadership. */
    void stepDown(String reason) {
        if (active) {
            world.trace(node.name(), () -> "leads shard " + shard() + " no more: " + reason);
            active = false;
            log.lose(this);
            node.leadNoMore(this);
            world.directory().steppedDown(this);
        }
    }

    /** Its node has died. */
    void crash() {
        active = false;
        log.lose(this);
    }
}
