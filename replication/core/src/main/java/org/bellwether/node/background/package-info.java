/// Runs slow work on other threads, so that the event loop keeps sending heartbeats.
@NullMarked
package org.bellwether.node.background;

import org.jspecify.annotations.NullMarked;
