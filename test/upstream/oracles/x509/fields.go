package main

import (
	"net"
	"unicode/utf16"

	. "coxswain.test/oracles/oracle"
)

func attributeValue() []byte {
	value := Pick("alice", "dev", "ops", "system:masters", "a+b@example.com", "Doe, Jane", "a\nO=b", " x ", "*&", "wörk", "", "42")
	var wide []byte
	for _, unit := range utf16.Encode([]rune(value + Pick("", "", "\x00", "\U0001F600"))) {
		wide = append(wide, byte(unit>>8), byte(unit))
	}
	return Mostly(12, text(12, value), text(19, value), text(22, value), text(20, value), text(18, value), tagged(30, wide),
		text(26, value), text(12, "\xff"), integer(7))
}

// distinguishedName has repeated attributes, both in one set and in several.
func distinguishedName() []byte {
	attribute := func() []byte {
		return sequence(oid(Mostly(40, Pick("2.5.4.3", "2.5.4.10"), "2.5.4.5", "2.5.4.6", "2.5.4.7", "2.5.4.8", "2.5.4.9", "2.5.4.11",
			"2.5.4.17", "1.2.840.113549.1.9.1", "1.3.6.1.4.1.57683.2")), attributeValue())
	}
	return sequence(Several(0, 3, func() []byte { return tagged(0x31, Several(1, 2, attribute)...) })...)
}

func domain() string {
	return Mostly(25, Pick("example.com", "a.example.com", "b.a.example.com", "*.example.com", "other.org"), "A.Example.COM",
		"aexample.com", "a.example.com.", ".example.com", "a..example.com", "", "*", "*a.example.com", "a.*.com", "a b.example.com",
		"a_b.example.com", "-a.example.com", "ü.example.com", "10.0.0.1", "com")
}

func address() []byte {
	ip := net.ParseIP(Pick("10.0.0.1", "10.1.2.3", "11.0.0.1", "2001:db8::1", "::1"))
	if short := ip.To4(); short != nil && Chance(85) {
		return short
	}
	return ip[:Mostly(3, 16, 5)]
}

func email() string {
	return Mostly(25, "a@", "A@", `"a"@`, `\a@`, `"a b"@`, "a..b@", ".a@", "@", "", "a@b@", "a b@", `"a@`) + domain()
}

func uri() string {
	return Mostly(20, "spiffe://", "https://u:p@", "//", "urn:", "", "/", "://", "a://b c@", "1:") +
		Mostly(12, domain(), "[::1]", "[::1", "[1.2.3.4]", "a:b", "a|b", "a%41") + Mostly(20, "/a", ":443", ":", "/%zz", "?%zz", "#%zz", "/\x01")
}

func alternativeNames() []byte {
	return sequence(Several(Mostly(5, 1, 0), 2, func() []byte {
		return Pick(text(0x82, domain()), text(0x82, domain()), text(0x82, domain()), tagged(0x87, address()), text(0x81, email()),
			text(0x86, uri()), Mostly(30, text(0x82, "example.com"), tagged(0xa4, sequence())))
	})...)
}

func nameConstraints() []byte {
	subtree := func() []byte {
		name := Mostly(15, Pick("example.com", ".example.com", "a.example.com"), domain())
		ip := address()
		mask := net.CIDRMask(Pick(0, 8, 16, 32), len(ip)*8)
		if len(mask) > 0 && Chance(5) {
			mask[len(mask)-1] |= 1
		}
		return sequence(Pick(text(0x82, name), text(0x82, name), text(0x86, name), text(0x81, Pick(name, email())),
			tagged(0x87, net.IP(ip).Mask(mask), mask), Mostly(30, text(0x82, name), tagged(0xa4, sequence()))))
	}
	return sequence(when(Chance(60), tagged(0xa0, Several(1, 2, subtree)...)), when(Chance(70), tagged(0xa1, Several(1, 2, subtree)...)))
}

