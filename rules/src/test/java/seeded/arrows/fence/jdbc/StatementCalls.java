package seeded.arrows.fence.jdbc;

public interface StatementCalls {
  FencedConnection connection();
}
