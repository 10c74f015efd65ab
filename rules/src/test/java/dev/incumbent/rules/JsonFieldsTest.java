package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JsonFieldsTest {
  @Test
  void detectsARemovedFieldOrAChangedType() {
    convicts("{\"a\":1}", "{\"b\":1}", "get no longer has: a is a number");
    convicts("{\"a\":1}", "{\"a\":\"1\"}", "get no longer has: a is a number");
    convicts("{\"a\":true}", "{\"a\":null}", "get no longer has: a is a boolean");
    convicts("{\"a\":{\"b\":1}}", "{\"a\":{}}", "get no longer has: a.b is a number");
    convicts("{\"a\":[\"b\"]}", "{\"a\":\"b\"}", "get no longer has: a[] is a string");
    assertThat(api("{\"a\":1}").brokenBy(api("note\n{\"b\":{\"c\":1},\"a\":2}"))).isEmpty();
    assertThat(api("{\"counters\":{\"a\":1}}").brokenBy(api("{\"counters\":{\"b\":1}}"))).isEmpty();
  }

  private static void convicts(String before, String after, String fault) {
    assertThat(api(before).brokenBy(api(after))).contains(fault);
  }

  private static Promises api(String printed) {
    Promises promises = new Promises();
    promises.add("get", JsonFields.of(printed));
    return promises;
  }
}
