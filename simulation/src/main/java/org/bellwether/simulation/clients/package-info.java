/// The clients of a run. Each group sends one kind of requests, and checks their replies.
@NullMarked
package org.bellwether.simulation.clients;

import org.jspecify.annotations.NullMarked;
