package dev.incumbent.cli;

import java.lang.reflect.Constructor;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/** Creates the commands, passing the global options to each constructor that takes them. */
final class CommandFactory implements IFactory {
  private final GlobalOptions options;
  private final IFactory others = CommandLine.defaultFactory();

  CommandFactory(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public <K> K create(Class<K> type) throws Exception {
    for (Constructor<?> constructor : type.getConstructors()) {
      if (constructor.getParameterCount() == 1
          && constructor.getParameterTypes()[0] == GlobalOptions.class) {
        return type.cast(constructor.newInstance(options));
      }
    }
    return others.create(type);
  }
}
