package dev.incumbent.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import dev.incumbent.election.Read;
import dev.incumbent.monitor.format.ElectionText;
import dev.incumbent.monitor.format.Json;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code observe}: prints events as they happen. */
@Command(
    name = "observe",
    description = {
      "Prints the events of the named elections, or of all elections.",
      "Events are printed in order and without gaps. If any were missed, a 'resync' "
          + "line shows the current state."
    },
    footer =
        "Ends at a signal. Exits with 0 after --timeout, or when a line finds its pipe closed.")
public final class ObserveCommand implements Runnable {
  private static final long POLL_MILLIS = 200;

  @Parameters(
      arity = "0..*",
      paramLabel = "ELECTION",
      description =
          "The elections to observe. Default: all." + " Those of a wide lock group must be named.")
  private List<String> elections = List.of();

  private final GlobalOptions options;

  public ObserveCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    List<ElectionName> names = elections.stream().map(ElectionName::new).toList();
    Printer printer = new Printer(options.output(), options.coordinator().toString());
    try (Coordinator coordinator = options.connectToWatch()) {
      Observation observation = coordinator.elections().observe(names, printer);
      try {
        long startNanos = System.nanoTime();
        long limitMillis = options.givenTimeout().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        for (long left = limitMillis;
            left > 0 && !options.surroundings().out().checkError();
            left = limitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)) {
          Thread.sleep(Math.min(left, POLL_MILLIS));
          options.requireAccepted(coordinator);
        }
      } finally {
        observation.close();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Prints each event as a line. */
  private record Printer(Output output, String coordinator) implements ElectionObserver {
    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {
      output.answer(() -> text(at, views), () -> object(at, views));
    }

    @Override
    public void event(ElectionEvent event) {
      output.answer(() -> ElectionText.event(event), () -> Json.event(event));
    }

    @Override
    public void connected(boolean connected) {
      output.note(
          (connected ? "connected to " : "connection lost, reconnecting to ") + coordinator);
    }

    private static String text(ElectionEvent.Position at, List<ElectionView> views) {
      StringBuilder text = new StringBuilder("resync at index ").append(at.index());
      views.forEach(
          v -> text.append("\n  ").append(ElectionText.line(new Elections.Listed(v, -1))));
      return text.toString();
    }

    private static JsonObject object(ElectionEvent.Position at, List<ElectionView> views) {
      JsonObject object = new JsonObject();
      object.addProperty("event", "resync");
      object.addProperty("index", at.index());
      object.addProperty("ordinal", at.ordinal());
      JsonArray array = new JsonArray();
      Read<Object> read = new Read<>(views, at.index(), false, OptionalLong.empty());
      views.forEach(v -> array.add(Json.election(new Elections.Listed(v, -1), read)));
      object.add("elections", array);
      return object;
    }
  }
}
