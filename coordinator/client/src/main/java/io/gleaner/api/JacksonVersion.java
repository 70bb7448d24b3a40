package io.gleaner.api;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The two versions of Jackson. Each takes the other's trees for beans, and ignores the annotations
 * in the other's packages, so it would lose data without an error.
 */
enum JacksonVersion {
  TWO(2, "com\\.fasterxml\\.jackson\\.(core|databind)\\..*"),
  THREE(3, "tools\\.jackson\\..*");

  private final int number;
  private final String classNames;

  JacksonVersion(int number, String classNames) {
    this.number = number;
    this.classNames = classNames;
  }

  /** Throws an {@link IllegalArgumentException} if only the other version understands a class. */
  void requireUnderstood(Class<?> bean) {
    JacksonVersion other = this == TWO ? THREE : TWO;
    boolean isTree = hierarchy(bean).anyMatch(it -> it.getSimpleName().equals("JsonNode"));
    Optional<String> problem =
        hierarchy(bean).anyMatch(other::owns)
            ? Optional.of(isTree ? "is a JsonNode" : "is a type")
            : hierarchy(bean)
                .flatMap(JacksonVersion::elements)
                .flatMap(it -> other.annotationsOf(it).filter(name -> !hasAnnotation(it, name)))
                .findFirst()
                .map(name -> "has the annotation @" + name);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(
          "%s %s of Jackson %s, but the conversion uses Jackson %s. Use that of Jackson %4$s, or give a client a Jackson%3$sConversion"
              .formatted(bean.getName(), problem.get(), other.number, number));
    }
  }

  private boolean owns(Class<?> type) {
    return type.getName().matches(classNames);
  }

  private boolean hasAnnotation(AnnotatedElement element, String name) {
    return annotationsOf(element).anyMatch(name::equals);
  }

  private Stream<String> annotationsOf(AnnotatedElement element) {
    return Stream.of(element.getDeclaredAnnotations())
        .map(Annotation::annotationType)
        // An annotation of the user's may bundle those of Jackson.
        .flatMap(type ->
            Stream.concat(
                Stream.of(type),
                Stream.of(type.getDeclaredAnnotations()).map(Annotation::annotationType)))
        .filter(this::owns)
        .map(Class::getSimpleName);
  }

  private static Stream<Class<?>> hierarchy(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), parents.flatMap(JacksonVersion::hierarchy));
  }

  private static Stream<AnnotatedElement> elements(Class<?> type) {
    List<Executable> code =
        Stream.<Executable>concat(
                Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
            .toList();
    return Stream.<Stream<? extends AnnotatedElement>>of(
            Stream.of(type),
            Stream.of(type.getDeclaredFields()),
            code.stream(),
            code.stream().flatMap(it -> Stream.of(it.getParameters())))
        .flatMap(it -> it);
  }
}
