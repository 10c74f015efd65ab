package dev.incumbent.cli.http;

import dev.incumbent.cluster.folder.Address;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the address of an HTTP server: {@code HOST:PORT}, or {@code :PORT} for all interfaces. */
public final class AddressConverter implements ITypeConverter<Address> {
  @Override
  public Address convert(String value) {
    try {
      return Address.parse(value.startsWith(":") ? "0.0.0.0" + value : value);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
