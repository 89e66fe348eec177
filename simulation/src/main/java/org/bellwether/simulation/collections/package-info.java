/// Requests on collections, and a model that checks their answers. The model shares no code with the state machine.
@NullMarked
package org.bellwether.simulation.collections;

import org.jspecify.annotations.NullMarked;
