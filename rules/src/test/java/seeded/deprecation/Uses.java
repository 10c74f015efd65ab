package seeded.deprecation;

import java.util.Date;
import java.util.Observable;
import java.util.Observer;
import org.assertj.core.api.Assertions;

/** Uses of deprecated API. Only that of the project's own is allowed. */
final class Uses {
  private Uses() {}

  static final class CallsTheJdk {
    int year(Date date) {
      return date.getYear();
    }
  }

  static final class CallsALibrary {
    void compare() {
      Assertions.assertThat("").isXmlEqualTo("");
    }
  }

  static final class ImplementsAType implements Observer {
    @Override
    public void update(Observable source, Object argument) {}
  }

  static final class UsesItsOwn {
    Object create() {
      return new Own();
    }
  }

  @Deprecated
  static final class Own {}
}
