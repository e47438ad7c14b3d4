package io.streamwright.log.embedded.simulation.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/** A network endpoint that may crash and restart. Messages to an earlier incarnation are lost. */
abstract class Endpoint {
    private final String name;
    private final Map<Integer, Integer> knownLeaders = new HashMap<>();
    private long life = 1;
    private boolean up = true;

    Endpoint(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    boolean isUp() {
        return up;
    }

    long life() {
        return life;
    }

    boolean isAliveIn(long formerLife) {
        return up && life == formerLife;
    }

    void die() {
        up = false;
        life++;
        knownLeaders.clear();
    }

    void comeBack() {
        up = true;
    }

    /** Returns the cached leader of a shard, which may be stale; asks the directory if none is cached. */
    OptionalInt leaderOf(int shard, Directory directory) {
        Integer known = knownLeaders.get(shard);
        if (known != null) {
            return OptionalInt.of(known);
        }
        OptionalInt leader = directory.leaderOf(shard);
        leader.ifPresent(node -> knownLeaders.put(shard, node));
        return leader;
    }

    void forgetLeaderOf(int shard) {
        knownLeaders.remove(shard);
    }

    @Override
    public String toString() {
        return name;
    }
}
