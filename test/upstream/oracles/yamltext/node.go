// Package yamltext writes trees as YAML, in the many styles that people and templates use.
package yamltext

import (
	"io"
	"strconv"
	"strings"

	. "coxswain.test/oracles/oracle"
	"go.yaml.in/yaml/v2"
)

// Node is a scalar, a list, a mapping or an alias.
type Node struct {
	// Source is a scalar or an alias as it is written. Each line break in it gets the current indentation.
	Source string
	// Properties are the anchor and the tag.
	Properties    string
	IsList, IsMap bool
	// Items of a mapping alternate between keys and values.
	Items []*Node
}

func Scalar(source string) *Node { return &Node{Source: source} }

func (n *Node) Add(key string, value *Node) { n.Items = append(n.Items, Scalar(key), value) }

// Quoted returns a scalar that has this text, in a random style.
func Quoted(text string) *Node {
	switch {
	case strings.Contains(text, "\n") && Chance(70):
		return Scalar(Pick("|", "|", "|-", "|+") + "\n" + strings.TrimSuffix(text, "\n"))
	case strings.Contains(text, "\n") || Chance(50):
		return Scalar(strconv.Quote(text))
	}
	return Scalar("'" + strings.ReplaceAll(text, "'", "''") + "'")
}

func (n *Node) isBlockScalar() bool {
	return strings.HasPrefix(n.Source, "|") || strings.HasPrefix(n.Source, ">")
}

func (n *Node) needsBlock() bool {
	for _, item := range n.Items {
		if item.needsBlock() {
			return true
		}
	}
	return n.isBlockScalar()
}

func spaces(count int) string { return strings.Repeat(" ", max(count, 0)) }

func lineEnd() string {
	return Mostly(12, "\n", " \n", " # note\n", "\n\n", "\n# note: a\n", "\n      # note\n", "\t\n", "\t# note\n", "\n  \n")
}

func (n *Node) prefix() string {
	if n.Properties == "" {
		return ""
	}
	return n.Properties + " "
}

func (n *Node) flow(indent int) string {
	if !n.IsList && !n.IsMap {
		return n.prefix() + strings.ReplaceAll(n.Source, "\n", "\n"+spaces(indent))
	}
	gap := func() string {
		return Mostly(15, "", " ", "\n"+spaces(indent), "\n", " # note\n"+spaces(indent), "\t")
	}
	parts := []string{}
	for index := 0; index < len(n.Items); index++ {
		part := n.Items[index].flow(indent)
		if n.IsMap {
			index++
			if strings.HasPrefix(part, "*") {
				part += " "
			}
			part += Mostly(5, ": ", " : ", ":\n"+spaces(indent), ":\t") + n.Items[index].flow(indent)
		}
		parts = append(parts, gap()+part)
	}
	body := strings.Join(parts, Mostly(20, ", ", ",", " , "))
	if len(parts) > 0 && Chance(8) {
		body += ","
	}
	if n.IsList {
		return n.prefix() + "[" + body + gap() + "]"
	}
	return n.prefix() + "{" + body + gap() + "}"
}

// after writes the node behind "key:" or "-", which is at this indentation.
func (n *Node) after(indent int, isItem bool) string {
	inner := indent + Mostly(20, 2, 1, 3, 4)
	if n.isBlockScalar() {
		return " " + n.flow(indent+2) + "\n"
	}
	if len(n.Items) == 0 || (Chance(20) && !n.needsBlock()) {
		return Mostly(6, " ", "  ", "\n"+spaces(inner), " \t") + n.flow(inner) + lineEnd()
	}
	if isItem && n.Properties == "" && Chance(85) {
		return " " + n.block(indent + 2)[indent+2:]
	}
	if n.IsList && !isItem && Chance(60) {
		inner = indent
	}
	return strings.TrimRight(" "+n.Properties, " ") + lineEnd() + n.block(inner)
}

func (n *Node) block(indent int) string {
	text := ""
	for index := 0; index < len(n.Items); index++ {
		text += spaces(indent)
		item := n.Items[index]
		if n.IsList {
			text += "-" + item.after(indent, true)
			continue
		}
		index++
		switch {
		case Chance(1):
			text += "? " + item.flow(indent+2) + "\n" + spaces(indent)
		case strings.HasPrefix(item.Source, "*") || Chance(2):
			text += item.flow(indent+2) + " "
		default:
			text += item.flow(indent + 2)
		}
		text += ":" + n.Items[index].after(indent, false)
	}
	return text
}

// Document returns the text of a document, which ends with a line break.
func (n *Node) Document() string {
	if len(n.Items) == 0 || n.Properties != "" || (Chance(8) && !n.needsBlock()) {
		return strings.TrimLeft(n.after(0, false), " \t")
	}
	return n.block(Mostly(4, 0, 2))
}

// Saved returns the text as an editor might save it.
func Saved(text string) string {
	if Chance(15) {
		text = strings.TrimSuffix(text, "\n")
	}
	if Chance(6) {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	return Mostly(3, "", "\ufeff") + text
}

// Mistyped deletes, inserts or replaces one character, or changes the indentation of a line.
func Mistyped(text string) string {
	runes := []rune(text + " ")
	at := Random.IntN(len(runes))
	if Chance(35) {
		for at > 0 && runes[at-1] != '\n' {
			at--
		}
	}
	inserted := Pick("", "", "", " ", " ", "\t", "\n", ":", "-", "- ", "#", "'", `"`, ",", "[", "]", "{", "}", "?", "|", "&", "*", "!", "%")
	if inserted == "" || Chance(20) {
		return string(runes[:at]) + inserted + string(runes[at+1:])
	}
	return string(runes[:at]) + inserted + string(runes[at:])
}

// HasRemainder reports whether invalid text follows the first document. Go's decoders drop it without an error.
func HasRemainder(text string) bool {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	var value any
	if decoder.Decode(&value) != nil {
		return false
	}
	err := decoder.Decode(&value)
	return err != nil && err != io.EOF
}
