package io.streamwright.dsl.operator;

import io.streamwright.processor.StateStore;

/**
 * An update on its way to the operator that forwards it. The record that carries it has the timestamp of the update's cause.
 *
 * @param update what was written
 * @param store keeps the table
 */
public record HandedOver<K, V>(RowUpdate<K, V> update, StateStore store) {}
