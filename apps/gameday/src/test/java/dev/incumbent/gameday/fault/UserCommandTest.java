package dev.incumbent.gameday.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          systemctl start my-app.service   | systemctl start my-app.service
          mysql shop -psecret              | mysql shop ...
          ./check.sh --password secret     | ./check.sh ...
          curl bob:secret@localhost        | curl ...
          MYSQL_PWD="a secret" mysql       | ...
          echo "a secret" >login           | echo ...
          """)
  void abbreviatesACommandBeforeWhatCanBeAPassword(String command, String shown) {
    assertThat(UserCommand.abbreviate(command)).isEqualTo(shown);
  }
}
