import module java.base;
import module java.net.http;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.cert.Certificate;

/** A test against a real API server that needs only the JDK (25 or later): java PodTest.java */
public class PodTest {
  void main() throws Exception {
    try (var cluster = new Cluster()) {
      cluster.send("POST", "/api/v1/namespaces/default/pods", """
          {"metadata": {"name": "web"}, "spec": {"containers": [{"name": "c", "image": "nginx"}]}}""");
      while (!cluster.send("GET", "/api/v1/namespaces/default/pods/web", "").contains("\"phase\":\"Running\"")) Thread.sleep(10);
      IO.println("the pod runs");
    }
  }
}

/** A control plane that stops when it is closed or the JVM exits. */
class Cluster implements AutoCloseable {
  final Process process;
  /** The kubeconfig, for clients such as fabric8 and the official Java client. */
  final String kubeconfig;
  private final HttpClient client;

  Cluster() throws Exception {
    process = new ProcessBuilder("coxswain", "control-plane", "--nodes=1", "--output=json", "--exit-with-parent")
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    var ready = process.inputReader().readLine();
    kubeconfig = Files.readString(Path.of(find("\"kubeconfig\":\"([^\"]+)", ready)));
    client = HttpClient.newBuilder().sslContext(credentials()).build();
  }

  String send(String method, String path, String body) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(find("server: (\\S+)", kubeconfig) + path))
        .header("Content-Type", "application/json").method(method, BodyPublishers.ofString(body)).build();
    var response = client.send(request, BodyHandlers.ofString());
    if (response.statusCode() >= 300) throw new IOException(response.body());
    return response.body();
  }

  @Override
  public void close() throws Exception {
    process.getOutputStream().close();
    process.waitFor();
  }

  private SSLContext credentials() throws Exception {
    var key = Base64.getMimeDecoder().decode(pem("client-key-data").replaceAll("-----.*-----", ""));
    // Java reads only PKCS #8 keys. This header wraps an RSA key in that format, and has two lengths.
    var header = HexFormat.of()
        .parseHex("3082%04x020100300d06092a864886f70d01010105000482%04x".formatted(key.length + 22, key.length));
    var whole = new byte[header.length + key.length];
    System.arraycopy(header, 0, whole, 0, header.length);
    System.arraycopy(key, 0, whole, header.length, key.length);
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", certificate("certificate-authority-data"));
    store.setKeyEntry("client", KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(whole)), new char[0],
        new Certificate[] {certificate("client-certificate-data")});
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    var trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }

  private Certificate certificate(String field) throws Exception {
    return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem(field).getBytes()));
  }

  private String pem(String field) {
    return new String(Base64.getDecoder().decode(find(field + ": (\\S+)", kubeconfig)));
  }

  private static String find(String pattern, String text) {
    var found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) throw new IllegalStateException("no match for " + pattern + " in: " + text);
    return found.group(1);
  }
}
