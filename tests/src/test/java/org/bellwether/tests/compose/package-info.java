/// The Dockerfile and its images, under Docker Compose with Podman as the engine.
@NullMarked
package org.bellwether.tests.compose;

import org.jspecify.annotations.NullMarked;
