package org.bellwether.api;

/// A change of a key of any type and in any database, as Redis names it in keyspace notifications.
///
/// @param group the letter that enables the event in `notify-keyspace-events`, such as `h` for hashes
/// @param name  such as `hset`
/// @param at    the store's revision after the command
public record KeyEvent(int database, Bytes key, char group, String name, Revision at) {}
