package main

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"strings"
	"time"

	. "coxswain.test/oracles/oracle"
)

type entity struct {
	name []byte
	key  crypto.Signer
}

func certificateContent(subject, issuer entity, by signer, extensions [][]byte) []byte {
	version := Mostly(3, 2, 0, 0, 1, 3)
	return sequence(when(version > 0, tagged(0xa0, integer(version))), integer(Mostly(1, 1+Random.IntN(1000), 0, -5)), by.algorithm,
		issuer.name, validity(), subject.name, publicKeyInfo(subject.key.Public()), when(version > 1, tagged(0xa3, sequence(extensions...))))
}

func list[T any](items []T) []T { return append([]T{}, items...) }

func subjectFields(name pkix.Name) Object {
	uids := []string{}
	for _, attribute := range name.Names {
		if uid, ok := attribute.Value.(string); ok && attribute.Type.String() == "1.3.6.1.4.1.57683.2" {
			uids = append(uids, uid)
		}
	}
	return Object{"commonName": name.CommonName, "serialNumber": name.SerialNumber, "countries": list(name.Country),
		"provinces": list(name.Province), "localities": list(name.Locality), "streetAddresses": list(name.StreetAddress),
		"postalCodes": list(name.PostalCode), "organizations": list(name.Organization),
		"organizationalUnits": list(name.OrganizationalUnit), "uids": uids}
}

// nameFields only counts URIs, because Go does not keep their text.
func nameFields(dnsNames, emails []string, ips []net.IP, uriCount int) Object {
	raw := [][]byte{}
	for _, ip := range ips {
		raw = append(raw, ip)
	}
	return Object{"dnsNames": list(dnsNames), "emailAddresses": list(emails), "ips": raw, "uris": uriCount}
}

func certificateCase() Case {
	subject := entity{distinguishedName(), anyKey()}
	by := signerOf(Pick(usualKeys...))
	content := certificateContent(subject, entity{name: sequence()}, by, extensions(Chance(30), Pick("any", "names", "policies")))
	damaged := Chance(40)
	if damaged {
		content = damage(content)
	}
	der := by.sign(content)
	hosts := Several(4, 4, func() string { return Mostly(25, domain(), "10.0.0.1", "::ffff:10.0.0.1", "[::1]", "c.example.com") })
	result := Case{Kind: "certificate", Damaged: damaged, Input: Object{"der": der, "hosts": hosts}}
	c, err := x509.ParseCertificate(der)
	if result.Label = LabelOf(err); err != nil {
		return result
	}
	matches := []bool{}
	for _, host := range hosts {
		matches = append(matches, c.VerifyHostname(host) == nil)
	}
	result.Want = Object{"subject": subjectFields(c.Subject), "names": nameFields(c.DNSNames, c.EmailAddresses, c.IPAddresses, len(c.URIs)),
		"notBeforeMs": c.NotBefore.UnixMilli(), "notAfterMs": c.NotAfter.UnixMilli(), "isCa": c.IsCA,
		"hasUnhandledExtension": len(c.UnhandledCriticalExtensions) > 0, "matches": matches}
	return result
}

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func chainCase() Case {
	focus := Pick("any", "names", "names", "policies")
	named := func(name string) entity {
		return entity{sequence(tagged(0x31, sequence(oid("2.5.4.3"), text(12, name)))), anyKey()}
	}
	var algorithms []string
	issue := func(subject, issuer entity, isCA bool) []byte {
		by := signerOf(Mostly(1, issuer.key, anyKey()))
		algorithms = append(algorithms, by.name)
		return by.sign(certificateContent(subject, issuer, by, extensions(isCA, focus)))
	}
	issuer := named("root")
	roots := [][]byte{issue(issuer, issuer, true)}
	sent := [][]byte{}
	for depth := range Pick(0, 0, 1, 1, 2, 3) {
		next := named(Mostly(15, fmt.Sprint("middle ", depth), "root", "middle 0"))
		sent = append(sent, issue(next, issuer, true))
		if Chance(5) {
			sent = append(sent, issue(issuer, next, true))
		}
		if Chance(5) {
			roots = append(roots, sent[len(sent)-1])
		}
		issuer = next
	}
	leaf := issue(named(Mostly(5, "leaf", "root")), issuer, false)
	if Chance(2) {
		roots = append(roots, leaf)
	}
	Random.Shuffle(len(sent), func(i, j int) { sent[i], sent[j] = sent[j], sent[i] })
	bundle := ""
	for _, root := range roots {
		bundle += pemOf("CERTIFICATE", root)
	}
	err := verifyClient(leaf, sent, bundle)
	label := LabelOf(err)
	if focus == "any" && (err == nil || strings.Contains(label, "unknown authority")) {
		label = fmt.Sprint(algorithms[len(algorithms)-1], err == nil)
	}
	input := Object{"leaf": leaf, "sent": sent, "bundle": bundle, "nowMs": now.UnixMilli()}
	return Case{Kind: "chain", Label: focus + " " + label, Input: input, Want: err == nil}
}

