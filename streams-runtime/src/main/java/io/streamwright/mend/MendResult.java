package io.streamwright.mend;

/**
 * What a mend has done.
 *
 * @param deletedKeys how many keys have got a tombstone from the command
 * @param keptWindows how many keys of a windowed table's output stay although the table has no row for them
 */
public record MendResult(long deletedKeys, long keptWindows) {}
