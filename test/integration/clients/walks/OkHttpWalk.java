import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import okio.BufferedSource;
import okio.ByteString;

/**
 * Runs the scenario with OkHttp and Gson, as in the official Java client. Needs SERVER, CA, TOKEN and WALK, the name of the
 * namespace to work in.
 */
public final class OkHttpWalk {
  private static final String SERVER = System.getenv("SERVER");
  private static final String MAPS = "/api/v1/namespaces/" + System.getenv("WALK") + "/configmaps";
  private static final String LARGE = "/api/v1/namespaces/large/configmaps";
  private static OkHttpClient client;

  public static void main(String[] args) throws Exception {
    client = connect();
    try (Response response = client.newCall(request(LARGE).build()).execute()) {
      System.out.println("protocol " + response.protocol());
      System.out.println("encoding " + response.networkResponse().header("Content-Encoding"));
      int length = 0;
      int count = 0;
      for (JsonElement item : parse(response).getAsJsonArray("items")) {
        length += item.getAsJsonObject().getAsJsonObject("data").get("text").getAsString().length();
        count++;
      }
      System.out.println("list " + count + " " + length);
    }
    pages();
    changes();
    JsonObject absent = send("GET", MAPS + "/a", null, null);
    System.out.println("absent " + absent.get("code") + " " + absent.get("reason").getAsString());
    command();
    client.dispatcher().executorService().shutdown();
    client.connectionPool().evictAll();
  }

  private static void pages() throws Exception {
    StringBuilder sizes = new StringBuilder("pages");
    String next = "";
    do {
      HttpUrl url = HttpUrl.parse(SERVER + LARGE).newBuilder().addQueryParameter("limit", "100").addQueryParameter("continue", next).build();
      try (Response response = client.newCall(request(LARGE).url(url).build()).execute()) {
        JsonObject page = parse(response);
        sizes.append(' ').append(page.getAsJsonArray("items").size());
        JsonElement more = page.getAsJsonObject("metadata").get("continue");
        next = more == null ? "" : more.getAsString();
      }
    } while (!next.isEmpty());
    System.out.println(sizes);
  }

  private static void changes() throws Exception {
    String version = send("GET", MAPS, null, null).getAsJsonObject("metadata").get("resourceVersion").getAsString();
    List<String> events = new ArrayList<>();
    try (Response watch = client.newCall(request(MAPS + "?watch=true&resourceVersion=" + version).build()).execute()) {
      BufferedSource lines = watch.body().source();
      JsonObject first = send("POST", MAPS, "json", "{\"metadata\":{\"name\":\"a\"},\"data\":{\"text\":\"1\"}}");
      follow(lines, events);
      send("PATCH", MAPS + "/a", "merge-patch+json", "{\"data\":{\"merge\":\"1\"}}");
      follow(lines, events);
      send("PATCH", MAPS + "/a", "strategic-merge-patch+json", "{\"data\":{\"strategic\":\"1\"}}");
      follow(lines, events);
      send("PATCH", MAPS + "/a", "json-patch+json", "[{\"op\":\"add\",\"path\":\"/data/json\",\"value\":\"1\"}]");
      follow(lines, events);
      JsonObject applied = send("PATCH", MAPS + "/a?fieldManager=walk", "apply-patch+yaml", "{apiVersion: v1, kind: ConfigMap, data: {apply: '1'}}");
      follow(lines, events);
      System.out.println("patched " + String.join(" ", new TreeSet<>(applied.getAsJsonObject("data").keySet())));
      JsonObject conflict = send("PUT", MAPS + "/a", "json", first.toString());
      System.out.println("conflict " + conflict.get("code") + " " + conflict.get("reason").getAsString());
      send("DELETE", MAPS + "/a", "json", "{}");
      follow(lines, events);
    }
    System.out.println("watch " + String.join(" ", events));
  }

  private static void follow(BufferedSource lines, List<String> events) throws Exception {
    events.add(new JsonParser().parse(lines.readUtf8LineStrict()).getAsJsonObject().get("type").getAsString());
  }

  /** Runs a command in the pod, as the official Java client does it: by a WebSocket whose first byte is the channel. */
  private static void command() throws Exception {
    StringBuilder output = new StringBuilder();
    CompletableFuture<String> status = new CompletableFuture<>();
    String path = "/api/v1/namespaces/default/pods/shell/exec?stdout=true&stderr=true&command=sh&command=-c&command=echo+hello%3Bexit+3";
    client.newWebSocket(request(path).header("Sec-WebSocket-Protocol", "v4.channel.k8s.io").build(), new WebSocketListener() {
      @Override
      public void onMessage(WebSocket socket, ByteString message) {
        String text = message.substring(1).utf8();
        if (message.getByte(0) == 3) status.complete(text);
        else output.append(text);
      }

      @Override
      public void onFailure(WebSocket socket, Throwable reason, Response response) {
        status.completeExceptionally(reason);
      }

      @Override
      public void onClosing(WebSocket socket, int code, String reason) {
        socket.close(code, null);
      }
    });
    JsonObject result = new JsonParser().parse(status.get(60, TimeUnit.SECONDS)).getAsJsonObject();
    String code = result.getAsJsonObject("details").getAsJsonArray("causes").get(0).getAsJsonObject().get("message").getAsString();
    System.out.println("exec " + output.toString().trim() + " " + code);
  }

  private static Request.Builder request(String path) {
    return new Request.Builder().url(SERVER + path).header("Authorization", "Bearer " + System.getenv("TOKEN")).header("Accept", "application/json");
  }

  private static JsonObject send(String method, String path, String type, String body) throws Exception {
    RequestBody sent = body == null ? null : RequestBody.create(MediaType.parse("application/" + type), body.getBytes("UTF-8"));
    try (Response response = client.newCall(request(path).method(method, sent).build()).execute()) {
      return parse(response);
    }
  }

  private static JsonObject parse(Response response) throws Exception {
    return new JsonParser().parse(response.body().string()).getAsJsonObject();
  }

  private static OkHttpClient connect() throws Exception {
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    byte[] pem = Files.readAllBytes(Paths.get(System.getenv("CA")));
    authorities.setCertificateEntry("cluster", CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem)));
    TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities);
    X509TrustManager trust = (X509TrustManager) factory.getTrustManagers()[0];
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {trust}, null);
    return new OkHttpClient.Builder().sslSocketFactory(tls.getSocketFactory(), trust).readTimeout(60, TimeUnit.SECONDS).build();
  }
}
