package io.gleaner.coordinator.gateway;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * A new key with a self-signed certificate. Both ends of a connection present it and trust nothing
 * else, so the key is the secret of one run.
 *
 * <p>Java has no public API that creates a certificate, and a release has no keytool, so this class
 * encodes the few fields of RFC 5280 that are needed.
 */
record RunCertificate(PrivateKey key, X509Certificate certificate) {
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int VERSION = 0xa0;
  private static final int EXTENSIONS = 0xa3;

  // The encodings of the object identifiers 1.2.840.10045.4.3.2, 2.5.4.3 and 2.5.29.17.
  private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
  private static final String COMMON_NAME = "550403";
  private static final String SUBJECT_ALT_NAME = "551d11";

  /** Creates a certificate for these host names and IP addresses. */
  static RunCertificate create(List<String> hosts) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    KeyPair keys = generator.generateKeyPair();

    byte[] algorithm = der(SEQUENCE, identifier(ECDSA_WITH_SHA256));
    byte[] commonName = der(SEQUENCE, identifier(COMMON_NAME), text(UTF8_STRING, "Gleaner run"));
    byte[] name = der(SEQUENCE, der(SET, commonName));
    // The key ends with its run, so the dates are chosen never to depend on a node's clock.
    byte[] validity =
        der(SEQUENCE, text(UTC_TIME, "700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z"));
    byte[] names = der(SEQUENCE, hosts.stream().map(RunCertificate::host).toArray(byte[][]::new));
    byte[] extension = der(SEQUENCE, identifier(SUBJECT_ALT_NAME), der(OCTET_STRING, names));
    byte[] content =
        der(
            SEQUENCE,
            der(VERSION, der(INTEGER, new byte[] {2})),
            der(INTEGER, new BigInteger(64, new SecureRandom()).setBit(64).toByteArray()),
            algorithm,
            name,
            validity,
            name,
            keys.getPublic().getEncoded(),
            der(EXTENSIONS, der(SEQUENCE, extension)));

    Signature signer = Signature.getInstance("SHA256withECDSA");
    signer.initSign(keys.getPrivate());
    signer.update(content);
    byte[] noUnusedBits = {0};
    byte[] signed = der(SEQUENCE, content, algorithm, der(BIT_STRING, noUnusedBits, signer.sign()));
    return new RunCertificate(
        keys.getPrivate(),
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(signed)));
  }

  String keyPem() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  String certificatePem() throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  private static String pem(String label, byte[] content) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }

  private static byte[] host(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address == null ? text(DNS_NAME, host) : der(IP_ADDRESS, address);
  }

  private static byte[] identifier(String hex) {
    return der(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
  }

  private static byte[] text(int tag, String text) {
    return der(tag, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Encodes a value of less than 64 KiB, whose content is the parts in order. */
  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    List.of(parts).forEach(content::writeBytes);
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.write(tag);
    int length = content.size();
    if (length > 0xff) {
      value.write(0x82);
      value.write(length >> 8);
    } else if (length > 0x7f) {
      value.write(0x81);
    }
    value.write(length);
    value.writeBytes(content.toByteArray());
    return value.toByteArray();
  }

  @Override
  public String toString() {
    return "the certificate of a run";
  }
}
