/**
 * What a host does once before it takes items, such as pulling an image or unpacking software.
 * {@link io.gleaner.prepare.Preparation} is the entry point.
 */
@NullMarked
package io.gleaner.prepare;

import org.jspecify.annotations.NullMarked;
