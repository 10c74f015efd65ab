package dev.incumbent.gameday.observation;

import java.util.Locale;

/** Spells enum constants as reports show them: {@code NOT_JUDGED} as {@code not-judged}. */
public final class EnumNames {
  private EnumNames() {}

  public static String of(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
