package e2e

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func install(cluster *Cluster) {
	cluster.Run("kubectl", "create", "deployment", "web", "--image=nginx")
	cluster.Run("kubectl", "create", "service", "nodeport", "web", "--tcp=80")
	cluster.Run("kubectl", "rollout", "status", "deployment/web", "--timeout=2m")
}

func TestEachFindsNginxAndDeletesIt(t *testing.T) {
	for _, name := range []string{"first", "second"} {
		t.Run(name, func(t *testing.T) {
			cluster := NewCluster(t)
			response, err := http.Get(cluster.URL("web"))
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			page, _ := io.ReadAll(response.Body)
			if !strings.Contains(string(page), "Welcome to nginx") {
				t.Fatalf("unexpected page: %s", page)
			}
			cluster.Run("kubectl", "delete", "deployment", "web")
		})
	}
}
