package dev.incumbent.hosts;

/** This machine cannot create a lab. The message states what is missing. */
public final class LabUnavailableException extends Exception {
  private static final long serialVersionUID = 1;

  public LabUnavailableException(String message) {
    super(message);
  }
}
