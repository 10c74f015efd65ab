package dev.incumbent.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static dev.incumbent.rules.Classes.haveNo;
import static dev.incumbent.rules.Classes.offenders;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.lang.ArchRule;
import dev.incumbent.core.protocol.Invariant;
import org.junit.jupiter.api.Test;

/**
 * Production never checks an invariant, even under {@code assert}, because users' tests enable
 * assertions. Only a check may call another, so no chain of calls leads to one. Besides the tests,
 * only the simulation is exempt.
 */
class InvariantRulesTest {
  private static final String CHECK = "checkInvariants";

  private static final ArchRule RULE =
      classes()
          .that()
          .resideOutsideOfPackage("dev.incumbent.lab.simulation..")
          .should(
              haveNo(
                  "check of an invariant outside " + CHECK,
                  type ->
                      type.getCodeUnitAccessesFromSelf().stream()
                          .filter(InvariantRulesTest::isCheck)
                          .filter(it -> !it.getOrigin().getName().startsWith(CHECK))
                          .map(JavaCodeUnitAccess::getDescription)));

  private static boolean isCheck(JavaCodeUnitAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return owner.isEquivalentTo(Invariant.class) || access.getName().startsWith(CHECK);
  }

  @Test
  void productionChecksNoInvariant() {
    RULE.check(Classes.PROJECT);
  }

  @Test
  void detectsExactlyTheSeededViolations() {
    assertThat(offenders(RULE, Classes.seeded(new Layout("seeded.invariants"))))
        .containsExactly("AssertsInvariants", "PassesCheck", "StatesBelief");
  }
}
