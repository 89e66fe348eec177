/// The data folder of a node: its layout, its small files, and how it is created and opened.
@NullMarked
package org.bellwether.server.folder;

import org.jspecify.annotations.NullMarked;
