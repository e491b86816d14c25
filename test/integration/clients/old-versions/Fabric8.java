import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.util.concurrent.CompletableFuture;

/** Runs the scenario of old-versions.test.ts with fabric8. Needs KUBECONFIG and NAME. */
public class Fabric8 {
  public static void main(String[] args) throws Exception {
    String name = System.getenv("NAME");
    try (KubernetesClient client = new KubernetesClientBuilder().build()) {
      System.out.println("nodes " + client.nodes().list().getItems().size());
      ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName(name).endMetadata().addToData("a", "1").build();
      ConfigMap created = client.configMaps().inNamespace("default").resource(map).create();
      System.out.println("created " + created.getData().get("a"));

      try {
        client.configMaps().inNamespace("default").resource(map).create();
      } catch (KubernetesClientException error) {
        System.out.println("again " + error.getCode());
      }

      client.configMaps().inNamespace("default").withName(name).delete();
      CompletableFuture<Watcher.Action> event = new CompletableFuture<>();
      Watcher<ConfigMap> watcher = new Watcher<ConfigMap>() {
        @Override
        public void eventReceived(Action action, ConfigMap resource) {
          event.complete(action);
        }

        @Override
        public void onClose(WatcherException cause) {
          event.completeExceptionally(cause);
        }
      };
      String version = created.getMetadata().getResourceVersion();
      client.configMaps().inNamespace("default").withName(name).withResourceVersion(version).watch(watcher);
      System.out.println("watch " + event.get());
    }
  }
}