func extension(id string, criticalPercent int, value []byte) []byte {
	return sequence(oid(id), when(Chance(criticalPercent), yes), tagged(4, value))
}

func policy() []byte {
	return oid(Mostly(10, Pick("1.2.3", "1.2.4", "2.5.29.32.0"), "2.25.329800735698586629295641978511506172918"))
}

func policyExtensions(isCA bool) [][]byte {
	first, second := sequence(policy()), sequence(policy())
	count := func(tag byte) []byte { return tagged(tag, []byte{byte(Random.IntN(3))}) }
	return [][]byte{
		when(Chance(88), extension("2.5.29.32", 20, sequence(first, when(string(first) != string(second) || Chance(5), second)))),
		when(Chance(50), extension("2.5.29.36", 50, sequence(when(Chance(80), count(0x80)), when(Chance(30), count(0x81))))),
		when(isCA && Chance(30), extension("2.5.29.33", 50, sequence(sequence(Mostly(10, oid("1.2.3"), policy()), Mostly(10, oid("1.2.4"), policy()))))),
		when(isCA && Chance(25), extension("2.5.29.54", 50, count(2))),
	}
}

// extensions are mostly valid for the role. The focus makes one group of them more likely, so that chains reach its rules.
func extensions(isCA bool, focus string) [][]byte {
	rare := 2
	if focus == "any" {
		rare = 12
	}
	usage := func() []byte {
		return oid(Pick("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2", "1.3.6.1.5.5.7.3.2", "2.5.29.37.0", "1.2.3"))
	}
	link := text(0x86, "http://example.com")
	all := [][]byte{
		when(!Chance(rare), extension("2.5.29.19", 50, sequence(when(isCA != Chance(rare), yes), when(Chance(2*rare), integer(Pick(0, 0, 1, 1, 2, -1)))))),
		when(Chance(30), extension("2.5.29.15", 50, tagged(3, Mostly(3*rare, []byte{2, 0x84}, []byte{7, 0x80}, []byte{0}, []byte{7, 0, 0x80}, []byte{0, 0, 1})))),
		when(Chance(3*rare), extension("2.5.29.37", 10, sequence(Several(0, 2, usage)...))),
		when(focus != "policies" && Chance(map[bool]int{true: 10, false: 90}[isCA]), extension("2.5.29.17", 20, alternativeNames())),
		when(isCA && (Chance(rare) || focus == "names" && Chance(70)), extension("2.5.29.30", 50, nameConstraints())),
		when(Chance(20), extension("2.5.29.14", rare, text(4, Pick("1", "2")))),
		when(Chance(20), extension("2.5.29.35", rare, sequence(text(0x80, Pick("1", "2"))))),
		when(Chance(rare), extension("2.5.29.31", 20, sequence(sequence(tagged(0xa0, tagged(Mostly[byte](20, 0xa0, 0xa1), link)))))),
		when(Chance(rare), extension("1.3.6.1.5.5.7.1.1", 20, sequence(sequence(oid("1.3.6.1.5.5.7.48.1"), link)))),
		when(Chance(rare), extension(Pick("1.2.3.4", "2.5.29.18", "2.5.29.19"), 40, sequence())),
	}
	if focus == "policies" || Chance(rare) {
		all = append(all, policyExtensions(isCA)...)
	}
	return all
}

func validity() []byte {
	from := Mostly(4, text(23, "250101000000Z"), text(24, "20250101000000Z"), text(23, "2501010000Z"), text(23, "250101000000+0130"),
		text(23, "250101000000+0000"), text(23, "250230000000Z"), text(24, "20250101000000.5Z"), text(23, "500101000000Z"), text(23, "270101000000Z"))
	return sequence(from, Mostly(4, text(23, "491231235959Z"), text(24, "99991231235959Z"), text(23, "260101000000Z"), text(23, "251231235959Z"), text(23, "300101240000Z")))
}
