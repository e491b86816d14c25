package main

import (
	"strings"

	. "coxswain.test/oracles/oracle"
	. "coxswain.test/oracles/yamltext"
)

// number returns a plain scalar that is, or almost is, a number or a time.
func number() string {
	parts := Several(1, 3, func() string {
		return Pick("0", "1", "7", "9", "10", "00", "_", ".", ".", "e", "E3", "e-7", "e+21", "-", "0x", "0X", "0b", "0o", "f", "p2", ":30",
			"9007199254740993", "9223372036854775808", "18446744073709551615", "123456789", "inf", "Inf", "nan", "2024-02-30", "2024-1-2", "T03:04:05Z")
	})
	return Mostly(12, "", "!!int ", "!!float ", "!!str ", "! ") + Mostly(25, "", "-", "+") + Mostly(40, "", "1", "0", ".5") + strings.Join(parts, "")
}

func lines() string {
	return strings.Join(Several(1, 4, func() string {
		return Mostly(50, "some text", "", "", "  indented", "a: b", "# no comment", "- a", "ends ", "a\tb", "\tafter a tab", " ", "é😀", `a\nb`, "---")
	}), "\n")
}

func scalar() string {
	switch Random.IntN(12) {
	case 0:
		return Pick("yes", "No", "on", "OFF", "y", "n", "true", "False", "tRUE", "~", "null", "", "", "=", "<<", "2024-01-02", "12:30:45")
	case 1:
		return Pick("0", "80", "-1", "0644", "1.10", "1e3", "0x1F", "1_000", "100m", "1Gi", "1.2.3", "9007199254740993")
	case 2:
		return Pick("a b", "a:b", "a#b", "http://a/b?c=d", "-a", "--flag=a", "a,b", "a[0]", "$(A)", "${A}", "a'b", `a"b`, ":a", "::1", "?a", "a?",
			"a - b", "a\tb", "é😀", "a\u00a0", "a\nb", "a\n\nb", "a\n- b", "a!", "a*", "a&b", "a|b", "50%", `\n`, "...", "---a")
	case 3:
		return Pick("|", "|", ">", "|-", ">-", "|+", ">+", "|2", ">2-", "| # note") + "\n" + lines()
	case 4:
		return `"` + strings.Join(Several(0, 3, func() string {
			return Mostly(4, Pick("a", " ", "#", ": ", "'", `\n`, `\t`, `\"`, `\\`, `\'`, `\x41`, `\xe9`, `\u00e9`, `\U0001F600`, `\0`, `\e`, `\ `, `\_`, `\N`,
				"\n", "\n\n", "\\\n", "\t", "yes", "1"), `\d`, `\/`, `\ud83d\ude00`, `\u12`, "\u2028", "\u0085", "\x7f")
		}), "") + `"`
	case 5:
		return "'" + strings.Join(Several(0, 3, func() string { return Pick("a", " ", "''", `\`, `"`, "\n", "\n\n", " #", "1") }), "") + "'"
	}
	return Pick("a", "nginx", "v1")
}

type tree struct{ anchors []string }

func (t *tree) key() *Node {
	if Chance(88) {
		return Scalar(Pick("a", "b", "c", "d", "e", "f", "g", "h", "name", "a.b/c", "a b", `"a"`, `'k: l'`, "-k", "k:l", "__proto__", `""`))
	}
	// No two of these are different keys with the same JSON key, of which Go would keep a random one.
	return Scalar(Mostly(10, Pick("1", "0x1", "on", "true", "N", "1.5", "1e7", "2024-01-02", `"<<"`, "!!str 2", "&k k", "="),
		"~", "[a]", "{a: b}", "18446744073709551615"))
}

func (t *tree) alias() *Node { return Scalar("*" + Pick(t.anchors...)) }

func (t *tree) node(depth int) *Node {
	node := &Node{}
	switch choice := Random.IntN(10); {
	case depth > 0 && len(t.anchors) > 0 && Chance(12):
		return t.alias()
	case depth == 0 && choice < 9, depth < 3 && choice < 2:
		node.IsMap = true
		for range Random.IntN(4) + max(1-depth, 0) {
			if len(t.anchors) > 0 && Chance(15) {
				node.Add("<<", Mostly(30, t.alias(), &Node{IsList: true, Items: Several(0, 2, t.alias)}, Scalar("{a: 1, b: 2}")))
			} else {
				node.Items = append(node.Items, t.key(), t.node(depth+1))
			}
		}
	case depth < 3 && choice < 4:
		node.IsList = true
		node.Items = Several(0, 3, func() *Node { return t.node(depth + 1) })
	default:
		node.Source = scalar()
	}
	if Chance(3) {
		node.Properties = Pick("!!str", "!!str", "!", "!Ref", "!!int", "!!float", "!!bool", "!!null", "!!map", "!!seq", "!!binary", "!!timestamp", "!!set")
	}
	if Chance(5) || (node.IsMap && depth > 0 && Chance(40)) {
		t.anchors = append(t.anchors, Pick("a", "b", "base-1", "x_y"))
		node.Properties = strings.TrimSpace(node.Properties + " &" + t.anchors[len(t.anchors)-1])
	}
	return node
}

func document() string { return (&tree{}).node(0).Document() }
