package dev.incumbent.kit;

import java.util.Set;

/** An enum constant that names how a faulty adapter breaks a rule, or that it breaks none. */
public interface Defect {
  String name();

  /** Returns the checks that must detect the defect; none for the correct adapter. */
  Set<String> detectedBy();

  /** Returns the checks that may also detect it, depending on timing. */
  Set<String> sometimesDetectedBy();
}
