package main

import (
	"crypto"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	_ "crypto/md5"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"strings"

	. "coxswain.test/oracles/oracle"
)

var usualKeys, otherKeys []crypto.Signer

func allowingWeakKeys(run func()) {
	os.Setenv("GODEBUG", "rsa1024min=0")
	defer os.Unsetenv("GODEBUG")
	run()
}

func generateKeys() {
	for range 6 {
		usualKeys = append(usualKeys, Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)))
	}
	for _, curve := range []elliptic.Curve{elliptic.P224(), elliptic.P384(), elliptic.P521()} {
		otherKeys = append(otherKeys, Must(ecdsa.GenerateKey(curve, rand.Reader)))
	}
	otherKeys = append(otherKeys, ed25519.NewKeyFromSeed([]byte(rand.Text() + rand.Text())[:ed25519.SeedSize]))
	allowingWeakKeys(func() {
		for _, bits := range []int{768, 1024, 1280, 1280, 2048} {
			otherKeys = append(otherKeys, Must(rsa.GenerateKey(rand.Reader, bits)))
		}
	})
}

func anyKey() crypto.Signer { return Mostly(30, Pick(usualKeys...), otherKeys...) }

func publicKeyInfo(key any) []byte { return Must(x509.MarshalPKIXPublicKey(key)) }

type digest struct {
	hash                 crypto.Hash
	oid, withRSA, withEC string
}

var digests = []digest{
	{crypto.SHA256, "2.16.840.1.101.3.4.2.1", "1.2.840.113549.1.1.11", "1.2.840.10045.4.3.2"},
	{crypto.SHA384, "2.16.840.1.101.3.4.2.2", "1.2.840.113549.1.1.12", "1.2.840.10045.4.3.3"},
	{crypto.SHA512, "2.16.840.1.101.3.4.2.3", "1.2.840.113549.1.1.13", "1.2.840.10045.4.3.4"},
	{crypto.SHA224, "2.16.840.1.101.3.4.2.4", "1.2.840.113549.1.1.14", "1.2.840.10045.4.3.1"},
	{crypto.SHA1, "1.3.14.3.2.26", "1.2.840.113549.1.1.5", "1.2.840.10045.4.1"},
	{crypto.MD5, "1.2.840.113549.2.5", "1.2.840.113549.1.1.4", "1.2.840.10045.4.1"},
}

type signer struct {
	key       crypto.Signer
	name      string
	algorithm []byte
	options   crypto.SignerOpts
}

// signerOf chooses an algorithm for the key, including some that Go does not allow.
func signerOf(key crypto.Signer) signer {
	switch key := key.(type) {
	case ed25519.PrivateKey:
		return signer{key, "Ed25519", sequence(oid("1.3.101.112"), when(Chance(10), null)), crypto.Hash(0)}
	case *rsa.PrivateKey:
		d := Mostly(50, digests[0], digests...)
		salt := Mostly(20, d.hash.Size(), 20, 1)
		if Chance(50) || key.Size() < d.hash.Size()+salt+2 {
			return signer{key, fmt.Sprint("RSA ", d.hash), sequence(oid(d.withRSA), when(Chance(90), null)), d.hash}
		}
		hash := sequence(oid(d.oid), when(Chance(50), null))
		parameters := sequence(tagged(0xa0, hash), tagged(0xa1, sequence(oid("1.2.840.113549.1.1.8"), hash)), tagged(0xa2, integer(salt)))
		options := &rsa.PSSOptions{Hash: d.hash, SaltLength: salt}
		return signer{key, fmt.Sprint("PSS ", d.hash, salt == d.hash.Size()), sequence(oid("1.2.840.113549.1.1.10"), parameters), options}
	default:
		d := Mostly(8, digests[0], digests...)
		return signer{key, fmt.Sprint("ECDSA ", d.hash), sequence(oid(d.withEC)), d.hash}
	}
}

func (s signer) sign(content []byte) []byte {
	var signature []byte
	allowingWeakKeys(func() { signature = Must(crypto.SignMessage(s.key, rand.Reader, content, s.options)) })
	if Chance(1) {
		signature[len(signature)-1] ^= 1
	}
	return sequence(content, s.algorithm, tagged(3, []byte{0}, signature))
}

