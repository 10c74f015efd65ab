package dev.incumbent.rules;

import static java.lang.reflect.Modifier.isAbstract;
import static java.lang.reflect.Modifier.isFinal;
import static java.lang.reflect.Modifier.isProtected;
import static java.lang.reflect.Modifier.isPublic;
import static java.lang.reflect.Modifier.isStatic;
import static java.util.stream.Collectors.joining;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a program can do with a public type, a line each, so that a change that breaks a program
 * takes a line away or adds a demand: whether the program is compiled anew or not.
 */
final class JavaApi {
  private static final Pattern TYPE_NAME = Pattern.compile("[\\w$]+(?:\\.[\\w$]+)+");

  private final Class<?> type;

  /** Whether programs may extend or implement it. */
  private final boolean open;

  private final List<String> lines = new ArrayList<>();

  private JavaApi(Class<?> type) {
    this.type = type;
    this.open =
        !isFinal(type.getModifiers())
            && !type.isSealed()
            && !type.isAnnotation()
            && (type.isInterface()
                || Stream.of(type.getDeclaredConstructors()).anyMatch(JavaApi::isAccessible));
  }

  /**
   * The promises of the visible ones among these types, and of those that they mention.
   *
   * @param internal from {@link InternalMarks#of}; its methods are left out
   */
  static Promises of(
      Collection<Class<?>> types, Predicate<Class<?>> promised, Set<String> internal) {
    Map<String, Class<?>> visible =
        types.stream()
            .filter(JavaApi::isVisible)
            .collect(Collectors.toMap(Class::getName, Function.identity()));
    Promises promises = new Promises();
    Deque<Class<?>> open = new ArrayDeque<>(visible.values().stream().filter(promised).toList());
    while (!open.isEmpty()) {
      Class<?> type = open.pop();
      if (!promises.has(type.getName())) {
        List<String> lines = new JavaApi(type).read(internal);
        promises.add(type.getName(), lines);
        mentioned(lines).filter(visible::containsKey).map(visible::get).forEach(open::push);
      }
    }
    return promises;
  }

  private static Stream<String> mentioned(List<String> lines) {
    return lines.stream().flatMap(line -> TYPE_NAME.matcher(line).results()).map(r -> r.group());
  }

  private List<String> read(Set<String> internal) {
    lines.add((type.isInterface() ? "interface" : "class") + variables(type.getTypeParameters()));
    addSupertypes(type);
    if (open) {
      lines.add("may be extended");
    }
    if (type.isSealed()) {
      lines.add("sealed");
    }
    Stream.of(type.getDeclaredConstructors()).filter(this::isUsable).forEach(this::addConstructor);
    methods()
        .filter(method -> !isOfEveryObject(method) && !isCalledByJunit(method))
        .filter(method -> !internal.contains(method.toString()))
        .forEach(this::addMethod);
    fields().filter(this::isUsable).forEach(this::addField);
    if (type.isInterface() && open && demands() == 1) {
      lines.add("may be a lambda");
    }
    if (type.isRecord()) {
      addOrder(type.getRecordComponents());
    }
    if (type.isAnnotation()) {
      addAnnotation();
    }
    return lines;
  }

  /** Programs apply an annotation instead of implementing it: an element with a default is free. */
  private void addAnnotation() {
    for (Method element : type.getDeclaredMethods()) {
      Object fallback = element.getDefaultValue();
      lines.add(
          fallback == null
              ? Promises.DEMAND + "give " + element.getName()
              : element.getName() + " defaults to " + Arrays.deepToString(new Object[] {fallback}));
    }
    Target target = type.getAnnotation(Target.class);
    Stream.of(target == null ? ElementType.values() : target.value())
        .forEach(place -> lines.add("may annotate a " + place));
    Retention retention = type.getAnnotation(Retention.class);
    if (retention != null && retention.value() == RetentionPolicy.RUNTIME) {
      lines.add("is retained at run time");
    }
  }

  private long demands() {
    return lines.stream().filter(line -> line.startsWith(Promises.DEMAND)).distinct().count();
  }

  /**
   * As they are declared, up to those of Java, whose own parents differ by its version; nobody can
   * name one that is not public.
   */
  private void addSupertypes(Class<?> from) {
    Stream<Type> all =
        Stream.concat(
            Stream.ofNullable(from.getGenericSuperclass()), Stream.of(from.getGenericInterfaces()));
    all.filter(parent -> parent != Object.class)
        .forEach(parent -> {
          Class<?> erased = erased(parent);
          if (isVisible(erased)) {
            lines.add("is a " + parent.getTypeName());
          }
          if (!isOfJava(erased)) {
            addSupertypes(erased);
          }
        });
  }

  private static Class<?> erased(Type type) {
    return type instanceof Class<?> plain
        ? plain
        : (Class<?>) ((java.lang.reflect.ParameterizedType) type).getRawType();
  }

  private void addConstructor(Constructor<?> constructor) {
    String signature = parameters(constructor) + thrown(constructor);
    if (isPublic(constructor.getModifiers()) && !isAbstract(type.getModifiers())) {
      lines.add("new" + signature);
    }
    if (open) {
      lines.add("super" + signature);
    }
  }

