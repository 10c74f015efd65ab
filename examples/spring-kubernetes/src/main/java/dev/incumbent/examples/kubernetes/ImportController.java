package dev.incumbent.examples.kubernetes;

import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.NotLeadingException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** A request that only the leader may answer. The Service {@code shop-leader} routes to it. */
@RestController
class ImportController {
  // docs begin
  @PostMapping("/import")
  @LeaderOnly("shop-prices")
  public String importNow() {
    return "imported\n";
  }

  @ExceptionHandler(NotLeadingException.class)
  @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
  public String notLeading() {
    return "not the leader; try again\n";
  }
  // docs end
}
