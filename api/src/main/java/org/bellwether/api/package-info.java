/// The interface for embedding programs, server front ends, clients and the command line: commands, reads,
/// consistency levels, outcomes and limits. No I/O, only the JDK.
///
/// Applications begin at [KeyValueClient]. Types that are marked **Internal** connect a node with its front
/// ends. They stay here because they are released; new ones of that kind belong to other modules.
@NullMarked
package org.bellwether.api;

import org.jspecify.annotations.NullMarked;
