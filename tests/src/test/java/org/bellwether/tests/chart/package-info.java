/// The Helm chart, the plain manifest and the image, on real pods.
@NullMarked
package org.bellwether.tests.chart;

import org.jspecify.annotations.NullMarked;
