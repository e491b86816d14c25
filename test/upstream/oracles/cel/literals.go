package main

import (
	"strconv"
	"strings"

	. "coxswain.test/oracles/oracle"
	"github.com/google/cel-go/common/types"
)

var addresses = []string{"10.0.0.1", "127.0.0.1", "0.0.0.0", "255.255.255.255", "224.0.0.1", "169.254.0.1", "::", "::1", "2001:db8::1",
	"2001:DB8:0:0:1:0:0:1", "fe80::1", "ff02::1", "fe80::1%eth0", "::ffff:1.2.3.4", "::1.2.3.4", "010.0.0.1", "1.2.3"}

var networks = []string{"10.0.0.0/8", "10.0.0.1/24", "10.0.0.1/32", "0.0.0.0/0", "::/0", "2001:db8::1/32", "10.0.0.0/33", "10.0.0.0/08", "::ffff:1.2.3.4/120"}

// texts has the strings for each topic.
var texts = map[string][]string{
	"":     {"", "a", "b", "ab", "abc", "Always", " a b ", "a,b,,c", "é😀z", "ÀB", "\ta\n", "\u00a0a\u0085", `a"\b`, "the quick brown fox jumps over", "1", "\uffff"},
	"ip":   addresses,
	"cidr": networks,
	"url": {"https://example.test", "https://u:p@example.test:8443/a%20b/c?k=1&k=2&l#f", "/a/b?c=d+e", "http://[::1]:80/", "a/b", "//a/b", "mailto:a@b",
		"HTTP://A.test:/é", "http://a b/", "http://a/%zz", "http://a:x/", "*", "http://a/b c?d=%zz&e;f=1", "file:///a%2Fb", "http://a#f", ""},
	"quantity": {"1", "0", "-1", "100m", "1.5", "1Gi", "1.5Gi", "1e3", "1E", "50k", "0.1n", "9Ei", "1000000000000000000000", "9223372036854775807", "+.5", "1.", "1.0", "1000m", "1 Gi", "1K", "e", ""},
	"semver":   {"1.2.3", "1.2.4", "0.0.0", "1.2.3-alpha.1", "1.2.3-alpha.b", "1.2.3-1+b", "v1.2", "1", "01.02.03", "1.2.3-01", "1.2-a", "1.2.3.4", " 1.2.3", "9223372036854775808.0.0", ""},
	"duration": {"1h", "90m", "-1.5s", "0", "1h2m3s4ms", "1ns", "1µs", ".5h", "2562047h", "2562048h", "1d", "1", ""},
	"timestamp": {"2024-02-29T23:30:00Z", "1970-01-01T00:00:00Z", "1969-12-31T23:59:59.999Z", "2024-03-10T02:30:00.123456789-08:00", "0001-01-01T00:00:00Z",
		"9999-12-31T23:59:59Z", "2023-02-29T00:00:00Z", "2024-01-01", "2024-01-01t00:00:00z", "2024-01-01T00:00:00,5Z", "2024-01-01T1:00:00Z", "2024-01-01T00:00:00+24:00"},
	"zone":    {"UTC", "America/New_York", "Asia/Kolkata", "+02:00", "-03:30", "-00:30", "02:00", "2:5", "", "Nowhere", "utc"},
	"pattern": {"a", "^a.*$", "[a-z]+", "", "a*", `\d+`, `\bb`, "(?i)A", `\pL`, "(a)|b", "[[:alpha:]]", ".", "(", `\1`, "(?=a)", "a{1001}", "(?P<n>a)", `\z`},
	"number":  {"1", "-1", "+1", "007", "1.5", "1e3", "0x10", "0x1p2", "1_0", " 1", "", "9223372036854775808", "NaN", "inf", "-Infinity", "1e999", ".5", "true", "T", "0", "False", "tRUE"},
	"name":    {"dns1123Label", "dns1123Subdomain", "dns1035Label", "qualifiedName", "dns1123LabelPrefix", "labelValue", "uri", "uuid", "byte", "date", "datetime", "other"},
	"named": {"a", "a-", "A", "a.b", "a/b", "1a", "", "a_b", strings.Repeat("a", 64), "http://a/b", "123e4567-e89b-12d3-a456-426614174000", "123e4567e89b12d3a456426614174000",
		"YQ==", "YQ", "2024-02-29", "2023-02-29", "2024-01-01T00:00:00Z", "2024-01-01t00:00:00z", "2024-01-01T00:00:00"},
	"format": {"%s", "%s", "%s", "a %s", "%d", "%f", "%.2f", "%.0f", "%e", "%.1e", "%x", "%X", "%o", "%b", "%% %s", "%s %s", "%", "%5d", "a"},
}

// topicOf returns the topic of the strings that are interesting as an argument of a function. A target has index 0.
func topicOf(function string, index int) string {
	switch lower := strings.ToLower(function); {
	case function == "int" || function == "uint" || function == "double" || function == "bool":
		return "number"
	case function == "matches" || strings.HasPrefix(function, "find"):
		return []string{"", "pattern", ""}[index]
	case function == "format.named":
		return "name"
	case function == "validate":
		return "named"
	case strings.HasPrefix(function, "get"):
		return "zone"
	default:
		for _, topic := range []string{"cidr", "ip", "url", "quantity", "semver", "duration", "timestamp", "format"} {
			if strings.Contains(lower, topic) {
				return topic
			}
		}
	}
	return ""
}

func stringLiteral(topic string) string {
	if topic == "" && Chance(8) {
		return Pick(`r'a\b'`, `"""a"b"""`, `'\x41\101\u00e9\U0001F600'`, `'\?\a\v'`, "'''a\nb'''", `'\xe9'`)
	}
	text := Pick(texts[topic]...)
	if runes := []rune(text); topic != "" && topic != "zone" && len(runes) > 0 && Chance(10) {
		at := Random.IntN(len(runes))
		text = string(runes[:at]) + Pick("", "0", "9", ".", ":", "-", "%", "/", "A") + string(runes[at+Random.IntN(2):])
	}
	return strconv.Quote(text)
}

// literal returns a constant of a type that has no parameters.
func literal(of *types.Type, topic string) string {
	switch of.Kind() {
	case types.BoolKind:
		return Pick("true", "false")
	case types.IntKind:
		return Mostly(15, Pick("0", "1", "1", "2", "3", "-1"), "7", "0x10", "-5", "1700000000", "9007199254740993", "9223372036854775807", "-9223372036854775808")
	case types.UintKind:
		return Mostly(20, Pick("0u", "1u", "2U"), "0xffu", "9223372036854775808u", "18446744073709551615u")
	case types.DoubleKind:
		return Mostly(35, Pick("0.0", "1.0", "1.5", "-2.5"), "-0.0", ".125", "1e21", "1e-7", "1234567.891", "1e308", "9007199254740992.0",
			"9223372036854775808.0", "-9223372036854775808.0", "(0.0 / 0.0)", "(1.0 / 0.0)")
	case types.StringKind:
		return stringLiteral(topic)
	case types.BytesKind:
		return Pick("b''", "b'a'", "b'abc'", "b'é'", `b'\xff\000'`, "b'the quick brown fox'")
	case types.NullTypeKind:
		return "null"
	case types.DurationKind:
		return "duration(" + strconv.Quote(Pick(texts["duration"][:9]...)) + ")"
	case types.TimestampKind:
		return "timestamp(" + strconv.Quote(Pick(texts["timestamp"][:6]...)) + ")"
	}
	return Pick("int", "string", "list", "map", "type", "null_type", "google.protobuf.Duration", "optional_type")
}
