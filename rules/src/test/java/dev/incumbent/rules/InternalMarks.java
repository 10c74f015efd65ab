package dev.incumbent.rules;

import static java.util.stream.Collectors.toSet;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Set;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/** Reads {@code @ApiStatus.Internal} from class files, because reflection cannot see it. */
final class InternalMarks {
  private InternalMarks() {}

  /**
   * The names of the types that are marked directly, through an enclosing type or through their
   * package, and each marked method's {@link java.lang.reflect.Method#toString}. A method counts
   * only if it is static or its class is final, because otherwise a subtype may have to implement
   * it.
   */
  static Set<String> of(JavaClasses classes) {
    Stream<String> types = classes.stream().filter(InternalMarks::isMarked).map(JavaClass::getName);
    Stream<String> methods =
        classes.stream()
            .flatMap(type -> type.getMethods().stream())
            .filter(method ->
                method.getModifiers().contains(JavaModifier.STATIC)
                    || method.getOwner().getModifiers().contains(JavaModifier.FINAL))
            .filter(method -> method.isAnnotatedWith(ApiStatus.Internal.class.getName()))
            .map(method -> method.reflect().toString());
    return Stream.concat(types, methods).collect(toSet());
  }

  /** A package's mark does not apply to its subpackages. */
  static boolean isInMarkedPackage(JavaClass type) {
    return type.getPackage().isAnnotatedWith(ApiStatus.Internal.class.getName());
  }

  private static boolean isMarked(JavaClass type) {
    return type.isAnnotatedWith(ApiStatus.Internal.class.getName())
        || isInMarkedPackage(type)
        || type.getEnclosingClass().filter(InternalMarks::isMarked).isPresent();
  }
}