// verifyClient includes the checks of the TLS handshake: all certificates must parse, and the key must be usable.
func verifyClient(leaf []byte, sent [][]byte, bundle string) error {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	options.Roots.AppendCertsFromPEM([]byte(bundle))
	for _, der := range sent {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return fmt.Errorf("malformed intermediate")
		}
		options.Intermediates.AddCert(c)
	}
	c, err := x509.ParseCertificate(leaf)
	if err != nil {
		return fmt.Errorf("malformed leaf")
	}
	if key, ok := c.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() < 1024 {
		return fmt.Errorf("weak key")
	}
	_, err = c.Verify(options)
	return err
}

func requestCase() Case {
	key := Mostly(50, anyKey(), otherKeys...)
	by := signerOf(Mostly(3, key, anyKey()))
	attribute := func() []byte {
		names := extension("2.5.29.17", 10, alternativeNames())
		requested := sequence(when(Chance(85), names), when(Chance(3), names), when(Chance(20), extension("2.5.29.19", 50, sequence(yes))))
		return Mostly(20, sequence(oid("1.2.840.113549.1.9.14"), tagged(0x31, requested)), sequence(oid("1.2.840.113549.1.9.7"), tagged(0x31, text(12, "x"))))
	}
	content := sequence(integer(Mostly(3, 0, 1)), distinguishedName(), publicKeyInfo(key.Public()), when(Chance(98), tagged(0xa0, Several(0, Mostly(20, 1, 2), attribute)...)))
	damaged := Chance(30)
	if damaged {
		content = damage(content)
	}
	der := by.sign(content)
	result := Case{Kind: "request", Damaged: damaged, Input: Object{"pem": pemOf("CERTIFICATE REQUEST", der)}}
	r, err := x509.ParseCertificateRequest(der)
	if err != nil {
		result.Label, _, _ = strings.Cut(err.Error(), "(")
		return result
	}
	want := Object{"subject": subjectFields(r.Subject), "names": nameFields(r.DNSNames, r.EmailAddresses, r.IPAddresses, len(r.URIs)), "issued": nil}
	result.Label, result.Want = fmt.Sprint(by.name, r.CheckSignature() == nil), want
	if r.CheckSignature() != nil {
		return result
	}
	// Kubernetes' signer copies these fields.
	template := &x509.Certificate{Subject: r.Subject, DNSNames: r.DNSNames, EmailAddresses: r.EmailAddresses, IPAddresses: r.IPAddresses, URIs: r.URIs}
	c := Must(x509.ParseCertificate(Must(x509.CreateCertificate(rand.Reader, template, &x509.Certificate{}, r.PublicKey, usualKeys[0]))))
	want["issued"] = Object{"rawSubject": c.RawSubject, "names": nameFields(c.DNSNames, c.EmailAddresses, c.IPAddresses, len(c.URIs))}
	return result
}
