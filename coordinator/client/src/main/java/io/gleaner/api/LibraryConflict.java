package io.gleaner.api;

import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains an error that arises when a program's build has given Gleaner a library that is too old.
 */
final class LibraryConflict {
  /** The versions that Spring Boot 3.5 manages, which are the oldest ones that are tested. */
  private static final List<Library> LIBRARIES =
      List.of(
          new Library("io.lettuce.", "Lettuce", "lettuce.version", "6.6.0.RELEASE"),
          new Library("io.netty.", "Netty", "netty.version", "4.1.130.Final"),
          new Library("com.fasterxml.jackson.", "Jackson", "jackson-bom.version", "2.19.4"),
          new Library("com.rabbitmq.", "amqp-client", "rabbit-amqp-client.version", "5.25.0"));

  private record Library(String prefix, String name, String property, String oldest) {}

  private LibraryConflict() {}

  /** The caller's own code, such as its stream of items, may lack a class too. */
  private static boolean isFromGleaner(LinkageError error) {
    return Stream.of(error.getStackTrace())
        .map(StackTraceElement::getClassName)
        .takeWhile(name -> !name.startsWith("io.gleaner."))
        .allMatch(name ->
            name.matches("(java|jdk|reactor)\\..*")
                || LIBRARIES.stream().anyMatch(it -> name.startsWith(it.prefix)));
  }

  /** Returns the explanation, if a class or method of one of Gleaner's libraries is missing. */
  static Optional<String> explain(Throwable error) {
    LinkageError linkage = GleanerException.behind(error, LinkageError.class);
    if (linkage == null || !isFromGleaner(linkage)) {
      return Optional.empty();
    }
    String missing = String.valueOf(linkage.getMessage()).replace('/', '.');
    return LIBRARIES.stream()
        .filter(library -> missing.contains(library.prefix))
        .findFirst()
        .map(library ->
            "The version of %s on the class path does not suit Gleaner (%s). Use %s or later. Under Spring Boot, set the Maven property %s."
                .formatted(library.name, linkage, library.oldest, library.property));
  }
}
