package org.bellwether.machine.keyspace;

import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.Location;

/// What a command has found out about a key, and leaves for later commands of the same entry. It is
/// no part of the state, and must only make them faster.
///
/// @param row the key's row after that command; the note is valid for as long as it stays
public record KeyNote(Location key, Versioned row, Object content) {}
