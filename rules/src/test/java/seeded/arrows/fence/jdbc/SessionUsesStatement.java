package seeded.arrows.fence.jdbc;

public interface SessionUsesStatement {
  StatementCalls statement();
}
