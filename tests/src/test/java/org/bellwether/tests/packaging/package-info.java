/// The launcher, the packages, and the libraries in them.
@NullMarked
package org.bellwether.tests.packaging;

import org.jspecify.annotations.NullMarked;
