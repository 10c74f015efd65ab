package dev.incumbent.client.store;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import org.jetbrains.annotations.ApiStatus;

/**
 * Decodes unencrypted private keys. The JDK reads only PKCS #8 (RFC 5208), so OpenSSL's traditional
 * formats are wrapped in it first. Public only for the built-in cluster; not a supported API.
 */
@ApiStatus.Internal
public final class PrivateKeys {
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte CURVE = (byte) 0xa0;
  private static final int LONG_FORM = 0x80;
  private static final String VERSION_0 = "020100";
  private static final String RSA_ENCRYPTION = "06092a864886f70d0101010500";
  private static final String EC_PUBLIC_KEY = "06072a8648ce3d0201";

  private PrivateKeys() {}

  /**
   * Decodes the contents of a PEM block.
   *
   * @param type {@code PRIVATE KEY}, {@code RSA PRIVATE KEY} or {@code EC PRIVATE KEY}
   */
  static PrivateKey decode(String type, byte[] der) throws GeneralSecurityException {
    PKCS8EncodedKeySpec spec;
    try {
      spec =
          new PKCS8EncodedKeySpec(
              switch (type) {
                case "RSA PRIVATE KEY" -> fromPkcs1(der);
                case "EC PRIVATE KEY" -> fromSec1(der);
                default -> der;
              });
    } catch (RuntimeException _) {
      throw new InvalidKeySpecException("the key is malformed");
    }
    for (String algorithm : List.of("EC", "RSA", "EdDSA", "RSASSA-PSS")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException _) {
        // The key is of another algorithm.
      }
    }
    throw new InvalidKeySpecException("expected an EC, RSA or EdDSA key");
  }

  /** Returns whether the key belongs to the certificate. */
  public static boolean matches(PrivateKey key, Certificate owner) throws GeneralSecurityException {
    if (key instanceof RSAKey rsa) {
      return owner.getPublicKey() instanceof RSAKey it && it.getModulus().equals(rsa.getModulus());
    }
    Signature signature =
        Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : key.getAlgorithm());
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    try {
      signature.initVerify(owner.getPublicKey());
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static byte[] fromPkcs1(byte[] key) {
    return wrap(element(SEQUENCE, bytes(RSA_ENCRYPTION)), key);
  }

  /** PKCS #8 repeats the curve, which is the third field of a SEC 1 key (RFC 5915). */
  private static byte[] fromSec1(byte[] key) {
    ByteBuffer fields = ByteBuffer.wrap(next(ByteBuffer.wrap(key)));
    while (fields.get(fields.position()) != CURVE) {
      next(fields);
    }
    return wrap(element(SEQUENCE, bytes(EC_PUBLIC_KEY), next(fields)), key);
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, bytes(VERSION_0), algorithm, element(OCTET_STRING, key));
  }

  /** Reads one DER element, and returns its contents. */
  private static byte[] next(ByteBuffer in) {
    in.get();
    int length = Byte.toUnsignedInt(in.get());
    if (length >= LONG_FORM) {
      length = length == LONG_FORM + 1 ? Byte.toUnsignedInt(in.get()) : in.getChar();
    }
    byte[] contents = new byte[length];
    in.get(contents);
    return contents;
  }

  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream contents = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      contents.writeBytes(part);
    }
    int length = contents.size();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(LONG_FORM + 2);
      out.write(length >> Byte.SIZE);
    } else if (length >= LONG_FORM) {
      out.write(LONG_FORM + 1);
    }
    out.write(length);
    out.writeBytes(contents.toByteArray());
    return out.toByteArray();
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
