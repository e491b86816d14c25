import com.google.gson.reflect.TypeToken;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1NodeList;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.util.Config;
import io.kubernetes.client.util.Watch;
import okhttp3.Call;

/** Runs the scenario of old-versions.test.ts with the official Java client. Needs KUBECONFIG and NAME. */
public class OfficialClient {
  public static void main(String[] args) throws Exception {
    String name = System.getenv("NAME");
    ApiClient client = Config.fromConfig(System.getenv("KUBECONFIG"));
    CoreV1Api core = new CoreV1Api(client);
    V1NodeList nodes = core.listNode(null, null, null, null, null, null, null, null, null, null);
    System.out.println("nodes " + nodes.getItems().size());
    V1ConfigMap map = new V1ConfigMap().metadata(new V1ObjectMeta().name(name)).putDataItem("a", "1");
    V1ConfigMap created = core.createNamespacedConfigMap("default", map, null, null, null);
    System.out.println("created " + created.getData().get("a"));

    try {
      core.createNamespacedConfigMap("default", map, null, null, null);
    } catch (ApiException error) {
      System.out.println("again " + error.getCode());
    }

    core.deleteNamespacedConfigMap(name, "default", null, null, null, null, null, null);
    String version = created.getMetadata().getResourceVersion();
    Call call = core.listNamespacedConfigMapCall(
        "default", null, null, null, "metadata.name=" + name, null, null, version, null, null, true, null);
    try (Watch<V1ConfigMap> watch =
        Watch.createWatch(client, call, new TypeToken<Watch.Response<V1ConfigMap>>() {}.getType())) {
      System.out.println("watch " + watch.next().type);
    }
    // OkHttp's idle threads would keep the process alive for a minute.
    System.exit(0);
  }
}
