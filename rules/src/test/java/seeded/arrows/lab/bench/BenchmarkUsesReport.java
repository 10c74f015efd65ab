package seeded.arrows.lab.bench;

interface BenchmarkUsesReport {
  ReportUsesBenchmark run();

  interface Case {}
}