  private void addMethod(Method method) {
    int modifiers = method.getModifiers();
    String head =
        Modifier.toString(modifiers & (Modifier.STATIC | Modifier.PROTECTED))
            + variables(method.getTypeParameters());
    lines.add(
        (head + " " + text(method.getAnnotatedReturnType())).trim()
            + " "
            + method.getName()
            + parameters(method)
            + thrown(method));
    if (open && isAbstract(modifiers)) {
      lines.add(Promises.DEMAND + "implement " + method.getName() + parameters(method));
    } else if (open && !type.isInterface() && !isFinal(modifiers) && !isStatic(modifiers)) {
      lines.add("may override " + method.getName() + parameters(method));
    }
  }

  /** The value of a constant is copied into the programs that use it. */
  private void addField(Field field) {
    String modifiers = Modifier.toString(field.getModifiers() & ~Modifier.PUBLIC);
    boolean constant =
        isStatic(field.getModifiers())
            && isFinal(field.getModifiers())
            && (field.getType().isPrimitive() || field.getType() == String.class);
    lines.add(
        (modifiers + " " + text(field.getAnnotatedType()) + " " + field.getName()).trim()
            + (constant ? " = " + value(field) : ""));
  }

  private static String value(Field field) {
    try {
      return String.valueOf(field.get(null)).replace("\n", "\\n");
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Components of one type could change places without any other line to tell it. */
  private void addOrder(RecordComponent[] components) {
    for (int i = 0; i < components.length; i++) {
      for (int j = i + 1; j < components.length; j++) {
        if (components[i].getGenericType().equals(components[j].getGenericType())) {
          lines.add(components[i].getName() + " comes before " + components[j].getName());
        }
      }
    }
  }

  /** Those that a program can call, or must implement: inherited ones, too. */
  private Stream<Method> methods() {
    Stream<Method> all = Stream.of(type.getMethods());
    for (Class<?> c = type; c != null; c = c.getSuperclass()) {
      // Of a superclass that is not public, getMethods() has only what the compiler put in its way.
      if (open || !isVisible(c)) {
        all = Stream.concat(all, Stream.of(c.getDeclaredMethods()));
      }
    }
    Map<String, Method> found = new TreeMap<>();
    all.filter(this::isUsable)
        .forEach(method -> found.putIfAbsent(method.getReturnType() + signature(method), method));
    return found.values().stream();
  }

  private Stream<Field> fields() {
    return Stream.concat(Stream.of(type.getFields()), Stream.of(type.getDeclaredFields()))
        .distinct();
  }

  /** What Java gives to every object, exception or enumeration is not ours to promise. */
  private static boolean isOfEveryObject(Method method) {
    return (isOfJava(method.getDeclaringClass()) && !isAbstract(method.getModifiers()))
        || Stream.of(Object.class.getDeclaredMethods())
            .anyMatch(one -> signature(one).equals(signature(method)));
  }

  /** The checks of a kit: whoever extends it never calls them. */
  private static boolean isCalledByJunit(Method method) {
    return Stream.of(method.getAnnotations())
        .anyMatch(one -> one.annotationType().getName().startsWith("org.junit."));
  }

  private static boolean isOfJava(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  private static String signature(Method method) {
    return method.getName() + Arrays.toString(method.getParameterTypes());
  }

  private boolean isUsable(Member member) {
    return !member.isSynthetic()
        && (isPublic(member.getModifiers()) || (open && isProtected(member.getModifiers())));
  }

  private static boolean isAccessible(Member member) {
    return isPublic(member.getModifiers()) || isProtected(member.getModifiers());
  }

  static boolean isVisible(Class<?> type) {
    return isPublic(type.getModifiers())
        && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
  }

  private static String variables(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Stream.of(variables)
            .map(one -> one + " extends " + names(one.getBounds()))
            .collect(joining(", ", " <", ">"));
  }

  private static String parameters(Executable executable) {
    String all =
        Stream.of(executable.getAnnotatedParameterTypes())
            .map(JavaApi::text)
            .collect(joining(", ", "(", ")"));
    return executable.isVarArgs() ? all.replaceFirst("\\[]\\)$", "...)") : all;
  }

  /** Only what the compiler checks. */
  private static String thrown(Executable executable) {
    Type[] checked =
        Stream.of(executable.getGenericExceptionTypes())
            .filter(one ->
                !(one instanceof Class<?> c
                    && (RuntimeException.class.isAssignableFrom(c)
                        || Error.class.isAssignableFrom(c))))
            .toArray(Type[]::new);
    return checked.length == 0 ? "" : " throws " + names(checked);
  }

  private static String names(Type[] types) {
    return Stream.of(types).map(Type::getTypeName).sorted().collect(joining(", "));
  }

  private static String text(AnnotatedType type) {
    return type.getType().getTypeName()
        + (type.isAnnotationPresent(Nullable.class) ? " or null" : "");
  }
}
