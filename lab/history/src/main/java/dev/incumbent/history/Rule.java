package dev.incumbent.history;

import java.util.List;

/** Checks a whole history against one rule of the specification. Pure and deterministic. */
interface Rule {
  List<Violation> check(History history);
}
