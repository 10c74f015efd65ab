package dev.incumbent.cluster.tls;

import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The newest usable version of a credential's files.
 *
 * <p>It compares contents, so it notices a rename and a swapped symbolic link as well as a write. A
 * change counts only when two polls in a row have seen it: a file that is being written may lack
 * its revocation list and still parse.
 *
 * <p>Threads: {@link #poll} by one, the rest by any.
 */
final class ReloadingCredential {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.tls");

  /** The files' contents, or why they could not be read. */
  private record Reading(List<String> texts, Optional<String> problem) {}

  private final CredentialFiles files;
  private final boolean node;
  private Reading handled;
  private Reading previous;
  private boolean expiryLogged;
  private volatile TlsCredential current;
  private volatile boolean stale;

  /**
   * @throws IllegalArgumentException if the credential cannot be used
   */
  ReloadingCredential(CredentialFiles files, boolean node) {
    this.files = files;
    this.node = node;
    handled = new Reading(files.read(), Optional.empty());
    previous = handled;
    current = load(files, handled, node, Optional.empty());
  }

  private static TlsCredential load(
      CredentialFiles files, Reading reading, boolean node, Optional<TlsCredential> before) {
    if (reading.problem().isPresent()) {
      throw new IllegalArgumentException(reading.problem().get());
    }
    TlsCredential credential = new TlsCredential(files, reading.texts(), before);
    if (node) {
      credential.requireNode();
    }
    return credential;
  }

  TlsCredential current() {
    return current;
  }

  /** Whether the files have changed into something that cannot be used. */
  boolean isStale() {
    return stale;
  }

  void poll() {
    reload();
    boolean expired = node && !Instant.now().isBefore(current.expiry());
    if (expired && !expiryLogged) {
      LOG.log(
          Level.ERROR,
          "the certificate in credential '%s' expired at %s, so no client or peer can connect. Replace the file; no restart is needed"
              .formatted(files, current.expiry()));
    }
    expiryLogged = expired;
  }

  private void reload() {
    Reading reading = read();
    boolean settled = reading.equals(previous);
    previous = reading;
    boolean isNew = !reading.equals(handled);
    // Retry after a failure, because a certificate that is not valid yet may become valid.
    if (!settled || !(isNew || stale)) {
      return;
    }
    handled = reading;
    try {
      TlsCredential before = current;
      current = load(files, reading, node, Optional.of(before));
      stale = false;
      LOG.log(Level.INFO, "reloaded credential '" + files + "', valid until " + current.expiry());
      long omitted = current.issuers().omittedSince(before.issuers());
      if (omitted > 0) {
        LOG.log(
            Level.WARNING,
            "credential '%s' lacks %s of its earlier revocations, which stay in force only until a restart. If the file is cut off or outdated, copy it again"
                .formatted(files, omitted));
      }
    } catch (IllegalArgumentException e) {
      stale = true;
      if (isNew) {
        LOG.log(Level.WARNING, "the previous credential stays in use: " + e.getMessage());
      }
    }
  }

  private Reading read() {
    try {
      return new Reading(files.read(), Optional.empty());
    } catch (IllegalArgumentException e) {
      return new Reading(List.of(), Optional.of(String.valueOf(e.getMessage())));
    }
  }
}
