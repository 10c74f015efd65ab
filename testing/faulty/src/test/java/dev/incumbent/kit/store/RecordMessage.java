package dev.incumbent.kit.store;

import dev.incumbent.codec.Bytes;
import dev.incumbent.store.StoredRecord;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** A request or a response, which is sent in one write. */
final class RecordMessage {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(bytes);

  RecordMessage request(RecordServer.Request request) throws IOException {
    return text(request.name());
  }

  RecordMessage text(String value) throws IOException {
    out.writeUTF(value);
    return this;
  }

  RecordMessage number(long value) throws IOException {
    out.writeLong(value);
    return this;
  }

  RecordMessage flag(boolean value) throws IOException {
    out.writeBoolean(value);
    return this;
  }

  RecordMessage record(StoredRecord value) throws IOException {
    number(value.version()).number(value.token()).text(value.holder());
    out.writeInt(value.body().length());
    out.write(value.body().toArray());
    return this;
  }

  static StoredRecord record(DataInputStream in) throws IOException {
    long version = in.readLong();
    long token = in.readLong();
    String holder = in.readUTF();
    byte[] body = new byte[in.readInt()];
    in.readFully(body);
    return new StoredRecord(version, token, holder, Bytes.copyOf(body));
  }

  void sendTo(OutputStream to) throws IOException {
    to.write(bytes.toByteArray());
    to.flush();
  }
}
