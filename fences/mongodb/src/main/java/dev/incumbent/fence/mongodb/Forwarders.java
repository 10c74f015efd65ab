package dev.incumbent.fence.mongodb;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Set;

/**
 * Hides a JDK proxy behind an ordinary class. Spring Data takes a database or collection that is
 * such a proxy for its own, and adds no session to it, so {@code @Transactional} would roll nothing
 * back. The class is generated, because the driver's interfaces gain methods with each release.
 */
final class Forwarders {
  private static final ClassDesc SELF = ClassDesc.of(Forwarders.class.getPackageName(), "Fenced");
  private static final String TARGET = "target";

  private static final ClassValue<Constructor<?>> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
          try {
            byte[] bytes = ClassFile.of().build(SELF, it -> implement(it, type));
            return MethodHandles.lookup()
                .defineHiddenClass(bytes, true)
                .lookupClass()
                .getDeclaredConstructor(type);
          } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot implement " + type, e);
          }
        }
      };

  private Forwarders() {}

  /** Returns an object that passes each method of the interface on to the target. */
  static Object of(Class<?> type, Object target) throws ReflectiveOperationException {
    return CONSTRUCTORS.get(type).newInstance(target);
  }

  private static void implement(ClassBuilder builder, Class<?> type) {
    ClassDesc face = ClassDesc.of(type.getName());
    builder
        .withInterfaceSymbols(face)
        .withField(TARGET, face, ClassFile.ACC_PRIVATE | ClassFile.ACC_FINAL)
        .withMethodBody(
            INIT_NAME,
            MethodTypeDesc.of(CD_void, face),
            0,
            code ->
                code.aload(0)
                    .invokespecial(CD_Object, INIT_NAME, MTD_void)
                    .aload(0)
                    .aload(1)
                    .putfield(SELF, TARGET, face)
                    .return_());
    Set<String> written = new HashSet<>();
    for (Method method : type.getMethods()) {
      String descriptor =
          MethodType.methodType(method.getReturnType(), method.getParameterTypes())
              .descriptorString();
      if (!Modifier.isStatic(method.getModifiers()) && written.add(method.getName() + descriptor)) {
        forward(builder, face, method.getName(), MethodTypeDesc.ofDescriptor(descriptor));
      }
    }
  }

  private static void forward(
      ClassBuilder builder, ClassDesc face, String name, MethodTypeDesc type) {
    builder.withMethodBody(
        name,
        type,
        ClassFile.ACC_PUBLIC,
        code -> {
          code.aload(0).getfield(SELF, TARGET, face);
          for (int i = 0; i < type.parameterCount(); i++) {
            code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
          }
          code.invokeinterface(face, name, type).return_(TypeKind.from(type.returnType()));
        });
  }
}
