package io.streamwright.log.kafka;

import io.streamwright.log.client.GroupParticipant;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;

/**
 * Elects the active member of a consumer group that allows only one: the most recently active member, with ties going
 * to the smaller member id. The other members fail.
 *
 * <p>Member metadata is a format byte and the last generation in which the member was active, or -1. An assignment is a
 * format byte and 1 for active or 0 for rejected.
 *
 * <p>Confined to the thread that polls the group's consumer.
 */
final class ActiveMemberElection implements GroupParticipant {
    private static final byte FORMAT = 1;
    private static final byte ACTIVE = 1;
    private static final byte REFUSED = 0;
    private static final int INTRODUCTION_BYTES = 1 + Integer.BYTES;
    private static final int NO_GENERATION = -1;

    private final String groupId;
    private int lastGeneration = NO_GENERATION;

    ActiveMemberElection(String groupId) {
        this.groupId = groupId;
    }

    @Override
    public byte[] introduce() {
        return ByteBuffer.allocate(INTRODUCTION_BYTES)
                .put(FORMAT)
                .putInt(lastGeneration)
                .array();
    }

    @Override
    public Map<String, byte[]> lead(Map<String, byte[]> members) {
        String chosen = members.entrySet().stream()
                .max(Comparator.comparingInt((Map.Entry<String, byte[]> member) -> lastGeneration(member.getValue()))
                        .thenComparing(Map.Entry::getKey, Comparator.reverseOrder()))
                .orElseThrow()
                .getKey();
        Map<String, byte[]> parts = new HashMap<>();
        members.keySet()
                .forEach(member -> parts.put(member, new byte[] {FORMAT, member.equals(chosen) ? ACTIVE : REFUSED}));
        return parts;
    }

    private static int lastGeneration(byte[] introduction) {
        return introduction.length < INTRODUCTION_BYTES || introduction[0] != FORMAT
                ? NO_GENERATION
                : ByteBuffer.wrap(introduction).getInt(1);
    }

    /**
     * Records that the rebalance elected this member as the group's only active one.
     *
     * @param part this member's encoded assignment, which says whether it was elected
     * @throws GroupMaxSizeReachedException if another member was elected
     */
    @Override
    public void assigned(int generation, byte[] part) {
        if (part.length < 2 || part[0] != FORMAT || part[1] != ACTIVE) {
            throw new GroupMaxSizeReachedException("group " + groupId
                    + " allows one active member and already has one: close it first, or use another application id");
        }
        lastGeneration = generation;
    }

    @Override
    public Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments) {
        return Map.of();
    }

    @Override
    public boolean wantsRound() {
        return false;
    }

    @Override
    public boolean isUnableToWork() {
        return false;
    }

    @Override
    public void lost() {
        // The next rebalance shows whether another member has become active meanwhile.
    }

    @Override
    public boolean refused(RuntimeException cause) {
        return false; // commits are rejected too, and the committer handles that
    }

    @Override
    public void failed(RuntimeException cause) {
        // The caller finds out when its commits are rejected.
    }
}
