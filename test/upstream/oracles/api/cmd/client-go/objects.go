package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	informers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/tools/pager"
)

func newSecret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, StringData: map[string]string{"key": name}}
}

// writeTyped creates the namespace and the Secrets a, b and c, which the later steps read.
func writeTyped(ctx context.Context, client clients) error {
	home := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	if _, err := client.CoreV1().Namespaces().Create(ctx, home, metav1.CreateOptions{}); err != nil {
		return err
	}
	secrets := client.CoreV1().Secrets(namespace)
	var stored *corev1.Secret
	var err error
	for _, name := range []string{"a", "b", "c"} {
		if stored, err = secrets.Create(ctx, newSecret(name), metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	stored.Data["key"] = []byte("changed")
	if _, err = secrets.Update(ctx, stored, metav1.UpdateOptions{}); err != nil {
		return err
	}
	if _, err = secrets.Update(ctx, stored, metav1.UpdateOptions{}); !errors.IsConflict(err) {
		return fmt.Errorf("a stale update returned %v", err)
	}
	return nil
}

func applyAndExtract(ctx context.Context, client clients) error {
	configMaps := client.CoreV1().ConfigMaps(namespace)
	apply := func(manager, key, value string) (*corev1.ConfigMap, error) {
		settings := applycorev1.ConfigMap("settings", namespace).WithData(map[string]string{key: value})
		return configMaps.Apply(ctx, settings, metav1.ApplyOptions{FieldManager: manager})
	}
	if _, err := apply("first", "a", "1"); err != nil {
		return err
	}
	if _, err := apply("second", "a", "2"); !errors.IsConflict(err) {
		return fmt.Errorf("an apply of another manager's field returned %v", err)
	}
	stored, err := apply("second", "b", "2")
	if err != nil {
		return err
	}
	owned, err := applycorev1.ExtractConfigMap(stored, "first")
	if err == nil && !maps.Equal(owned.Data, map[string]string{"a": "1"}) {
		return fmt.Errorf("the first manager owns %v", owned.Data)
	}
	return err
}

// runInformer needs only one request, a watch that starts with the existing objects.
func runInformer(ctx context.Context, client clients) error {
	client.requests.take()
	informer := informers.NewSecretInformer(client, namespace, 0, nil)
	deleted := make(chan any, 1)
	handler := cache.ResourceEventHandlerFuncs{DeleteFunc: func(secret any) { deleted <- secret }}
	if _, err := informer.AddEventHandler(handler); err != nil {
		return err
	}
	go informer.RunWithContext(ctx)
	if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
		return ctx.Err()
	}
	if queries := client.requests.take(); len(queries) != 1 || !strings.Contains(queries[0], "sendInitialEvents=true") {
		return fmt.Errorf("the informer sent %q", queries)
	}
	if keys := informer.GetStore().ListKeys(); len(keys) != 3 {
		return fmt.Errorf("the informer has %q", keys)
	}
	if err := client.CoreV1().Secrets(namespace).Delete(ctx, "c", metav1.DeleteOptions{}); err != nil {
		return err
	}
	select {
	case <-deleted:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func listInPages(ctx context.Context, client clients) error {
	client.requests.take()
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return client.CoreV1().Secrets(namespace).List(ctx, options)
	})
	var names []string
	err := pages.EachListItem(ctx, metav1.ListOptions{Limit: 1}, func(item runtime.Object) error {
		names = append(names, item.(*corev1.Secret).Name)
		return nil
	})
	if queries := client.requests.take(); err == nil && (len(queries) != 2 || !slices.Equal(names, []string{"a", "b"})) {
		return fmt.Errorf("the queries %q returned %q", queries, names)
	}
	return err
}

// electLeader lets two candidates lead in turn. The Lease is short, because client-go fails to release it if
// the cancellation interrupts a renewal.
func electLeader(ctx context.Context, client clients) error {
	for _, identity := range []string{"first", "second"} {
		term, resign := context.WithCancel(ctx)
		leaderelection.RunOrDie(term, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta:  metav1.ObjectMeta{Namespace: namespace, Name: "leader"},
				Client:     client.CoordinationV1(),
				LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
			},
			LeaseDuration:   10 * time.Second,
			RenewDeadline:   8 * time.Second,
			RetryPeriod:     time.Second,
			ReleaseOnCancel: true,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(context.Context) { resign() },
				OnStoppedLeading: resign,
			},
		})
	}
	return ctx.Err()
}
