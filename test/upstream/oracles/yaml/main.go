// Command yaml prints YAML texts with what sigs.k8s.io/yaml and kubectl's stream decoder make of them.
package main

import (
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"

	. "coxswain.test/oracles/oracle"
	"coxswain.test/oracles/yamltext"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

func main() {
	Run(scalarCase, documentCase, documentCase, strictCase, mistypedCase, streamCase)
}

func decoded(text []byte) any {
	var value any
	if err := utiljson.Unmarshal(text, &value); err != nil {
		panic(err)
	}
	return Exact(value)
}

func converted(kind, text string, convert func([]byte) ([]byte, error)) Case {
	result, err := convert([]byte(text))
	given := Case{Kind: kind, Label: LabelOf(err), Damaged: yamltext.HasRemainder(text), Input: Object{"text": text}}
	if err == nil {
		given.Want = Object{"value": decoded(result)}
	}
	return given
}

func scalarCase() Case {
	return converted("scalar", Pick("a: ", "a: ", "- ")+number()+Mostly(20, "\n", ": b\n"), yaml.YAMLToJSON)
}

func saved() string { return yamltext.Saved(opening() + document() + closing()) }

func documentCase() Case { return converted("document", saved(), yaml.YAMLToJSON) }

func strictCase() Case { return converted("strict", saved(), yaml.YAMLToJSONStrict) }

func mistypedCase() Case {
	// A mistake in an indented document, or in a scalar, mostly ends the document early.
	text := document()
	for !regexp.MustCompile(`^\w+:`).MatchString(text) {
		text = document()
	}
	return converted("mistyped", yamltext.Mistyped(text), yaml.YAMLToJSON)
}

func opening() string {
	return Mostly(20, "", "---\n", "---\n", "# note\n---\n", "--- # note\n", "\n", "%YAML 1.1\n---\n", "---\n---\n")
}

func closing() string { return Mostly(10, "", "...\n", "---\n", "---\nb: 1\n", "\n\n", "# note", "  ") }

// dropsText reports whether the decoder may have dropped text without an error.
func dropsText(text string) bool {
	var value any
	if decoder := json.NewDecoder(strings.NewReader(text)); decoder.Decode(&value) == nil {
		text = text[decoder.InputOffset():]
		if decoder.Decode(&value) == nil {
			return false
		}
	}
	return slices.ContainsFunc(strings.Split(text, "\n---"), yamltext.HasRemainder)
}

func streamCase() Case {
	text := opening()
	for range 1 + Random.IntN(4) {
		if Chance(30) {
			text += Pick(`{"a":1}`, "{\n\t\"a\": [1.0, 1e3, 9007199254740993]\n}", `{"a":"}\u00e9\/"}`, `{"a":1,"a":2}`, `{"a":`, "{a: 1}")
			text += Pick("\n", " ", "\n---\n", "\n---\n")
			continue
		}
		text += Mostly(30, "a: |\n  b\n", document(), "# note\n", "a: |+\n  b\n\n", "a: 'b\n")
		text += Mostly(25, "---\n", "--- \n", "--- # note\n", "---# note\n", "----\n", "--- a: 1\n", "...\n---\n", "...\n", "---\n---\n", "")
	}
	text = yamltext.Saved(text)
	decoder := utilyaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096)
	documents := []any{}
	for {
		var raw json.RawMessage
		err := decoder.Decode(&raw)
		if err == io.EOF {
			return Case{Kind: "stream", Label: "valid", Damaged: dropsText(text), Input: Object{"text": text}, Want: documents}
		}
		if err != nil {
			return Case{Kind: "stream", Label: err.Error(), Input: Object{"text": text}}
		}
		if len(raw) > 0 && string(raw) != "null" {
			documents = append(documents, decoded(raw))
		}
	}
}