func pemOf(label string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}))
}

func blocksOf(text string) (blocks []*pem.Block) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	return blocks
}

func keyBlock(key crypto.Signer, certificate string) string {
	pkcs8 := Must(x509.MarshalPKCS8PrivateKey(key))
	own := pemOf("PRIVATE KEY", pkcs8)
	switch key := key.(type) {
	case *rsa.PrivateKey:
		own = pemOf("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key))
	case *ecdsa.PrivateKey:
		own = pemOf("EC PRIVATE KEY", Must(x509.MarshalECPrivateKey(key)))
	}
	agreement := Must(x509.MarshalPKCS8PrivateKey(Must(ecdh.X25519().GenerateKey(rand.Reader))))
	return Pick(own, own, own, pemOf("PRIVATE KEY", pkcs8), pemOf("PUBLIC KEY", publicKeyInfo(key.Public())), certificate,
		pemOf("EC PARAMETERS", oid("1.2.840.10045.3.1.7")), pemOf("PRIVATE KEY", pkcs8[:len(pkcs8)-1]),
		pemOf("PRIVATE KEY", agreement), pemOf("OTHER PRIVATE KEY", pkcs8), " "+own, strings.ReplaceAll(own, "\n", "\r\n"))
}

// keyCase judges a key file as crypto/tls does for a certificate, and as a file of keys that verify tokens.
func keyCase() Case {
	key := anyKey()
	certificate := pemOf("CERTIFICATE", Must(x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), usualKeys[0])))
	file := strings.Join(Several(0, 2, func() string { return keyBlock(Mostly(20, key, anyKey()), certificate) }), "")
	_, err := tls.X509KeyPair([]byte(certificate), []byte(file))
	verifiers := [][]byte{}
	for _, block := range blocksOf(file) {
		switch public := publicKeyIn(block.Bytes).(type) {
		case *rsa.PublicKey, *ecdsa.PublicKey:
			verifiers = append(verifiers, publicKeyInfo(public))
		}
	}
	want := Object{"pair": LabelOf(err), "verifiers": verifiers}
	return Case{Kind: "keys", Label: LabelOf(err), Input: Object{"certificate": certificate, "file": file}, Want: want}
}

func publicKeyIn(der []byte) any {
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key.Public()
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key.Public()
	}
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return key.(interface{ Public() crypto.PublicKey }).Public()
	}
	if certificate, err := x509.ParseCertificate(der); err == nil {
		return certificate.PublicKey
	}
	key, _ := x509.ParsePKIXPublicKey(der)
	return key
}

func pemCase() Case {
	input := strings.Join(Several(1, 3, func() string {
		block := &pem.Block{Type: Pick("A", "CERTIFICATE", "X509 CRL", "A-B", ""), Bytes: []byte(strings.Repeat("ab?", 30)[:Pick(0, 1, 2, 3, 50)])}
		if Chance(20) {
			block.Headers = map[string]string{"Name": "value"}
		}
		return string(pem.EncodeToMemory(block))
	}), Pick("", "", "\n", "text\n", "text"))
	var edits []string
	for range Random.IntN(3) {
		edit := Pick("", " ", "\t", "\r", "\n", "\v", "=", "-", ":", "A", "\u00a0", "\ufeff", "a: b\n", "-----BEGIN A-----\n", "-----END A-----\n")
		at := Random.IntN(len(input))
		at = Mostly(60, at, 0, at+strings.Index(input[at:], "\n")+Random.IntN(2))
		at = max(0, min(at, len(input)-1))
		input = strings.ToValidUTF8(input[:at]+edit+input[at+Mostly(20, 0, 1):], "")
		edits = append(edits, edit)
	}
	input = Mostly(10, input, strings.ReplaceAll(input, "\n", "\r\n"), strings.TrimSpace(input))
	want := []Object{}
	for _, block := range blocksOf(input) {
		want = append(want, Object{"type": block.Type, "hasHeaders": len(block.Headers) > 0, "bytes": block.Bytes})
	}
	return Case{Kind: "pem", Label: fmt.Sprintf("%x", edits[:min(1, len(edits))]), Input: Object{"text": input}, Want: want}
}
