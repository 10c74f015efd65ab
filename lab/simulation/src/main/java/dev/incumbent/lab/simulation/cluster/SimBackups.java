package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.lab.simulation.SimEnvironment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/** Serializes backups as a node does, and reads them as an operator's tools do. */
public final class SimBackups {
  /** Small, so that a backup of a small world has several pieces. */
  private static final int PIECE_BYTES = 512;

  private SimBackups() {}

  static Iterator<Bytes> pieces(StateView state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      state.writeBackup(new Backup.Origin(SimEnvironment.CLUSTER_ID, 1), out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] bytes = out.toByteArray();
    List<Bytes> pieces = new ArrayList<>();
    for (int from = 0; from < bytes.length; from += PIECE_BYTES) {
      int to = Math.min(bytes.length, from + PIECE_BYTES);
      pieces.add(Bytes.copyOf(Arrays.copyOfRange(bytes, from, to)));
    }
    return pieces.iterator();
  }

  public static CoordinatorState read(Bytes backup) {
    try {
      return Backup.read(new ByteArrayInputStream(backup.toArray()), StateConfig.defaults())
          .state();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
