/// Types the commands of the manual, and follows its links.
@NullMarked
package org.bellwether.tests.manual;

import org.jspecify.annotations.NullMarked;
