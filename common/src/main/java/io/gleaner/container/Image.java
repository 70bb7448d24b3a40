package io.gleaner.container;

/**
 * An image that is ready to run on this host.
 *
 * @param program the path of the engine's program
 * @param reference the image's id or file, which stays the same if its tag is moved
 * @param digest twelve hexadecimal digits that identify the content on any host
 */
public record Image(Engine engine, String program, String reference, String digest) {}
