package dev.incumbent.kit;

import java.util.Set;

/** Something that a seeded adapter does against a rule, or nothing: a constant of an enum. */
public interface Liar {
  String name();

  /** The checks that must find it out; none for the honest one. */
  Set<String> convictedBy();

  /** Those that may, as calls happen to fall. */
  Set<String> sometimesBy();
}
