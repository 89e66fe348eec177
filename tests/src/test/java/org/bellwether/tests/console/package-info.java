/// The console in a headless Chromium.
@NullMarked
package org.bellwether.tests.console;

import org.jspecify.annotations.NullMarked;
