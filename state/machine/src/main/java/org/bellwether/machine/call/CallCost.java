package org.bellwether.machine.call;

/// How the work of a call depends on the stored data.
///
/// @param isBounded  whether it uses no more elements than it has arguments. Otherwise it may go
///                   through whole collections
/// @param multiplies whether its reply can be far larger than its keys, because it repeats elements
///                   or looks up other keys
public record CallCost(boolean isBounded, boolean multiplies, Growth growth) {}
