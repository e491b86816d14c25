// Command crd-server is the part of kube-apiserver that serves CustomResourceDefinitions and their objects.
// It takes the flags of kube-apiserver, and ignores those of the other parts. It has no authentication, authorization
// or admission, so it listens only on loopback.
package main

import (
	"context"
	"log"
	"net"
	"os"

	"github.com/spf13/pflag"
	"go.opentelemetry.io/otel/trace/noop"
	"k8s.io/apiextensions-apiserver/pkg/apiserver"
	"k8s.io/apiextensions-apiserver/pkg/cmd/server/options"
	"k8s.io/apiextensions-apiserver/pkg/generated/openapi"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	openapinames "k8s.io/apiserver/pkg/endpoints/openapi"
	"k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/kubernetes/scheme"
)

func main() {
	// The name of the program becomes the field manager of its own writes.
	os.Args[0] = "kube-apiserver"
	settings := options.NewCustomResourceDefinitionsServerOptions(os.Stdout, os.Stderr)
	recommended := settings.RecommendedOptions
	recommended.Authentication = nil
	recommended.Authorization = nil
	recommended.Admission = nil
	recommended.CoreAPI = nil

	flags := pflag.NewFlagSet("crd-server", pflag.ExitOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	settings.AddFlags(flags)
	check(flags.Parse(os.Args[1:]))
	recommended.SecureServing.BindAddress = net.IPv4(127, 0, 0, 1)
	check(settings.ServerRunOptions.ComponentGlobalsRegistry.Set())
	check(settings.Complete())

	crdServer, err := newConfig(settings).Complete().New(server.NewEmptyDelegate())
	check(err)
	// The server keeps nothing worth a graceful shutdown, so a signal simply ends it.
	check(crdServer.GenericAPIServer.PrepareRun().RunWithContext(context.Background()))
}

// The library's own Config needs another API server, in which it looks up the Services of conversion webhooks.
func newConfig(settings *options.CustomResourceDefinitionsServerOptions) *apiserver.Config {
	generic := server.NewRecommendedConfig(apiserver.Codecs)
	check(settings.ServerRunOptions.ApplyTo(&generic.Config))
	check(settings.RecommendedOptions.ApplyTo(generic))
	generic.MergedResourceConfig = apiserver.DefaultAPIResourceConfigSource()
	names := openapinames.NewDefinitionNamer(apiserver.Scheme, scheme.Scheme)
	generic.OpenAPIV3Config = server.DefaultOpenAPIV3Config(openapi.GetOpenAPIDefinitions, names)

	customStorage := server.NewConfig(apiserver.Codecs)
	etcd := *settings.RecommendedOptions.Etcd
	etcd.StorageConfig.Codec = unstructured.UnstructuredJSONScheme
	etcd.SkipHealthEndpoints = true
	check(etcd.ApplyTo(customStorage))

	return &apiserver.Config{
		GenericConfig: generic,
		ExtraConfig: apiserver.ExtraConfig{
			CRDRESTOptionsGetter: customStorage.RESTOptionsGetter,
			MasterCount:          1,
			ServiceResolver:      webhook.NewDefaultServiceResolver(),
			AuthResolverWrapper: webhook.NewDefaultAuthenticationInfoResolverWrapper(
				nil, nil, generic.LoopbackClientConfig, noop.NewTracerProvider()),
		},
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
