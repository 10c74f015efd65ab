package dev.incumbent.rules;

import static java.util.stream.Collectors.toSet;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/** Reads {@code @ApiStatus.Internal} from class files, because reflection cannot see it. */
final class InternalMarks {
  private InternalMarks() {}

  /** The types that are marked directly, through an enclosing type or through their package. */
  static Set<String> types(JavaClasses classes) {
    return classes.stream()
        .filter(InternalMarks::isMarked)
        .map(JavaClass::getName)
        .collect(toSet());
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
