package dev.incumbent.spring;

import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.RejectedException;
import dev.incumbent.internal.Misuses;
import dev.incumbent.locks.LockBody;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.FenceBeans;
import dev.incumbent.spring.internal.locks.KeyOperands;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.SimpleReflectiveProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ObjectUtils;
import org.springframework.util.function.SingletonSupplier;

/** One {@link ClusterLock} method. The constructor and {@link #bind} reject what cannot work. */
final class ClusterLockMethod {
  private static final ParameterNameDiscoverer PARAMETERS = new DefaultParameterNameDiscoverer();
  private static final String NO_TO_STRING =
      "It contains a %s, which has no toString(), so calls with equal values would not exclude each other. Use its fields in the key, or implement toString().";
  private static final String BOXED =
      "It joins a boxed %s, such as a nullable one, whose text differs from that of the same value unboxed, so the two would not exclude each other. Join its property instead, as in #id.value.";

  private interface BoundLock {
    @Nullable Object call(@Nullable Object[] arguments, LockBody<@Nullable Object, Exception> body)
        throws Exception;
  }

  private final Method method;
  private final ConfigurableListableBeanFactory beans;
  private final String name;
  private final Optional<SpelExpression> key;
  private final Duration wait;
  private final Optional<Duration> maxHold;
  private final Optional<Duration> lease;
  private final boolean wide;
  private final List<String> fences;

  /** Kept, because the factory hands out no beans while it is destroying them. */
  private final Supplier<BoundLock> lock = SingletonSupplier.of(() -> check(this::createLock));

  ClusterLockMethod(Method method, ClusterLock declared, ConfigurableListableBeanFactory beans) {
    BeanMethods.requireNotSuspending(method, "@ClusterLock");
    BeanMethods.requireEffective(method, ClusterLock.class);
    BeanMethods.requireDoneOnReturn(method, "@ClusterLock", beans);
    this.method = method;
    this.beans = beans;
    name = resolve(declared.name());
    if (name.startsWith("#") || name.contains("#{")) {
      throw invalid("The name is not evaluated. Put the expression into 'key'.");
    }
    key = Optional.of(declared.key()).filter(it -> !it.isEmpty()).map(this::parseKey);
    wait = duration("waitFor", resolve(declared.waitFor()));
    maxHold = optionalDuration("maxHold", declared.maxHold());
    lease = optionalDuration("lease", declared.lease());
    wide = declared.wide();
    fences = FenceBeans.names(declared.fences(), beans);
    MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
    if (annotations.isPresent(Scheduled.class)
        && !annotations.isPresent(LeaderOnly.class)
        && !annotations.isPresent(PerShard.class)) {
      String cause =
          "With @Scheduled, it runs on every replica, one after another. To run it once per schedule, replace both annotations with @ClusterJob.";
      beans.getBean(Misuses.class).warnOnce(ClusterLock.class, describe(cause));
    }
  }

