package io.streamwright.state;

/** Marks a supplier of stores with headers (KIP-1271). A DSL operator that is given one uses the headers format. */
public interface HeadersBytesStoreSupplier {}
