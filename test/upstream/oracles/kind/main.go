// Command kind prints config files and kubeadm patches with what kind makes of them. kind's loader is internal, so this
// program calls the same libraries, with kind's public types.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strings"

	. "coxswain.test/oracles/oracle"
	"coxswain.test/oracles/yamltext"
	yamlv3 "go.yaml.in/yaml/v3"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"
	"sigs.k8s.io/yaml"
)

const apiVersion = "kind.x-k8s.io/v1alpha4"

func main() { Run(fileCase, fileCase, fileCase, patchCase) }

func nameOf(field reflect.StructField) string { return strings.Split(field.Tag.Get("yaml"), ",")[0] }

// plain returns a value with the names that it has in YAML, and without the fields that are empty.
func plain(value reflect.Value) any {
	switch value.Kind() {
	case reflect.Pointer:
		return plain(value.Elem())
	case reflect.Slice:
		items := []any{}
		for index := range value.Len() {
			items = append(items, plain(value.Index(index)))
		}
		return items
	case reflect.Struct:
		members := Object{}
		for _, field := range reflect.VisibleFields(value.Type()) {
			if member := value.FieldByIndex(field.Index); !field.Anonymous && !member.IsZero() {
				members[nameOf(field)] = plain(member)
			}
		}
		return members
	}
	return value.Interface()
}

func fileCase() Case {
	text := Mostly(20, "", "---\n", "# note\n---\n", "--- # note\n", "%YAML 1.1\n---\n", "---\n---\n") + cluster().Document()
	text = yamltext.Saved(text + Mostly(20, "", "---\n", "...\n", "---\nkind: Namespace\n", "---\na: [\n", "--- a\n"))
	config := v1alpha4.Cluster{}
	decoder := yamlv3.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	err := decoder.Decode(&config)
	if err == nil && config.APIVersion != apiVersion {
		err = errors.New("unknown apiVersion")
	}
	given := Case{Kind: "file", Label: LabelOf(err), Input: Object{"text": text}}
	if err == nil {
		given.Want = plain(reflect.ValueOf(config))
	}
	return given
}

func patchCase() Case {
	text := strings.Join(Several(1, 6, func() string {
		return Pick("kind: InitConfiguration\n", "{kind: KubeletConfiguration, maxPods: 0x10}\n", "a: |\n  b\n", "c: no\n", "# note\n", "\n", "d: '\n  ---\n  '\n",
			"---\n", "---\n", "---\n", "--- # note\n", "--- e: 1\n", "-----\n", "f: 1\n...\n")
	}), "")
	if strings.HasSuffix(text, "\n---\n") && Chance(50) {
		text = strings.TrimSuffix(text, "\n")
	}
	given := Case{Kind: "patch", Label: "valid", Input: Object{"text": text}}
	// kind has a copy of this decoder's split function.
	splitter := utilyaml.NewDocumentDecoder(io.NopCloser(strings.NewReader(text)))
	documents := []json.RawMessage{}
	buffer := make([]byte, len(text))
	for {
		length, err := splitter.Read(buffer)
		if err == io.EOF {
			given.Want = documents
			return given
		}
		document, err := yaml.YAMLToJSON(buffer[:length])
		if err != nil {
			given.Label = err.Error()
			return given
		}
		given.Damaged = given.Damaged || yamltext.HasRemainder(string(buffer[:length]))
		if string(document) != "null" {
			documents = append(documents, document)
		}
	}
}
