/// `bell backup`, `restore`, `recover` and `verify`.
@NullMarked
package org.bellwether.tests.backup;

import org.jspecify.annotations.NullMarked;
