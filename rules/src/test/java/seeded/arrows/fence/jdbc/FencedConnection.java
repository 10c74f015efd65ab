package seeded.arrows.fence.jdbc;

public interface FencedConnection {
  StatementCalls statement();

  SessionUsesStatement session();
}
