package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Protects the term and vote from a full disk. Ratis then replaces their file with an empty one,
 * and the node could never start again.
 *
 * <p>A hard link to the file is created before any reply, won election or log entry depends on its
 * contents. A version that Ratis failed to write was therefore never relied on, so a node that
 * starts with an empty file can safely continue from the link (S-8). A link needs no disk space.
 *
 * <p>Threads: thread-safe; updates of the link are serialized.
 */
final class KeptVote {
  private static final System.Logger LOG = System.getLogger(KeptVote.class.getName());

  private static final Pattern TERM = Pattern.compile("(?m)^term=(\\d{1,18})$");

  private KeptVote() {}

  /**
   * Points the hard link at the current version of the file.
   *
   * @throws IOException if the file is incomplete, or the link cannot be updated
   */
  static synchronized void keep(Path file) throws IOException {
    Path kept = sibling(file, ".kept");
    if (Files.exists(kept) && Files.isSameFile(kept, file)) {
      return;
    }
    Path next = sibling(file, ".next");
    Files.deleteIfExists(next);
    try {
      Files.createLink(next, file);
    } catch (UnsupportedOperationException | FileSystemException e) {
      LOG.log(
          Level.DEBUG,
          "cannot create a hard link here, so a full disk can destroy the stored vote",
          e);
      // Delete the old link, so that an outdated vote is never restored.
      Files.deleteIfExists(kept);
      requireWhole(file);
      return;
    }
    // Check through the new link, because Ratis may have replaced the file in the meantime.
    requireWhole(next);
    Files.move(next, kept, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void requireWhole(Path file) throws IOException {
    if (!isWhole(file)) {
      throw new IOException(
          "The Raft term and vote are missing from "
              + file
              + ": the disk was full or failed while they were being updated");
    }
  }

  /** Restores the file from the link if it exists but is incomplete. Returns whether it did. */
  static synchronized boolean restore(Path file) throws IOException {
    Path kept = sibling(file, ".kept");
    if (!Files.exists(file) || isWhole(file) || !Files.exists(kept) || !isWhole(kept)) {
      return false;
    }
    Files.move(kept, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    LOG.log(
        Level.INFO, "{0} was truncated by a full disk; continuing from its previous version", file);
    return true;
  }

  /** Returns the term that a node would start with, or 0 if it has none. Changes no file. */
  static long term(Path file) throws IOException {
    for (Path candidate : List.of(file, sibling(file, ".kept"))) {
      if (Files.exists(candidate) && isWhole(candidate)) {
        Matcher term = TERM.matcher(Files.readString(candidate, StandardCharsets.ISO_8859_1));
        return term.find() ? Long.parseLong(term.group(1)) : 0;
      }
    }
    return 0;
  }

  private static boolean isWhole(Path file) throws IOException {
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    return text.contains("term=") && text.contains("votedFor=") && text.endsWith("\n");
  }

  private static Path sibling(Path file, String ending) {
    return file.resolveSibling(file.getFileName() + ending);
  }
}
