module coxswain.test/oracles/x509

go 1.26
