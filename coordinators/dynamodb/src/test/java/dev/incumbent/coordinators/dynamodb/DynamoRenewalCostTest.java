package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.testing.AgedElections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Prints the size of an item, by which DynamoDB bills a renewal. */
@Tag("bench")
final class DynamoRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    DynaliteServer server = DynaliteServer.begin();
    try {
      AgedElections.printSize(
          "DynamoDB",
          server.url(),
          () ->
              server
                  .call(dynamo -> dynamo.scan(it -> it.tableName(DynaliteServer.TABLE)))
                  .items()
                  .stream()
                  .filter(item -> item.containsKey("body"))
                  .flatMap(item -> item.entrySet().stream())
                  .mapToLong(DynamoRenewalCostTest::size)
                  .sum());
    } finally {
      server.stop();
    }
  }

  /** An attribute's name and value. All text is ASCII, and a number needs a byte per two digits. */
  private static long size(Map.Entry<String, AttributeValue> attribute) {
    AttributeValue value = attribute.getValue();
    return attribute.getKey().length()
        + switch (value.type()) {
          case B -> value.b().asByteArray().length;
          case N -> (value.n().length() + 1) / 2 + 1;
          default -> value.s().length();
        };
  }
}
