package dev.incumbent.gameday;

import java.util.Locale;

/** Spells enum constants as reports show them: {@code NOT_JUDGED} as {@code not-judged}. */
final class EnumNames {
  private EnumNames() {}

  static String of(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
