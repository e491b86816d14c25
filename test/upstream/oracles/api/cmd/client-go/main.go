// Command client-go uses a control plane without nodes through the main parts of client-go, with their defaults.
// It takes the path of a kubeconfig, and prints one line for each step: its name, and `ok` or the error.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const namespace = "client-go"

type clients struct {
	*kubernetes.Clientset
	config   *rest.Config
	requests *requestLog
}

var steps = []struct {
	name string
	run  func(context.Context, clients) error
}{
	{"typed clients", writeTyped},
	{"apply configurations", applyAndExtract},
	{"informer", runInformer},
	{"pager", listInPages},
	{"leader election", electLeader},
	{"every resource", readEveryResource},
	{"OpenAPI", readOpenAPI},
}

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	requests := &requestLog{}
	config.Wrap(requests.wrap)
	all := clients{kubernetes.NewForConfigOrDie(config), config, requests}
	for _, step := range steps {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		result := "ok"
		if err := step.run(ctx, all); err != nil {
			result = err.Error()
		}
		cancel()
		fmt.Printf("%s: %s\n", step.name, result)
	}
}
