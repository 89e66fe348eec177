/// The Dockerfile and its images, under Docker and its Compose.
@NullMarked
package org.bellwether.tests.compose;

import org.jspecify.annotations.NullMarked;
