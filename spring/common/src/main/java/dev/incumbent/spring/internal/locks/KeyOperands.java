package dev.incumbent.spring.internal.locks;

import dev.incumbent.election.internal.ValueClasses;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.ReflectionUtils;

/** Observes what one evaluation of a lock key turns into text, and changes no result. */
public final class KeyOperands extends StandardTypeConverter {
  private final Set<Class<?>> types = new HashSet<>();

  /** The boxed value classes whose text is not that of their underlying value. */
  private final Set<Class<?>> boxed = new HashSet<>();

  public KeyOperands(StandardEvaluationContext context) {
    context.setTypeConverter(this);
    context.addMethodResolver((_, target, method, arguments) -> {
      if (method.equals("toString")) {
        types.add(target.getClass());
        addIfBoxed(target);
      }
      arguments.forEach(this::add);
      return null;
    });
  }

  /** SpEL asks this for each operand that it joins to a string. */
  @Override
  public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
    add(source);
    return super.canConvert(source, target) || isBoxedText(source, target);
  }

  @Override
  public @Nullable Object convertValue(
      @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
    if (value != null && isBoxedText(source, target)) {
      addIfBoxed(value);
      return value.toString();
    }
    return super.convertValue(value, source, target);
  }

  private static boolean isBoxedText(@Nullable TypeDescriptor source, TypeDescriptor target) {
    return source != null
        && target.getType() == String.class
        && ValueClasses.isValueClass(source.getType());
  }

  private void addIfBoxed(Object value) {
    if (ValueClasses.isValueClass(value.getClass())
        && !value.toString().equals(String.valueOf(ValueClasses.unbox(value)))) {
      boxed.add(value.getClass());
    }
  }

  /**
   * Returns a value class that the key contains in its boxed form. A method's argument shows only
   * by its default text, such as {@code OrderId(value=42)}.
   */
  public Optional<Class<?>> findBoxed(String key) {
    Stream<Class<?>> arguments =
        types.stream()
            .filter(it -> ValueClasses.isValueClass(it) && key.contains(it.getSimpleName() + "("));
    return Stream.concat(boxed.stream(), arguments).findAny();
  }

  private void add(@Nullable TypeDescriptor operand) {
    if (operand != null) {
      types.add(operand.getType());
    }
  }

  /** The operands, and components of records, that {@link Object#toString} wrote into the key. */
  public Stream<Class<?>> withoutToString(String key) {
    Stream<Class<?>> operands = key.contains("@") ? types.stream() : Stream.empty();
    return operands
        .flatMap(KeyOperands::parts)
        .filter(it -> key.contains(it.getName() + "@") && inheritsToString(it));
  }

  private static Stream<Class<?>> parts(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.getDeclaredFields()).map(it -> it.getType())
        : Stream.of(type);
  }

  private static boolean inheritsToString(Class<?> type) {
    Method method = ReflectionUtils.findMethod(type, "toString");
    return method != null && method.getDeclaringClass() == Object.class;
  }
}
