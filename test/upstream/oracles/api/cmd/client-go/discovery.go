package main

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/openapi"
)

// The types of these groups are in other modules.
var foreignGroups = []string{"apiextensions.k8s.io", "apiregistration.k8s.io"}

// readEveryResource lists each served resource in JSON and protobuf. It fails on a kind or a field that the version's
// types lack.
func readEveryResource(ctx context.Context, client clients) error {
	_, lists, err := client.Discovery().ServerGroupsAndResources()
	if err != nil {
		return err
	}
	decoder := serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict).UniversalDeserializer()
	var failures []error
	count := 0
	for _, list := range lists {
		groupVersion, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			return err
		}
		prefix := "/apis"
		if groupVersion.Group == "" {
			prefix = "/api"
		}
		for _, resource := range list.APIResources {
			if !slices.Contains(resource.Verbs, "watch") || slices.Contains(foreignGroups, groupVersion.Group) {
				continue
			}
			count++
			url := path.Join(prefix, list.GroupVersion, resource.Name)
			for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
				body, err := client.RESTClient().Get().AbsPath(url).SetHeader("Accept", mediaType).DoRaw(ctx)
				if err == nil {
					_, err = runtime.Decode(decoder, body)
				}
				if err != nil {
					failures = append(failures, fmt.Errorf("%s as %s: %w", url, mediaType, err))
				}
			}
		}
	}
	if count < 50 {
		return fmt.Errorf("discovery has only %d resources", count)
	}
	return errors.Join(failures...)
}

// readOpenAPI parses the document of version 2, and builds a field manager's types from those of version 3.
func readOpenAPI(_ context.Context, client clients) error {
	if _, err := client.Discovery().OpenAPISchema(); err != nil {
		return err
	}
	_, err := openapi.NewTypeConverter(client.Discovery().OpenAPIV3(), false)
	return err
}
