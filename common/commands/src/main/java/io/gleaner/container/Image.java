package io.gleaner.container;

/**
 * An image that is ready to run on this host.
 *
 * @param program the path of the engine's program
 * @param reference the image's id or file, which stays the same if its tag is moved
 * @param digest the {@link io.gleaner.item.Digests} that identify it on any host: its id and, if
 *     the engine shows that, its content
 */
public record Image(Engine engine, String program, String reference, String digest) {}
