package dev.incumbent.examples.kubernetes;

// docs begin
import dev.incumbent.spring.LeaderOnly;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
@EnableScheduling // unless your application already has it
class PriceImport {
  @Scheduled(fixedDelay = 1_000)
  @LeaderOnly("shop-prices") // does nothing in the other pods
  public void importPrices() {
    System.out.println("importing prices");
  }
}
// docs end
