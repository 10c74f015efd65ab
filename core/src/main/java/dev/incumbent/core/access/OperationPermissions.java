package dev.incumbent.core.access;

import dev.incumbent.core.protocol.Operation;

/** The permission that each operation requires. A new kind does not compile until it is listed. */
public final class OperationPermissions implements Operation.Cases<Permission> {
  private static final OperationPermissions INSTANCE = new OperationPermissions();

  private OperationPermissions() {}

  /** Returns the narrowest kind of permission, with the operation's election as its prefix. */
  public static Permission required(Operation operation) {
    return operation.match(INSTANCE);
  }

  private static Permission lead(Operation operation) {
    return Permission.lead(operation.election().value());
  }

  private static Permission operator(Operation operation) {
    return Permission.operate(operation.election().value());
  }

  @Override
  public Permission campaign(Operation.Campaign operation) {
    return lead(operation);
  }

  @Override
  public Permission cancel(Operation.Cancel operation) {
    return lead(operation);
  }

  @Override
  public Permission release(Operation.Release operation) {
    return lead(operation);
  }

  @Override
  public Permission reportPromoted(Operation.ReportPromoted operation) {
    return lead(operation);
  }

  @Override
  public Permission abandon(Operation.Abandon operation) {
    return lead(operation);
  }

  @Override
  public Permission raiseFloor(Operation.RaiseFloor operation) {
    return lead(operation);
  }

  @Override
  public Permission put(Operation.Put operation) {
    return lead(operation);
  }

  @Override
  public Permission delete(Operation.Delete operation) {
    return lead(operation);
  }

  @Override
  public Permission prefer(Operation.Prefer operation) {
    return lead(operation);
  }

  @Override
  public Permission updateMetadata(Operation.UpdateMetadata operation) {
    return lead(operation);
  }

  @Override
  public Permission recordRun(Operation.RecordRun operation) {
    return lead(operation);
  }

  @Override
  public Permission requestHandover(Operation.RequestHandover operation) {
    return operator(operation);
  }

  @Override
  public Permission revoke(Operation.Revoke operation) {
    return operator(operation);
  }

  @Override
  public Permission remove(Operation.Remove operation) {
    return operator(operation);
  }

  /** All elections share one token counter, so raising it without limit is an admin's action. */
  @Override
  public Permission operate(Operation.Operate operation) {
    Permission operator = operator(operation);
    return operation
        .act()
        .match(
            pause -> operator,
            resume -> operator,
            retire -> operator,
            forget -> operator,
            dead -> operator,
            raise -> Permission.ADMIN);
  }
}
