package dev.incumbent.core.records.call;

import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.Failure;
import java.util.ArrayList;
import java.util.List;

/** Fills a page of names from consecutive ranges, so that each range has its own call timeout. */
public final class PageCollector implements StoreCallTable.Scanning {

  /** What the ranges so far have returned, in order; at most {@link #limit}. */
  private final List<ElectionName> names = new ArrayList<>();

  private final StoreCallTable calls;
  private final String prefix;
  private final int limit;
  private final boolean skipsWide;
  private final StoreCallTable.Listing sink;

  /**
   * @param skipsWide whether to save the search for the held elections of wide groups
   */
  public PageCollector(
      StoreCallTable calls,
      String prefix,
      int limit,
      boolean skipsWide,
      StoreCallTable.Listing sink) {
    this.calls = calls;
    this.prefix = prefix;
    this.limit = limit;
    this.skipsWide = skipsWide;
    this.sink = sink;
  }

  public void collect(String after) {
    var skipped = LockNames.parse(after).filter(it -> skipsWide && it.isWide());
    String start = skipped.map(it -> LockNames.wideEnd(it.group())).orElse(after);
    calls.list(prefix, start, limit - names.size(), this);
  }

  @Override
  public void scanned(StoreEvent.Listed range) {
    names.addAll(range.names());
    range
        .rangeEnd()
        .filter(_ -> names.size() < limit)
        .ifPresentOrElse(this::collect, () -> sink.listed(names));
  }

  @Override
  public void failed(Failure failure) {
    sink.failed(failure);
  }
}
