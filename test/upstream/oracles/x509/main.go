// Command x509 generates certificates, chains, signing requests, keys and PEM texts, and prints each with the verdict of
// Go's standard library. The seed selects the structure of the cases; keys and signatures are always new.
package main

import . "coxswain.test/oracles/oracle"

func main() {
	generateKeys()
	Run(pemCase, certificateCase, certificateCase, chainCase, chainCase, chainCase, requestCase, keyCase)
}
