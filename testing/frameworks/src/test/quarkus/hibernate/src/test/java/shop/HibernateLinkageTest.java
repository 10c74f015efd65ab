package shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.InterfaceMethodRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Links every reference of incumbent-hibernate, which is compiled against Hibernate 6, against this
 * Quarkus' Hibernate. The JVM links lazily, so the other tests check only the code that they reach.
 */
class HibernateLinkageTest {
  private static final String ANY_CLASS = "dev.incumbent.hibernate.internal.MovedMembers";

  private final List<String> broken = new ArrayList<>();

  @Test
  void everyReferenceLinks() throws Exception {
    var location = Class.forName(ANY_CLASS).getProtectionDomain().getCodeSource().getLocation();
    try (JarFile jar = new JarFile(Path.of(location.toURI()).toFile())) {
      // Without package-info, whose annotations are absent at run time.
      List<JarEntry> classes =
          jar.stream().filter(it -> it.getName().matches("[^-]*\\.class")).toList();
      assertThat(classes).hasSizeGreaterThan(10);
      for (JarEntry entry : classes) {
        var model = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
        Class<?> user = load(model.thisClass());
        model.constantPool().forEach(it -> link(user, it));
        if (!Modifier.isAbstract(user.getModifiers())) {
          Stream.of(user.getMethods())
              .filter(it -> Modifier.isAbstract(it.getModifiers()))
              .forEach(it -> broken.add(user.getName() + " does not implement " + it));
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  private void link(Class<?> user, PoolEntry entry) {
    try {
      if (entry instanceof ClassEntry type) {
        var _ = load(type);
      } else if (entry instanceof MemberRefEntry member && !exists(member)) {
        broken.add(user.getName() + " uses " + member);
      }
    } catch (ReflectiveOperationException | LinkageError e) {
      broken.add(user.getName() + " uses " + entry + ": " + e);
    }
  }

  private static boolean exists(MemberRefEntry member) throws ReflectiveOperationException {
    if (member.owner().asInternalName().matches("java/.*|\\[.*")) {
      return true;
    }
    Class<?> owner = load(member.owner());
    boolean isSameKind =
        member instanceof FieldRefEntry
            || owner.isInterface() == member instanceof InterfaceMethodRefEntry;
    String wanted = member.name().stringValue() + member.type().stringValue();
    Stream<String> constructors =
        Stream.of(owner.getDeclaredConstructors())
            .map(it -> "<init>" + descriptor(void.class, it.getParameterTypes()));
    return isSameKind
        && Stream.of(constructors, members(owner), members(Object.class))
            .anyMatch(all -> all.anyMatch(wanted::equals));
  }

  /** The names and descriptors of the fields and methods, with the inherited ones. */
  private static Stream<String> members(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.of(
            Stream.of(type.getDeclaredFields())
                .map(it -> it.getName() + it.getType().descriptorString()),
            Stream.of(type.getDeclaredMethods()).map(HibernateLinkageTest::signature),
            parents.flatMap(HibernateLinkageTest::members))
        .flatMap(it -> it);
  }

  private static String signature(Method method) {
    return method.getName() + descriptor(method.getReturnType(), method.getParameterTypes());
  }

  private static String descriptor(Class<?> result, Class<?>[] parameters) {
    return MethodType.methodType(result, parameters).descriptorString();
  }

  private static Class<?> load(ClassEntry type) throws ClassNotFoundException {
    String name = type.asInternalName().replace('/', '.');
    return Class.forName(name, false, HibernateLinkageTest.class.getClassLoader());
  }
}
