package main

import (
	"bytes"
	"crypto/x509"
	"encoding/asn1"
	"slices"

	. "coxswain.test/oracles/oracle"
)

// The generators write DER themselves, because crypto/x509 refuses to write most invalid values.

func tagged(tag byte, parts ...[]byte) []byte {
	value := asn1.RawValue{Class: int(tag >> 6), IsCompound: tag&0x20 != 0, Tag: int(tag & 0x1f), Bytes: bytes.Join(parts, nil)}
	return Must(asn1.Marshal(value))
}

func sequence(parts ...[]byte) []byte { return tagged(0x30, parts...) }

func text(tag byte, value string) []byte { return tagged(tag, []byte(value)) }

func integer(value int) []byte { return Must(asn1.Marshal(value)) }

func oid(dotted string) []byte { return tagged(6, Must(Must(x509.ParseOID(dotted)).MarshalBinary())) }

var yes, null = []byte{1, 1, 0xff}, []byte{5, 0}

func when(condition bool, der []byte) []byte {
	if condition {
		return der
	}
	return nil
}

// damage changes, removes, repeats or retags one value, and keeps the lengths around it correct.
func damage(der []byte) []byte {
	var value asn1.RawValue
	if rest, err := asn1.Unmarshal(der, &value); err != nil || len(rest) > 0 {
		return append(slices.Clone(der), 0)
	}
	var parts [][]byte
	for rest := value.Bytes; len(rest) > 0 && (value.IsCompound || der[0] == 4); {
		var part asn1.RawValue
		var err error
		if rest, err = asn1.Unmarshal(rest, &part); err != nil {
			parts = nil
			break
		}
		parts = append(parts, part.FullBytes)
	}
	if len(parts) > 0 && Chance(90) {
		index := Mostly(60, len(parts)-1, Random.IntN(len(parts)))
		parts[index] = damage(parts[index])
		return tagged(der[0], parts...)
	}
	changed := slices.Clone(value.Bytes)
	if len(changed) > 0 {
		changed[Random.IntN(len(changed))] ^= 1 << Random.IntN(8)
	}
	return Pick(nil, slices.Concat(der, der), tagged(der[0]), tagged(der[0], changed), tagged(der[0], changed),
		tagged(der[0], []byte{0}, value.Bytes), tagged(der[0], value.Bytes, []byte{0}),
		tagged(Pick[byte](1, 2, 3, 4, 6, 12, 19, 0x30, 0x31, 0x80, 0xa0, der[0]^0x20), value.Bytes))
}