  private Optional<Duration> optionalDuration(String attribute, String text) {
    return Optional.of(resolve(text))
        .filter(it -> !it.isEmpty())
        .map(it -> duration(attribute, it));
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), text);
  }

  private Duration duration(String attribute, String text) {
    Duration value = check(() -> DurationStyle.detectAndParse(text));
    if (value.isNegative()) {
      throw invalid("%s is '%s'. Use a duration such as 2s.".formatted(attribute, text));
    }
    return value;
  }

  private SpelExpression parseKey(String text) {
    SpelExpression expression = check(() -> new SpelExpressionParser().parseRaw(text));
    String[] names = PARAMETERS.getParameterNames(method);
    Set<String> known = new HashSet<>(names == null ? List.of() : List.of(names));
    known.add("this");
    for (int i = 0; i < method.getParameterCount(); i++) {
      known.addAll(List.of("p" + i, "a" + i));
    }
    requireVariables(expression.getAST(), known, names != null);
    SpelNode first = expression.getAST();
    while (first.getChildCount() > 0) {
      first = first.getChild(0);
    }
    if (first instanceof PropertyOrFieldReference) {
      throw invalid("The key '%s' names no parameter. Write #name, or 'text'.".formatted(text));
    }
    return expression;
  }

  /** SpEL evaluates an unknown variable to null, which a concatenation would hide. */
  private void requireVariables(SpelNode node, Set<String> known, boolean hasNames) {
    if (node instanceof VariableReference && !known.contains(node.toStringAST().substring(1))) {
      throw invalid(
          "The key uses %s, which is not a parameter. %s, or use its position, such as #p0."
              .formatted(
                  node.toStringAST(), hasNames ? "Correct the name" : "Compile with -parameters"));
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      requireVariables(node.getChild(i), known, hasNames);
    }
  }

  /** A named lock does not exclude the keys of the same name. */
  void requireCompatible(ClusterLockMethod other) {
    if (name.equals(other.name)
        && !List.of(key.isPresent(), fences, lease, wide)
            .equals(List.of(other.key.isPresent(), other.fences, other.lease, other.wide))) {
      throw invalid(
          "%s also locks '%s', but differs in its fences, lease or width, or in having a key. Declare both alike, or use another name."
              .formatted(BeanMethods.name(other.method), name));
    }
  }

  /** Resolves the beans that the lock needs. */
  void bind() {
    var _ = lock.get();
  }

  private BoundLock createLock() {
    ClusterLocks locks = beans.getBeanProvider(ClusterLocks.class).getIfAvailable();
    if (locks == null) {
      throw invalid("It needs a coordinator. Set incumbent.coordinator to datasource or to a URI.");
    }
    Locks.Builder builder = locks.builderFor(method, name, FenceBeans.resolve(fences, beans));
    maxHold.ifPresent(builder::maxHold);
    lease.ifPresent(builder::lease);
    if (wide) {
      builder.wide();
    }
    if (key.isEmpty()) {
      NamedLock named = builder.buildNamed();
      return (_, body) -> named.call(wait, body);
    }
    Locks group = builder.build();
    return (arguments, body) -> group.callAll(keys(key.get(), arguments, group), wait, body);
  }

  @Nullable Object call(@Nullable Object[] arguments, LockBody<@Nullable Object, Exception> body)
      throws Exception {
    return lock.get().call(arguments, body);
  }

  private Collection<?> keys(SpelExpression expression, @Nullable Object[] arguments, Locks group) {
    var context = new MethodBasedEvaluationContext(null, method, arguments, PARAMETERS);
    context.setBeanResolver(new BeanFactoryResolver(beans));
    var operands = new KeyOperands(context);
    try {
      Object value = expression.getValue(context);
      Collection<?> keys =
          value instanceof Collection<?> several
              ? several
              : ObjectUtils.isArray(value) && !(value instanceof byte[])
                  ? Arrays.asList(ObjectUtils.toObjectArray(value))
                  : Collections.singleton(value);
      keys.forEach(group::electionOf);
      for (Object it : keys) {
        Optional<Class<?>> boxed = operands.findBoxed(LockNames.keyText(it));
        if (boxed.isPresent()) {
          throw new IllegalArgumentException(BOXED.formatted(boxed.get().getSimpleName()));
        }
      }
      Optional<Class<?>> opaque =
          keys.stream().flatMap(it -> operands.withoutToString(String.valueOf(it))).findAny();
      if (opaque.isPresent()) {
        throw new IllegalArgumentException(NO_TO_STRING.formatted(opaque.get().getTypeName()));
      }
      return keys;
    } catch (ExpressionException | IllegalArgumentException e) {
      String problem =
          "Invalid key %s: %s".formatted(expression.getExpressionString(), e.getMessage());
      throw new IllegalArgumentException(describe(problem), e);
    }
  }

  /** Without the cause, because a failed start shows only the innermost message. */
  private <T> T check(Supplier<T> step) {
    try {
      return step.get();
    } catch (ExpressionException | IllegalArgumentException | RejectedException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private IllegalStateException invalid(String problem) {
    return new IllegalStateException(describe(problem));
  }

  private String describe(String problem) {
    return "@ClusterLock on " + BeanMethods.name(method) + ": " + problem;
  }

  /** In a native image, the key needs the names and the properties of the parameters. */
  static final class Hints extends SimpleReflectiveProcessor {
    @Override
    protected void registerMethodHint(ReflectionHints hints, Method method) {
      super.registerMethodHint(hints, method);
      new BindingReflectionHintsRegistrar()
          .registerReflectionHints(hints, method.getGenericParameterTypes());
    }
  }
}
