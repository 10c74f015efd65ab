package seeded.arrows.lab.bench;

interface ReportUsesBenchmark {
  BenchmarkUsesReport.Case measured();
}
