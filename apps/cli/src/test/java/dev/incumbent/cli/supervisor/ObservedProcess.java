package dev.incumbent.cli.supervisor;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/** A real process that runs an action before each wait for its exit. */
final class ObservedProcess extends Process {
  private final Process process;
  private final Runnable beforeWait;

  ObservedProcess(Process process, Runnable beforeWait) {
    this.process = process;
    this.beforeWait = beforeWait;
  }

  @Override
  public int waitFor() throws InterruptedException {
    beforeWait.run();
    return process.waitFor();
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    beforeWait.run();
    return process.waitFor(timeout, unit);
  }

  @Override
  public int exitValue() {
    return process.exitValue();
  }

  @Override
  public void destroy() {
    process.destroy();
  }

  @Override
  public Process destroyForcibly() {
    process.destroyForcibly();
    return this;
  }

  @Override
  public ProcessHandle toHandle() {
    return process.toHandle();
  }

  @Override
  public OutputStream getOutputStream() {
    return process.getOutputStream();
  }

  @Override
  public InputStream getInputStream() {
    return process.getInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return process.getErrorStream();
  }
}
