package dev.incumbent.spring.internal;

import dev.incumbent.LeadOptions;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spring.LeaderOnly;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Resolves the {@code fences} attribute of {@link LeaderOnly} and the other annotations. */
public final class FenceBeans {
  private FenceBeans() {}

  /** Returns the bean names with their placeholders resolved, sorted and without duplicates. */
  public static List<String> names(String[] declared, ConfigurableListableBeanFactory beans) {
    return Stream.of(declared)
        .map(it -> Objects.requireNonNullElse(beans.resolveEmbeddedValue(it), it).strip())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns the beans.
   *
   * @throws IllegalArgumentException if a name is not that of a {@link Fence} bean
   */
  public static List<Fence> resolve(List<String> names, ConfigurableListableBeanFactory beans) {
    return names.stream().map(name -> resolve(name, beans)).toList();
  }

  private static Fence resolve(String name, ConfigurableListableBeanFactory beans) {
    Object bean = beans.containsBean(name) ? beans.getBean(name) : null;
    if (bean instanceof Fence fence) {
      return fence;
    }
    String problem =
        bean == null
            ? "There is no fence bean named '%s'.".formatted(name)
            : "The bean '%s' is a %s, not a Fence.".formatted(name, bean.getClass().getName());
    List<String> known = List.of(beans.getBeanNamesForType(Fence.class, true, false));
    throw new IllegalArgumentException(
        problem
            + " In 'fences', name beans of type "
            + Fence.class.getName()
            + (known.isEmpty() ? "; the application has none." : ": " + known + "."));
  }

  /** Adds fences to those of the options. */
  public static LeadOptions addTo(LeadOptions options, List<Fence> fences) {
    if (fences.isEmpty()) {
      return options;
    }
    return options.campaign(builder -> {
      Stream<Fence> all = Stream.concat(builder.build().fences().stream(), fences.stream());
      return builder.fencedBy(all.distinct().toArray(Fence[]::new));
    });
  }
}
